// Prints the first committed records of partition 0, with Sarama. Arguments: address, topic, count.
package main

import (
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"github.com/Shopify/sarama"
)

func main() {
	addresses, topic := strings.Split(os.Args[1], ","), os.Args[2]
	count, err := strconv.Atoi(os.Args[3])
	if err != nil {
		log.Fatal(err)
	}
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	config.Consumer.IsolationLevel = sarama.ReadCommitted // By default Sarama also reads aborted records.
	consumer, err := sarama.NewConsumer(addresses, config)
	if err != nil {
		log.Fatal(err)
	}
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(topic, 0, sarama.OffsetOldest)
	if err != nil {
		log.Fatal(err)
	}
	defer partition.Close()
	for ; count > 0; count-- {
		fmt.Printf("read %s\n", (<-partition.Messages()).Value)
	}
}
