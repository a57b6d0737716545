"""Writes records while it reads in a group, with confluent-kafka. Arguments: address, topic, count, group."""

import sys
import time

from confluent_kafka import Consumer, KafkaError, Message, Producer


def report(error: KafkaError | None, message: Message) -> None:
    outcome = f"failed ({error})" if error else "wrote"
    print(outcome, message.value().decode(), flush=True)


def main(address: str, topic: str, count: int, group: str) -> None:
    producer = Producer({"bootstrap.servers": address, "enable.idempotence": True})
    consumer = Consumer({"bootstrap.servers": address, "group.id": group, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    written, last = 0, time.monotonic()
    while written < count or time.monotonic() - last < 10:
        if written < count:
            producer.produce(topic, key=f"key {written % 10}", value=str(written), on_delivery=report)
            written, last = written + 1, time.monotonic()
        producer.poll(0)
        for message in consumer.consume(100, timeout=0.01):
            if not message.error():
                print("read", message.partition(), message.offset(), message.value().decode(), flush=True)
                last = time.monotonic()
    producer.flush()
    consumer.close()


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], int(sys.argv[3]), sys.argv[4])
