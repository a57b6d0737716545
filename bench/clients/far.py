"""Prints how fast the package writes and reads records of 16 KB, for LongLinkBench: far.py ADDRESS TOPIC"""

import sys
import time

import lograft

VALUE = bytes(16_000)
WARM_UP_RECORDS = 2_000
RECORDS = 6_000
address, topic = sys.argv[1:]


def report(title: str, since: float) -> None:
    print(f"{title}: {RECORDS * len(VALUE) / 1e6 / (time.monotonic() - since):.1f} MB/s")


with lograft.connect(address, discover=False) as cluster:
    for count in (WARM_UP_RECORDS, RECORDS):
        start = time.monotonic()
        for _ in range(count):
            cluster.publish(topic, VALUE)
        cluster.flush()
    report("Python writes", start)

    for count, _record in enumerate(cluster.subscribe(topic)):
        if count == WARM_UP_RECORDS:
            start = time.monotonic()
        if count == WARM_UP_RECORDS + RECORDS:
            break
    report("Python reads", start)
