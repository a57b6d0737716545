// Writes records while it reads in a group, with Sarama. Arguments: address, topic, count, group.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/Shopify/sarama"
)

const quiet = 10 * time.Second

// reader prints the records of each partition that the group gives it.
type reader struct{ quiet *time.Timer }

func (reader) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (reader) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (r reader) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		fmt.Printf("read %d %d %s\n", record.Partition, record.Offset, record.Value)
		session.MarkMessage(record, "")
		r.quiet.Reset(quiet)
	}
	return nil
}

// write gives each partition one record at a time, as this Sarama may cut its batches differently for a retry, and no broker
// recognises those.
func write(producer sarama.SyncProducer, topic string, partitions []int32, count int) {
	for n := 0; n < count; {
		records := []*sarama.ProducerMessage{}
		for ; len(records) < len(partitions) && n < count; n++ {
			value := sarama.StringEncoder(strconv.Itoa(n))
			records = append(records, &sarama.ProducerMessage{Topic: topic, Partition: partitions[len(records)], Value: value})
		}
		check(producer.SendMessages(records))
		for _, record := range records {
			fmt.Println("wrote", record.Value)
		}
		time.Sleep(time.Duration(len(records)) * 7 * time.Millisecond)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	addresses, topic, group := strings.Split(os.Args[1], ","), os.Args[2], os.Args[4]
	count, err := strconv.Atoi(os.Args[3])
	check(err)
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	// Without a retention Sarama before 1.29 commits by a request that Lograft, as Kafka 4, does not know any more.
	config.Consumer.Offsets.Retention = 7 * 24 * time.Hour
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Producer.Retry.Max = 100
	config.Producer.Idempotent = true
	config.Net.MaxOpenRequests = 1
	config.Producer.Partitioner = sarama.NewManualPartitioner
	client, err := sarama.NewClient(addresses, config)
	check(err)
	partitions, err := client.Partitions(topic)
	check(err)
	check(client.Close())
	producer, err := sarama.NewSyncProducer(addresses, config)
	check(err)
	consumer, err := sarama.NewConsumerGroup(addresses, group, config)
	check(err)

	reading, stop := context.WithCancel(context.Background())
	// The program ends once all is written, and nothing has been read for a while.
	written := make(chan struct{})
	read := reader{time.AfterFunc(time.Hour, func() {
		select {
		case <-written:
			stop()
		default:
		}
	})}
	go func() {
		write(producer, topic, partitions, count)
		close(written)
		read.quiet.Reset(quiet)
	}()
	for reading.Err() == nil { // Consume returns whenever the group shares the partitions out again
		if err := consumer.Consume(reading, []string{topic}, read); err != nil {
			log.Print(err)
		}
	}
	check(consumer.Close())
	check(producer.Close())
}
