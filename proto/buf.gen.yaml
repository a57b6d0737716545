# Generates the simple API's code for Go with "buf generate", into target/generated. For another language, replace the
# plugins: docs/clients/simple-api.md has their names.
version: v2
inputs:
  - directory: .
    paths:
      - src/main/proto/lograft/v1/common.proto
      - src/main/proto/lograft/v1/log_service.proto
plugins:
  - local: protoc-gen-go
    out: target/generated
  - local: protoc-gen-go-grpc
    out: target/generated
