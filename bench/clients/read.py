"""Prints the seconds in which it reads so many records in a group: read.py CLIENT ADDRESS TOPIC RECORDS

The time begins at the first record, and so leaves out joining the group.
"""

import asyncio
import itertools
import sys
import time
import uuid

client, address, topic, count = sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4])
group = f"bench-{uuid.uuid4()}"


def with_lograft() -> float:
    import lograft

    with lograft.connect(address) as cluster:
        records = iter(cluster.subscribe(topic, group=group))
        next(records)
        start = time.monotonic()
        for record in itertools.islice(records, count - 1):
            assert record.value
        return time.monotonic() - start


async def with_asyncio() -> float:
    import lograft

    async with await lograft.aio.connect(address) as cluster:
        records = aiter(cluster.subscribe(topic, group=group))
        await anext(records)
        start, left = time.monotonic(), count - 1
        async for record in records:
            assert record.value
            if not (left := left - 1):
                break
        return time.monotonic() - start


def with_confluent() -> float:
    from confluent_kafka import Consumer

    settings = {"bootstrap.servers": address, "group.id": group, "auto.offset.reset": "earliest"}
    # With its defaults, librdkafka rests for a second whenever its queue is full.
    consumer = Consumer(settings | {"queued.min.messages": 2_000_000, "queued.max.messages.kbytes": 1_000_000})
    consumer.subscribe([topic])
    consumer.poll()
    start = time.monotonic()
    for _ in range(count - 1):
        assert consumer.poll().value()
    seconds = time.monotonic() - start
    consumer.close()
    return seconds


READERS = {"lograft": with_lograft, "asyncio": lambda: asyncio.run(with_asyncio()), "confluent": with_confluent}
print(READERS[client]())
