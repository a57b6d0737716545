"""The calls of a publisher at one broker. Threads wait for the responses, so that the publisher never does."""

import queue
import threading
from collections.abc import Callable, Iterator

from ._batch import BatchRequest
from ._connection import Link
from ._errors import LograftError, refuses_stream
from .v1 import log_service_pb2 as log
from .v1 import metadata_pb2

Event = log.PublishBatchResponse | metadata_pb2.DescribeTopicsResponse | LograftError

_LOOKUP_TIMEOUT = 20.0


class PublishStream:
    """Owns its link. For the publisher's thread, which `wake` tells of new events."""

    def __init__(self, link: Link, producer_name: str, wake: Callable[[], None]) -> None:
        self.link = link
        self.was_refused = False
        """True if the broker did not admit the stream, so that it has written nothing."""
        self.is_describing = False
        self.is_spent = False
        """After a failure the stream may refuse that partition for good, so further records take a new one."""
        self.to_retry: LograftError | None = None
        self._unsent_name = producer_name
        self._wake = wake
        self._requests: queue.SimpleQueue[BatchRequest | None] = queue.SimpleQueue()
        self._events: queue.SimpleQueue[Event] = queue.SimpleQueue()
        self._threads: list[threading.Thread] = []

    def send(self, request: BatchRequest) -> None:
        request.producer_name, self._unsent_name = self._unsent_name, ""
        self._requests.put(request)
        if request.producer_name:
            self._start(self._receive)

    def describe(self, topics: list[str]) -> None:
        self.is_describing = True
        request, response = metadata_pb2.DescribeTopicsRequest(names=topics), metadata_pb2.DescribeTopicsResponse
        self._start(lambda: self._post(self.link.call("MetadataService/DescribeTopics", request, response, _LOOKUP_TIMEOUT)))

    def events(self) -> Iterator[log.PublishBatchResponse | metadata_pb2.DescribeTopicsResponse]:
        """The responses that are there. Raises the error with which a call ended."""
        while not self._events.empty():
            event = self._events.get()
            if isinstance(event, LograftError):
                raise event
            if isinstance(event, log.PublishBatchResponse):
                self.is_spent |= event.failed_count > 0
            else:
                self.is_describing = False
            yield event

    def close(self) -> None:
        """Returns when the threads have left gRPC, so that the process may fork."""
        self._requests.put(None)
        self.link.close()
        for thread in self._threads:
            thread.join()

    def _receive(self) -> None:
        is_answered = False
        try:
            batches = iter(self._requests.get, None)
            for response in self.link.stream("LogService/PublishBatch", batches, log.PublishBatchResponse):
                is_answered = True
                self._post(response)
        except LograftError as error:
            self.was_refused = not is_answered and refuses_stream(error)
            raise
        raise LograftError("UNAVAILABLE", f"{self.link.address} ended the stream")

    def _start(self, work: Callable[[], None]) -> None:
        def run() -> None:
            try:
                work()
            except Exception as error:
                self._post(error if isinstance(error, LograftError) else LograftError("INTERNAL", repr(error)))

        thread = threading.Thread(target=run, name="lograft-receive", daemon=True)
        thread.start()
        self._threads = [each for each in self._threads if each.is_alive()] + [thread]

    def _post(self, event: Event) -> None:
        self._events.put(event)
        self._wake()
