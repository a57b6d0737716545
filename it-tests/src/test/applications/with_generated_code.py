"""An application of the suite that runs the manual's loops: with_generated_code.py ROLE NAME INSTANCE

The suite saves the loops beside this file. Only their names, their timeouts and where they begin are replaced.
"""

import os
import queue
import random
import re
import sys
import threading
import time
from pathlib import Path

import grpc
import handler

from lograft.v1 import log_service_pb2 as log
from lograft.v1 import log_service_pb2_grpc as services

role, name, instance = sys.argv[1:]
# A channel takes one address. After a failure the suite starts the program again, which then tries any broker.
address, options = random.choice(os.environ["LOGRAFT_BOOTSTRAP"].split(",")), [("grpc.enable_http_proxy", 0)]
security = Path(os.environ["LOGRAFT_SECURITY"]) if "LOGRAFT_SECURITY" in os.environ else None


def signed_in(method, is_stream):
    """Adds the current token to each call, and lets the manual's function renew it for a stream."""

    def call(request, metadata=()):
        token = (security / "token").read_text().strip()
        answers = method(request, metadata=[*metadata, ("authorization", f"Bearer {token}")])
        if is_stream:
            threading.Thread(target=names["keep_renewed"], args=(answers, security / "token", token), daemon=True).start()
        return answers

    return call


if security:
    tls = grpc.ssl_channel_credentials((security / "ca.crt").read_bytes())
    stub = services.LogServiceStub(grpc.secure_channel(address, tls, options))
    stub.Subscribe, stub.Work = signed_in(stub.Subscribe, True), signed_in(stub.Work, True)
    stub.PublishOne, stub.Transact = signed_in(stub.PublishOne, False), signed_in(stub.Transact, False)
else:
    stub = services.LogServiceStub(grpc.insecure_channel(address, options))


def write(result):
    stub.PublishOne(log.PublishOneRequest(topic=f"{name}-out", record=log.NewRecord(value=result)))


def interrupt():
    request = log.PublishOneRequest(topic=f"{name}-out", record=log.NewRecord(value=handler.INTERRUPTED))
    stub.PublishOne.future(request).cancel()


# The loop for queues has its handlers on threads, which sys.exit would end alone.
sys.exit = os._exit
source = "".join(Path(__file__).with_name(f"{part}.loop").read_text() for part in ("HEARTBEATS", "RENEWAL", role))
for printed, own in {"orders": name, "billing": name, "billing-1": instance, "invoices": f"{name}-out"}.items():
    source = source.replace(f'"{printed}"', repr(own))
if handler.FROM_NOW_ON:
    source = source.replace("start=dict(", 'start=dict(offset_reset="OFFSET_RESET_LATEST", ')
for pattern, scale in {
    r"(?<=get\(timeout=)\d+": lambda seconds: seconds / handler.TIME_FACTOR,
    r'(?<=heartbeats", ")\d+': lambda ms: round(max(1000 * handler.LIVENESS_SECONDS_MIN, ms / handler.TIME_FACTOR)),
    r"(?<=max_poll_interval_ms=)\d+": lambda ms: round(ms / handler.POLL_INTERVAL_FACTOR),
}.items():
    source = re.sub(pattern, lambda number, scale=scale: str(scale(int(number[0]))), source)
names = {
    "grpc": grpc,
    "time": time,
    "log": log,
    "queue": queue,
    "stub": stub,
    "sys": sys,
    "threading": threading,
    "handle": lambda record: handler.handle([record.value], write, interrupt),
    "invoice_lines": lambda record: handler.results_of(record.value, write, interrupt),
}
exec(source, names)
