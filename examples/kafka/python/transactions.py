"""Commits and aborts transactions that overlap, and reads what was committed, with confluent-kafka.

Then it commits its position together with a record. Arguments: address, an empty topic with one partition, group.
"""

import sys

from confluent_kafka import Consumer, KafkaException, Producer


def main(address: str, topic: str, group: str) -> None:
    def start(name: str) -> Producer:
        producer = Producer({"bootstrap.servers": address, "transactional.id": f"{group}-{name}"})
        producer.init_transactions()
        return producer

    def send(producer: Producer, value: str) -> None:
        producer.produce(topic, value)
        producer.flush()  # Without this, an abort would drop the record before it is sent.

    a, b = start("a"), start("b")
    a.begin_transaction()
    b.begin_transaction()
    send(a, "a1")
    send(b, "b1")
    send(b, "b2")
    send(a, "a2")
    b.abort_transaction()
    a.abort_transaction()

    a.begin_transaction()
    b.begin_transaction()
    send(a, "a3")
    send(b, "b3")
    send(a, "a4")
    a.commit_transaction()
    b.abort_transaction()

    # It reads only committed records by default.
    consumer = Consumer(
        {"bootstrap.servers": address, "group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False}
    )
    consumer.subscribe([topic])
    value = ""
    while value != "a4":
        message = consumer.poll()
        if message.error():
            raise KafkaException(message.error())
        value = message.value().decode()
        print("read", value, flush=True)

    a.begin_transaction()
    send(a, "receipt")
    a.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
    a.commit_transaction()
    consumer.close()


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], sys.argv[3])
