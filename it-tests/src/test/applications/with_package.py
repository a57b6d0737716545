"""An application of the suite, written with the Python package: with_package.py ROLE NAME INSTANCE"""

import signal
import sys

import handler

import lograft

role, name, instance = sys.argv[1:]
session_timeout = max(handler.LIVENESS_SECONDS_MIN, lograft.DEFAULT_TIMEOUTS["session_timeout"] / handler.TIME_FACTOR)
options = {
    "group": name,
    "max_poll_interval": lograft.DEFAULT_TIMEOUTS["max_poll_interval"] / handler.POLL_INTERVAL_FACTOR,
    "start": "latest" if handler.FROM_NOW_ON else "earliest",
}


def write(result):
    cluster.publish(f"{name}-out", result)


def interrupt():
    handler.interrupt_each_line(lambda: write(handler.INTERRUPTED))


def handle(*records):
    handler.handle([each.value for each in records], write, interrupt)


def transform(record):
    return [lograft.Message(f"{name}-out", each) for each in handler.results_of(record.value, write, interrupt)]


with lograft.connect(session_timeout=session_timeout) as cluster:
    signal.signal(signal.SIGTERM, lambda *_: cluster.close())
    if role == "QUEUE":
        cluster.queue(name, name).process(lambda delivery: handle(delivery.record), concurrency=8)
    elif role == "GROUP":
        for record in cluster.subscribe(name, **options):
            handle(record)
    elif role == "BATCH":
        cluster.subscribe(name, **options).process_batches(lambda records: handle(*records))
    else:
        cluster.subscribe(name, **options).transform(instance, transform)
