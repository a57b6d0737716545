"""Decides which batches go out next, and matches responses to them. It has no thread, clock or socket."""

from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass, field

from ._batch import BATCH_BYTES, BATCH_RECORDS, Batch, BatchRequest
from ._records import Partition
from .v1 import log_service_pb2 as log

# No timer delays a record. Batches grow while this many requests wait for their response.
_IN_FLIGHT_MAX = 5
# A full request gains nothing by waiting, and a long link needs many.
_FULL_IN_FLIGHT_MAX = 16


@dataclass
class _Request:
    indexes: dict[Batch, range]
    """Where the records of each unanswered batch are in the request."""
    count: int
    results: dict[int, log.PublishResponse] = field(default_factory=dict)


class SendWindow:
    """A request carries batches of several partitions. A batch gets its sequences when it is first sent.

    A partition is stalled while the broker is late with one of its batches. Its further batches then wait here, and the
    late request leaves the window, so that other partitions go on.
    """

    def __init__(self, last_sequence: int) -> None:
        self.stalled: dict[Partition, set[Batch]] = {}
        self._last_sequence = last_sequence
        self._last_id = 0
        self._ready: deque[Batch] = deque()
        self._held: dict[Partition, list[Batch]] = {}
        self._requests: dict[int, _Request] = {}
        self._timely: set[int] = set()

    @property
    def is_open(self) -> bool:
        return len(self._timely) < _IN_FLIGHT_MAX

    @property
    def is_drained(self) -> bool:
        """True if only late requests are in flight."""
        return not self._timely

    def in_flight(self) -> set[Batch]:
        return {batch for request in self._requests.values() for batch in request.indexes}

    def add(self, batch: Batch) -> None:
        self._ready.append(batch)

    def next_request(self) -> BatchRequest | None:
        batches = self._take() if len(self._timely) < _FULL_IN_FLIGHT_MAX else []
        if not batches:
            return None
        sent = _Request({}, 0)
        for batch in batches:
            if not batch.sequence:
                batch.sequence = self._last_sequence + 1
                self._last_sequence += batch.unsettled
            sent.indexes[batch] = range(sent.count, sent.count + batch.unsettled)
            sent.count += batch.unsettled
        self._last_id += 1
        self._requests[self._last_id] = sent
        self._timely.add(self._last_id)
        encoded = b"".join(each.encoded() for each in batches)
        return BatchRequest(self._last_id, batches[0].sequence, encoded, partial_responses=True)

    def _take(self) -> list[Batch]:
        taken: list[Batch] = []
        count = size = 0
        while self._ready:
            batch = self._ready[0]
            if not batch.sequence and batch.partition in self.stalled:
                self._held.setdefault(batch.partition, []).append(self._ready.popleft())
                continue
            count, size = count + batch.unsettled, size + batch.size
            if taken and (count > BATCH_RECORDS or size > BATCH_BYTES or not batch.follows(taken[-1])):
                return taken
            taken.append(self._ready.popleft())
        if self.is_open:
            return taken
        self._ready.extend(taken)
        return []

    def on_response(self, response: log.PublishBatchResponse) -> list[tuple[Batch, Sequence[log.PublishResponse]]]:
        """Returns the batches that now have all their results."""
        request = self._requests[response.correlation_id]
        answered: list[tuple[Batch, Sequence[log.PublishResponse]]]
        if len(response.results) == request.count:
            answered = [(batch, response.results[at.start : at.stop]) for batch, at in request.indexes.items()]
        else:
            request.results.update((each.correlation_id, each) for each in response.results)
            answered = [
                (batch, [request.results[index] for index in at])
                for batch, at in request.indexes.items()
                if all(index in request.results for index in reversed(at))
            ]
        for batch, _ in answered:
            del request.indexes[batch]
        if not request.indexes:
            del self._requests[response.correlation_id]
        if response.pending_count or not request.indexes:
            self._timely.discard(response.correlation_id)
            for batch in request.indexes:
                self.stalled.setdefault(batch.partition, set()).add(batch)
        return answered

    def release(self, batch: Batch) -> None:
        """Notes that the batch is neither at a broker nor to be sent again."""
        late = self.stalled.get(batch.partition)
        if late is not None:
            late.discard(batch)
            if not late:
                del self.stalled[batch.partition]
                # Sequences must rise on a stream, so the batches that have some stay in front.
                resent = []
                while self._ready and self._ready[0].sequence:
                    resent.append(self._ready.popleft())
                self._ready.extendleft(reversed(resent + self._held.pop(batch.partition, [])))

    def drop_settled(self) -> None:
        """Forgets the batches that were given up. One that is still at the broker keeps its partition stalled."""
        late = {batch for batches in self.stalled.values() for batch in batches if not batch.unsettled}
        for batch in late - self.in_flight():
            self.release(batch)
        self._ready = deque(batch for batch in self._ready if batch.unsettled)
        self._held = {partition: [each for each in held if each.unsettled] for partition, held in self._held.items()}

    def restart(self, unsettled: Sequence[Batch]) -> None:
        """Begins a new stream, with all batches in the order in which they were added."""
        self._requests.clear()
        self._timely.clear()
        self._held.clear()
        self._ready = deque(sorted(unsettled, key=lambda batch: batch.sequence or self._last_sequence + 1))
        self.drop_settled()
