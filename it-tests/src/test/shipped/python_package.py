"""Writes to three partitions through each broker, and prints what it reads back there: TOPIC ADDRESS…"""

import sys
import uuid

import lograft

topic, *addresses = sys.argv[1:]
for address in addresses:
    with lograft.connect(address, discover=False) as cluster:
        value, read = uuid.uuid4().hex, []
        for partition in range(3):
            cluster.publish(topic, value, partition=partition).result()
        for record in cluster.subscribe(topic):
            if record.text == value:
                read.append(record.partition)
            if len(read) == 3:
                break
        print(sorted(read))
