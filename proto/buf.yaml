version: v2
lint:
  use:
    - STANDARD
breaking:
  use:
    - FILE
  ignore_only:
    # Only nodes exchange these messages, and only in the binary form, which has no names.
    FIELD_SAME_NAME:
      - coterie/v1/membership.proto
      - coterie/v1/replica.proto
    FIELD_SAME_JSON_NAME:
      - coterie/v1/membership.proto
      - coterie/v1/replica.proto
