# How the .proto files are judged; proto/buf/lint runs it.
version: v2
modules:
  - path: src/main/proto
lint:
  use:
    - STANDARD
  ignore_only:
    # The three calls that change the voters answer alike, and were released under this name of their answer.
    RPC_REQUEST_RESPONSE_UNIQUE:
      - src/main/proto/lograft/v1/admin.proto
    RPC_RESPONSE_STANDARD_NAME:
      - src/main/proto/lograft/v1/admin.proto
breaking:
  # The strictest set: neither old bytes, nor JSON, nor the source of programs that use generated code may break.
  use:
    - FILE
    - FIELD_NO_DELETE_UNLESS_NAME_RESERVED
    - FIELD_NO_DELETE_UNLESS_NUMBER_RESERVED
  ignore_only:
    # These files have reserved fields that served only clusters below metadata version 10.
    FIELD_NO_DELETE:
      - src/main/proto/lograft/v1/controller.proto
      - src/main/proto/lograft/v1/diagnostics.proto
      - src/main/proto/lograft/v1/security.proto
      - src/main/proto/lograft/v1/transaction_peer.proto
