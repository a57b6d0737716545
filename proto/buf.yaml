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
  # Version 0.3.0 has none of these options. Those for C#, PHP and Ruby repeat what protoc derives by itself, and Go's
  # replaces a mapping that each caller had to pass. Remove the exceptions once released.binpb has the options.
  except:
    - FILE_SAME_CSHARP_NAMESPACE
    - FILE_SAME_GO_PACKAGE
    - FILE_SAME_PHP_NAMESPACE
    - FILE_SAME_RUBY_PACKAGE
