"""A stream whose responses wait in a queue, so that its owner can look for them without blocking."""

import contextlib
import queue
import threading
import time
from collections.abc import Callable, Iterator
from typing import Generic

from google.protobuf.message import Message

from ._connection import Link, Response
from ._errors import LograftError
from ._timeouts import heartbeat_interval


class QueuedStream(Generic[Response]):
    """Owns its link. The queue is not limited, so the protocol must be: by credit, for example.

    A thread of gRPC sends the heartbeats, so they continue while the owner is busy. While a handler holds the
    interpreter, gRPC's pings take their place, but those do not pass a proxy.
    """

    def __init__(
        self,
        link: Link,
        method: str,
        response: type[Response],
        heartbeat: Message,
        on_failure: Callable[[LograftError], None] = lambda error: None,
    ) -> None:
        """
        :param heartbeat: the empty request of the method.
        :param on_failure: is called on another thread as soon as the stream fails.
        """
        self.link = link
        self.has_ended = False
        """True once the broker has ended the stream without an error."""
        self.first_response: Response | None = None
        """The first response that is not empty."""
        self._failure: LograftError | None = None
        self._is_closed = self._is_over = False
        self._requests: queue.SimpleQueue[Message | None] = queue.SimpleQueue()
        self._responses: queue.SimpleQueue[Response | None] = queue.SimpleQueue()
        """None only wakes the owner, which might lose it to an interrupt."""
        link.promise_heartbeats()
        responses = link.stream(method, self._with_heartbeats(heartbeat), response)
        threading.Thread(target=self._collect, args=(responses, on_failure), name="lograft-receive", daemon=True).start()

    @property
    def has_failed(self) -> bool:
        """True as soon as the stream has ended with an error, even if earlier responses still wait."""
        return self._failure is not None

    def send(self, request: Message) -> None:
        self._requests.put(request)

    def receive(self, timeout: float) -> Response | None:
        """The next response, or None if there is none in time. Raises the error with which the stream ended."""
        was_over = self._is_over
        with contextlib.suppress(queue.Empty):
            if (response := self._responses.get(timeout=0 if was_over else timeout)) is not None:
                return response
            was_over = True
        if was_over and self._failure:
            raise self._failure
        self.has_ended = was_over
        return None

    def finish(self) -> None:
        """Closes the sending side. The broker then answers what is open, and ends the stream."""
        self._requests.put(None)

    def close(self) -> None:
        self._is_closed = True
        self.finish()
        self.link.close()

    def _with_heartbeats(self, heartbeat: Message) -> Iterator[Message]:
        """Heartbeats also go out between other requests, because a proxy needs to see the broker's answers to them."""
        interval = heartbeat_interval(self.link.session_timeout)
        request = self._requests.get()
        due = time.monotonic() + interval
        while request is not None:
            yield request
            try:
                if (seconds := due - time.monotonic()) > 0:
                    request = self._requests.get(timeout=seconds)
                    continue
            except queue.Empty:
                pass
            request, due = heartbeat, time.monotonic() + interval

    def _collect(self, responses: Iterator[Response], on_failure: Callable[[LograftError], None]) -> None:
        try:
            for each in responses:
                # An empty response answers a heartbeat. Until another one comes, it tells an idle owner that the stream works.
                if self.first_response is None:
                    self.first_response = each if each.ListFields() else None
                elif not each.ListFields():
                    continue
                self._responses.put(each)
        except LograftError as error:
            self._failure = error
        self._is_over = True
        self._responses.put(None)
        if self._failure and not self._is_closed:
            on_failure(self._failure)
