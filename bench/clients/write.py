"""Prints the seconds in which it writes so many records: write.py CLIENT ADDRESS TOPIC RECORDS

One more record comes first, so that the time leaves out the connecting.
"""

import asyncio
import sys
import time

VALUE = b"x" * 200
client, address, topic, count = sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4])


def with_lograft() -> float:
    import lograft

    with lograft.connect(address) as cluster:
        cluster.publish(topic, VALUE)
        cluster.flush()
        start = time.monotonic()
        for i in range(count):
            cluster.publish(topic, VALUE, key=str(i))
        cluster.flush()
        return time.monotonic() - start


async def with_asyncio() -> float:
    import lograft

    async with await lograft.aio.connect(address) as cluster:
        await cluster.send(topic, VALUE)
        await cluster.flush()
        start = time.monotonic()
        for i in range(count):
            await cluster.send(topic, VALUE, key=str(i))
        await cluster.flush()
        return time.monotonic() - start


def with_confluent() -> float:
    from confluent_kafka import Producer

    failures: list[object] = []
    settings = {"bootstrap.servers": address, "enable.idempotence": True, "queue.buffering.max.messages": count}
    # Only failures are reported, which is the cheapest way to learn of them.
    producer = Producer(settings | {"delivery.report.only.error": True, "on_delivery": lambda error, _: failures.append(error)})
    producer.produce(topic, VALUE)
    producer.flush()
    start = time.monotonic()
    for i in range(count):
        producer.produce(topic, VALUE, str(i))
    producer.flush()
    if failures:
        raise RuntimeError(failures[0])
    return time.monotonic() - start


WRITERS = {"lograft": with_lograft, "asyncio": lambda: asyncio.run(with_asyncio()), "confluent": with_confluent}
print(WRITERS[client]())
