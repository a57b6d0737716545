module example

go 1.21

require (
	github.com/golang/protobuf v1.5.4
	google.golang.org/grpc v1.64.1
	google.golang.org/protobuf v1.34.2
)
