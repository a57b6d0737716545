// Reads partition 0 of each topic with Sarama until it is killed. Arguments: address, isolation level, group, topics.
// Prints "read TOPIC OFFSET" for each record.
package main

import (
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/Shopify/sarama"
)

func main() {
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	if os.Args[2] == "read_committed" {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	consumer, err := sarama.NewConsumer(strings.Split(os.Args[1], ","), config)
	if err != nil {
		log.Fatal(err)
	}
	for _, topic := range os.Args[4:] {
		partition, err := consumer.ConsumePartition(topic, 0, sarama.OffsetOldest)
		if err != nil {
			log.Fatal(err)
		}
		go func() {
			for message := range partition.Messages() {
				fmt.Println("read", message.Topic, message.Offset)
			}
		}()
	}
	select {}
}
