"""An application of the suite, written with the Python package: with_package.py ROLE NAME INSTANCE"""

import signal
import sys

from handler import LIVENESS_SECONDS_MIN, POLL_INTERVAL_FACTOR, TIME_FACTOR, handle

import lograft

role, name, instance = sys.argv[1:]
session_timeout = max(LIVENESS_SECONDS_MIN, lograft.DEFAULT_TIMEOUTS["session_timeout"] / TIME_FACTOR)
max_poll_interval = lograft.DEFAULT_TIMEOUTS["max_poll_interval"] / POLL_INTERVAL_FACTOR

with lograft.connect(session_timeout=session_timeout) as cluster:
    signal.signal(signal.SIGTERM, lambda *_: cluster.close())

    def write(result):
        cluster.publish(f"{name}-out", result).result()

    if role == "QUEUE":
        cluster.queue(name, name).process(lambda delivery: handle(delivery.record.value, write), concurrency=8)
    elif role == "GROUP":
        for record in cluster.subscribe(name, group=name, max_poll_interval=max_poll_interval):
            handle(record.value, write)
    else:
        cluster.subscribe(name, group=name, max_poll_interval=max_poll_interval).transform(
            instance, lambda record: [lograft.Message(f"{name}-out", result) for result in handle(record.value)]
        )
