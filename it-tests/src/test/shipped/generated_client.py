"""Streams a file through one broker with nothing but generated code, and reads all of it back.

    generated_client.py ADDRESS TOPIC FILE [COMMAND…]

The lines go to the three partitions in turn. The command runs when half of them are sent.
"""

import os
import queue
import subprocess
import sys
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc

from lograft.v1 import log_service_pb2 as log
from lograft.v1 import log_service_pb2_grpc as services

address, topic, file, *command = sys.argv[1:]
lines = Path(file).read_bytes().splitlines()
key = uuid.uuid4().hex.encode()

if security := os.environ.get("LOGRAFT_SECURITY"):
    files = [Path(security, name).read_bytes() for name in ("ca.crt", "admin.key", "admin.crt")]
    channel = grpc.secure_channel(address, grpc.ssl_channel_credentials(*files))
else:
    channel = grpc.insecure_channel(address)
stub = services.LogServiceStub(channel)


def requests():
    for number, line in enumerate(lines):
        if command and number == len(lines) // 2:
            subprocess.run(command, check=True, capture_output=True)
        record = log.NewRecord(key=key, value=line)
        yield log.PublishRequest(correlation_id=number, topic=topic, partition=number % 3, record=record)


def read():
    partitions = [[], [], []]
    sent = queue.SimpleQueue()
    sent.put(log.SubscribeRequest(start=log.SubscribeRequest.Start(topics=[topic], credit_bytes=1 << 20)))
    for answer in stub.Subscribe(iter(sent.get, None), timeout=150):
        for record in answer.records:
            if record.key == key:
                partitions[record.partition].append(record.value)
        if answer.records:
            sent.put(log.SubscribeRequest(credit_bytes=answer.credit_used))
        if sum(map(len, partitions)) >= len(lines):
            sent.put(None)
    return partitions


with ThreadPoolExecutor() as pool, channel:
    reader = pool.submit(read)
    for answer in stub.Publish(requests(), timeout=150):
        assert not answer.HasField("failure"), answer.failure
    assert reader.result() == [lines[partition::3] for partition in range(3)]
print(len(lines))
