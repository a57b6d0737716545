// Publishes keyed records to a topic, and consumes them in a group: example HOST:PORT TOPIC GROUP
package main

//go:generate protoc -I ../../proto/src/main/proto --go_out=. --go-grpc_out=. lograft/v1/common.proto lograft/v1/log_service.proto

import (
	"context"
	"fmt"
	"log"
	"os"

	pb "example/lograft/v1"

	"google.golang.org/grpc"
)

const (
	count = 20
	// Little credit, because a revocation waits behind the records that were sent before it.
	creditBytes = 4096
	// The partitions go to other members if the handler hangs for this long.
	maxPollIntervalMs = 300000
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	topic := os.Args[2]
	connection, err := grpc.Dial(os.Args[1], grpc.WithInsecure())
	check(err)
	client := pb.NewLogServiceClient(connection)
	out, err := client.PublishBatch(context.Background())
	check(err)
	batch := &pb.PublishBatchRequest{}
	for i := 0; i < count; i++ {
		record := &pb.NewRecord{Key: []byte(fmt.Sprint("customer-", i%3)), Value: []byte(fmt.Sprint("order ", i))}
		batch.Records = append(batch.Records, &pb.PublishOneRequest{Topic: topic, Record: record})
	}
	check(out.Send(batch))
	written, err := out.Recv()
	check(err)
	for i, result := range written.Results {
		if result.Failure != nil {
			log.Fatalf("record %d: %s", i, result.Failure.Message)
		}
		fmt.Printf("published %d: %d@%d\n", i, result.Partition, result.Offset)
	}
	in, err := client.Subscribe(context.Background())
	check(err)
	start := &pb.SubscribeRequest_Start{Topics: []string{topic}, Group: os.Args[3], Warnings: true,
		CreditBytes: creditBytes, MaxPollIntervalMs: maxPollIntervalMs}
	check(in.Send(&pb.SubscribeRequest{Message: &pb.SubscribeRequest_Start_{Start: start}}))
	for committed := 0; committed < count; {
		answer, err := in.Recv()
		check(err)
		if answer.Warning != "" {
			log.Print(answer.Warning)
		}
		for _, lost := range answer.Lost {
			log.Printf("lost partition %d", lost.Partition)
		}
		for _, result := range answer.Committed {
			if result.Failure != nil {
				log.Print(result.Failure.Message)
			}
		}
		for _, r := range answer.Records {
			fmt.Printf("consumed %d@%d %s: %s\n", r.Partition, r.Offset, r.Key, r.Value)
			end := &pb.SubscribeRequest_Position{Topic: r.Topic, Partition: r.Partition, Offset: r.Offset + 1}
			commit := &pb.SubscribeRequest_Commit{Positions: []*pb.SubscribeRequest_Position{end}}
			check(in.Send(&pb.SubscribeRequest{Message: &pb.SubscribeRequest_Commit_{Commit: commit}}))
		}
		if credit := answer.CreditUsed; credit > 0 {
			check(in.Send(&pb.SubscribeRequest{Message: &pb.SubscribeRequest_CreditBytes{CreditBytes: credit}}))
		}
		release := &pb.SubscribeRequest_Release{Partitions: answer.Revoked}
		check(in.Send(&pb.SubscribeRequest{Message: &pb.SubscribeRequest_Release_{Release: release}}))
		committed += len(answer.Committed)
	}
}
