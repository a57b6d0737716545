"""Knows only the broker that PackagesTest kills, which has the one replica of a partition of py-logs."""

import faulthandler
import logging
import os
import time
from pathlib import Path

import lograft

faulthandler.dump_traceback_later(280, exit=True)

with lograft.connect(os.environ["LOGRAFT_BOOTSTRAP"].split(",")[0], publish_timeout=280) as cluster:
    cluster.admin.create_topic("py-logs", partitions=3, replicas=1)
    cluster.admin.create_topic("py-orders", partitions=1, replicas=3)
    cluster.admin.create_queue("py-workers", "py-logs")
    Path("ready").touch()
    while not Path("killed").exists():
        time.sleep(0.05)

    logs = []
    for number in range(30):
        logs.append(cluster.publish("py-logs", "x", key=str(number)))
        cluster.publish("py-orders", "x").result()
    assert not all(each.done() for each in logs)
    reader = cluster.subscribe("py-logs")

    def stop_when_warned(entry: logging.LogRecord) -> bool:
        if "has no leader; waiting" in entry.getMessage():
            reader.stop()
        return True

    logging.getLogger("lograft").addFilter(stop_when_warned)
    assert len(list(reader)) < 30
    reader = cluster.queue("py-workers", "py-logs")
    reader.process(lambda delivery: None)
    Path("served").touch()

    cluster.flush()
    ends = [each.end_offset or 0 for each in cluster.admin.describe_topic("py-logs").partitions]
    assert (sum(ends[:3]), ends[3:]) == (30, [0, 0]), ends
print("passed")
