"""Reads partition 0 of each topic until it is killed. Arguments: client, address, isolation level, group, topics.

Prints "read TOPIC OFFSET" for each record, and "at TOPIC POSITION" whenever a position changes.
"""

import sys

client, address, isolation, group, *topics = sys.argv[1:]


def with_librdkafka():
    from confluent_kafka import Consumer, TopicPartition

    consumer = Consumer(
        {
            "bootstrap.servers": address,
            "group.id": group,
            "isolation.level": isolation,
            "auto.offset.reset": "earliest",
            "auto.commit.interval.ms": 200,
        }
    )
    partitions = [TopicPartition(topic, 0) for topic in topics]
    consumer.assign(partitions)
    known = {}
    while True:
        message = consumer.poll(0.1)
        if message is not None:
            if message.error():
                sys.exit(str(message.error()))
            print("read", message.topic(), message.offset(), flush=True)
        for partition in consumer.position(partitions):
            if known.get(partition.topic) != partition.offset:
                known[partition.topic] = partition.offset
                print("at", partition.topic, partition.offset, flush=True)


def with_kafka_python():
    from kafka import KafkaConsumer, TopicPartition

    consumer = KafkaConsumer(bootstrap_servers=address, auto_offset_reset="earliest")
    consumer.assign([TopicPartition(topic, 0) for topic in topics])
    for message in consumer:
        print("read", message.topic, message.offset, flush=True)


{"librdkafka": with_librdkafka, "kafka-python": with_kafka_python}[client]()
