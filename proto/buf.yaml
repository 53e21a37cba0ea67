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
