"""Writes records while it reads in a group, with kafka-python. Arguments: address, topic, count, group."""

import sys
import time

from kafka import KafkaConsumer, KafkaProducer
from kafka.producer.future import FutureRecordMetadata


def main(address: str, topic: str, count: int, group: str) -> None:
    brokers = address.split(",")
    # By default the client gives up where the first answer takes two seconds, as it may on a busy machine.
    cluster = {"bootstrap_servers": brokers, "api_version_auto_timeout_ms": 30_000}
    producer = KafkaProducer(**cluster, acks="all", retries=1000)
    consumer = KafkaConsumer(topic, **cluster, group_id=group, auto_offset_reset="earliest")
    sent: list[FutureRecordMetadata] = []
    last = time.monotonic()
    while len(sent) < count or time.monotonic() - last < 10:
        if len(sent) < count:
            number = len(sent)
            sent.append(producer.send(topic, key=b"key %d" % (number % 10), value=b"%d" % number))
            last = time.monotonic()
        for records in consumer.poll(timeout_ms=0).values():
            for record in records:
                print("read", record.partition, record.offset, record.value.decode(), flush=True)
                last = time.monotonic()
        time.sleep(0.01)
    producer.flush()
    for number, outcome in enumerate(sent):
        print("wrote" if outcome.succeeded() else "failed", number, flush=True)
    consumer.close()


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], int(sys.argv[3]), sys.argv[4])
