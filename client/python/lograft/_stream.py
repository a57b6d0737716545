"""A stream whose responses wait in a queue, so that its owner can look for them without blocking."""

import queue
import threading
from typing import Generic

from google.protobuf.message import Message

from ._connection import Link, Response
from ._errors import LograftError


class QueuedStream(Generic[Response]):
    """Owns its link. The queue is not limited, so the protocol must be: by credit, for example."""

    def __init__(self, link: Link, method: str, response: type[Response]) -> None:
        self.link = link
        self.has_ended = False
        """True once the broker has ended the stream without an error."""
        self._requests: queue.SimpleQueue[Message | None] = queue.SimpleQueue()
        self._responses: queue.SimpleQueue[Response | LograftError | None] = queue.SimpleQueue()
        responses = link.stream(method, iter(self._requests.get, None), response)

        def receive() -> None:
            try:
                for each in responses:
                    self._responses.put(each)
                self._responses.put(None)
            except LograftError as error:
                self._responses.put(error)

        threading.Thread(target=receive, name="lograft-receive", daemon=True).start()

    def send(self, request: Message) -> None:
        self._requests.put(request)

    def receive(self, timeout: float) -> Response | None:
        """The next response, or None if there is none in time. Raises the error with which the stream ended."""
        try:
            item = self._responses.get(timeout=timeout)
        except queue.Empty:
            return None
        if isinstance(item, LograftError):
            self._responses.put(item)
            raise item
        if item is None:
            self.has_ended = True
        return item

    def finish(self) -> None:
        """Closes the sending side. The broker then answers what is open, and ends the stream."""
        self._requests.put(None)

    def close(self) -> None:
        self.finish()
        self.link.close()
