"""Prints the seconds that so many transactions of one record take: transact.py CLIENT ADDRESS TOPIC COUNT"""

import sys
import time
import uuid
from collections.abc import Callable

VALUE = b"x" * 200
client, address, topic, count = sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4])
transactional_id = f"bench-{uuid.uuid4()}"


def measure(transact: Callable[[], object]) -> float:
    transact()
    start = time.monotonic()
    for _ in range(count):
        transact()
    return time.monotonic() - start


def with_lograft() -> float:
    import lograft

    with lograft.connect(address) as cluster:
        return measure(lambda: cluster.transact(transactional_id, [lograft.Message(topic, VALUE)]))


def with_confluent() -> float:
    from confluent_kafka import Producer

    producer = Producer({"bootstrap.servers": address, "transactional.id": transactional_id})
    producer.init_transactions()

    def transact() -> None:
        producer.begin_transaction()
        producer.produce(topic, VALUE)
        producer.commit_transaction()

    return measure(transact)


WRITERS = {"lograft": with_lograft, "confluent": with_confluent}
print(WRITERS[client]())
