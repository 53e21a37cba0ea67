version: v2
lint:
  use:
    - STANDARD
breaking:
  use:
    - FILE
  except:
    # The releases before 0.5.0 name no Go package. A test of the examples checks the present one.
    - FILE_SAME_GO_PACKAGE
  ignore_only:
    # Only nodes exchange these messages, and only in the binary form, which has no names.
    FIELD_SAME_NAME:
      - coterie/v1/replica.proto
    FIELD_SAME_JSON_NAME:
      - coterie/v1/replica.proto
