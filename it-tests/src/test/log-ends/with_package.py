"""Reads each topic with Lograft's package until it is killed. Arguments: address, isolation level, group, topics.

Prints "read TOPIC OFFSET" for each record.
"""

import sys

import lograft

address, isolation, group, *topics = sys.argv[1:]
with lograft.connect(address) as cluster:
    for record in cluster.subscribe(topics, group=group, uncommitted=isolation == "read_uncommitted"):
        print("read", record.topic, record.offset, flush=True)
