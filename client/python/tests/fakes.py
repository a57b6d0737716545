"""Brokers that follow a script, in place of gRPC."""

import logging

from lograft._errors import LograftError

logging.getLogger("lograft").addHandler(logging.NullHandler())


class ScriptedLink:
    """Its script is a generator function, which takes the requests and yields the responses."""

    address = "broker:7400"
    has_promised = False

    def __init__(self, script):
        self._script = script
        self.requests = []

    def stream(self, method, requests, response):
        def noted():
            for request in requests:
                self.requests.append(type(request).FromString(request.SerializeToString()))
                yield self.requests[-1]

        return self._script(noted())

    def promise_heartbeats(self):
        self.has_promised = True

    def close(self):
        """A script ends with its requests."""


class ScriptedConnection:
    """Has one script for each link that is opened."""

    def __init__(self, *scripts):
        self.links = [ScriptedLink(script) for script in scripts]
        self.avoided = []
        self._unopened = iter(self.links)

    def open(self):
        return next(self._unopened)

    def avoid(self, link):
        self.avoided.append(link)


def death():
    return LograftError("UNAVAILABLE", "the broker is gone")
