"""Brokers that follow a script, in place of gRPC."""

import logging

from lograft._errors import LograftError
from lograft._promise import Promise
from lograft.v1 import log_service_pb2 as log
from lograft.v1 import metadata_pb2

logging.getLogger("lograft").addHandler(logging.NullHandler())

_REQUESTS = {
    "LogService/Publish": log.PublishRequest,
    "LogService/PublishBatch": log.PublishBatchRequest,
    "LogService/Subscribe": log.SubscribeRequest,
    "LogService/Work": log.WorkRequest,
}


class ScriptedLink:
    """Its script is a generator function, which takes the requests and yields the responses."""

    address = "broker:7400"
    has_promised = False
    session_timeout = 30.0

    def __init__(self, script):
        self._script = script
        self.requests = []

    def stream(self, method, requests, response):
        def noted():
            for request in requests:
                self.requests.append(_REQUESTS[method].FromString(request.SerializeToString()))
                yield self.requests[-1]

        return self._script(noted())

    def call(self, method, request, response, timeout):
        return response(topics=[described(name, 1) for name in request.names])

    def promise_heartbeats(self):
        self.has_promised = True

    def close(self):
        """A script ends with its requests."""


class ScriptedConnection:
    """Has one script for each link that is opened."""

    is_inherited = False
    tracing = True

    def __init__(self, *scripts):
        self.closed = Promise()
        self.links = [ScriptedLink(script) for script in scripts]
        self.avoided = []
        self._unopened = iter(self.links)

    def check_process(self):
        """No script forks."""

    def open(self):
        return next(self._unopened)

    def avoid(self, link):
        self.avoided.append(link)


def described(name, *leaders, failure=None):
    return metadata_pb2.TopicDescription(name=name, partitions=[{"leader": each} for each in leaders], failure=failure)


def death():
    return LograftError("UNAVAILABLE", "the broker is gone")
