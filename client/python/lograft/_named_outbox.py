"""Keeps the records of a named producer until they have an outcome. It has no thread, clock or socket."""

import itertools
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass

from ._batch import BATCH_BYTES, BATCH_RECORDS, BatchRequest
from ._errors import LograftError, of_failure
from ._failures import Failures
from ._outbox import BUFFER_BYTES, BUFFER_RECORDS, LOOKUP_PAUSE_SECONDS, MISSING_TOPIC_SECONDS, REFRESH_SECONDS
from ._partitioner import murmur2, named_producer_id, spread_sequence
from ._queued import Queued
from ._records import Partition, Published, frame_head
from .v1 import log_service_pb2 as log
from .v1 import metadata_pb2

# Requests grow while this many wait for their response.
_IN_FLIGHT_MAX = 5
# After these failures the broker writes the later records of the partition.
_FAULTS_OF_THE_RECORD = ("RECORD_TOO_LARGE", "INVALID_REQUEST", "INVALID_TIMESTAMP", "OUT_OF_ORDER_SEQUENCE")


@dataclass
class _Entry:
    record: Queued
    partition: int | None
    """It is chosen once, so that a resent record goes to the same partition even if the topic has grown."""
    was_sent: bool = False


class NamedOutbox:
    """Sends records in the order of their sequences, which are the numbers of the queued records.

    A record that fails without being at fault ends the producer. If a later record of its partition were written, the
    failed one would count as a duplicate when the application sends it again.
    """

    def __init__(self, name: str, timeout: float) -> None:
        self._producer_id = named_producer_id(name)
        self._timeout = timeout
        self.failures = Failures()
        self.to_notify: list[Queued] = []
        self.last_number = 0
        self.end: LograftError | None = None
        """Why the producer takes no more records."""
        self._entries: dict[int, _Entry] = {}
        """All records without an outcome, by rising sequence."""
        self._unsent: deque[_Entry] = deque()
        self._requests: dict[int, dict[int, _Entry]] = {}
        """The unanswered records by the id of their request and their index in it."""
        self._blocked: set[Partition] = set()
        """The partitions whose records have to be resent on a new stream."""
        self._partition_counts: dict[str, tuple[int, float]] = {}
        """Each with the time of its description."""
        self._lookups_due: dict[str, float] = {}
        self._bytes = self._last_id = 0

    @property
    def count(self) -> int:
        return len(self._entries)

    @property
    def is_drained(self) -> bool:
        return not self._requests

    def room(self) -> tuple[int, int]:
        return BUFFER_RECORDS - self.count, BUFFER_BYTES - self._bytes

    def is_settled_up_to(self, number: int) -> bool:
        return next(iter(self._entries), number + 1) > number

    def add(self, records: Sequence[Queued], now: float) -> None:
        for record in records:
            record.at = now
            if self.end:
                self._finish(record, self.end)
            elif record.number <= self.last_number:
                message = f"sequences must increase, but {record.number} was published after {self.last_number}"
                self._finish(record, LograftError("OUT_OF_ORDER_SEQUENCE", message))
            else:
                self._add(record)

    def _add(self, record: Queued) -> None:
        self.last_number = record.number
        entry = self._entries[record.number] = _Entry(record, record.partition)
        self._bytes += len(record.encoded)
        self._unsent.append(entry)
        count, described_at = self._partition_counts.get(record.topic, (0, 0.0))
        if not count or record.at - described_at >= REFRESH_SECONDS:
            self._partition_counts.pop(record.topic, None)
            self._lookups_due.setdefault(record.topic, record.at)
        else:
            self._place(entry, count)

    def topics_to_describe(self, now: float) -> list[str]:
        return [topic for topic, due in self._lookups_due.items() if due <= now]

    def on_described(self, topic: metadata_pb2.TopicDescription, now: float) -> None:
        self._lookups_due.pop(topic.name, None)
        waiting = [each for each in self._unsent if each.record.topic == topic.name]
        if not topic.HasField("failure"):
            self._partition_counts[topic.name] = len(topic.partitions), now
            for entry in waiting:
                self._place(entry, len(topic.partitions))
        elif waiting:
            error = of_failure(topic.failure)
            if error.retriable or (error.code == "UNKNOWN_TOPIC" and now - waiting[0].record.at < MISSING_TOPIC_SECONDS):
                self._lookups_due[topic.name] = now + LOOKUP_PAUSE_SECONDS
            else:
                self._fail_all(error)

    def next_request(self) -> BatchRequest | None:
        """A request carries consecutive sequences."""
        taken: list[_Entry] = []
        size = 0
        for entry in itertools.islice(self._unsent, BATCH_RECORDS):
            size += len(entry.record.encoded)
            if entry.partition is None or (taken and (size > BATCH_BYTES or entry.record.number != taken[-1].record.number + 1)):
                break
            taken.append(entry)
        if not taken or (len(taken) == len(self._unsent) and len(self._requests) >= _IN_FLIGHT_MAX):
            return None
        for entry in taken:
            self._unsent.popleft()
            entry.was_sent = True
        self._last_id += 1
        self._requests[self._last_id] = dict(enumerate(taken))
        framed = b"".join(frame_head(at.record.topic, at.partition, len(at.record.encoded)) + at.record.encoded for at in taken)
        return BatchRequest(self._last_id, taken[0].record.number, framed)

    def on_response(self, response: log.PublishBatchResponse, has_failures: bool) -> LograftError | None:
        """Returns a failure after which records have to be resent on a new stream."""
        to_retry = None
        for result in response.results:
            if entry := self._requests.get(response.correlation_id, {}).pop(result.correlation_id, None):
                to_retry = self._on_result(entry, result) or to_retry
        if not self._requests.get(response.correlation_id):
            self._requests.pop(response.correlation_id, None)
        return to_retry

    def on_stream_end(self, *, was_refused: bool) -> None:
        self._requests.clear()
        self._blocked.clear()
        self._unsent = deque(self._entries.values())

    def on_tick(self, now: float, cause: LograftError | None) -> None:
        self.give_up(now - self._timeout, f"within {self._timeout:g} s", cause)

    def give_up(self, queued_until: float, when: str, cause: LograftError | None) -> None:
        oldest = next(iter(self._entries.values()), None)
        if oldest and oldest.record.at <= queued_until:
            late = LograftError("REQUEST_TIMED_OUT", f"a record was not acknowledged {when}" + (f": {cause}" if cause else ""))
            self._fail_all(cause if cause and not cause.retriable else late)

    def _place(self, entry: _Entry, count: int) -> None:
        """Without a key the sequence decides, so that a restarted application makes the same choice."""
        if entry.partition is None:
            key, sequence = entry.record.key, entry.record.number
            entry.partition = (spread_sequence(self._producer_id, sequence) if key is None else murmur2(key)) % count

    def _on_result(self, entry: _Entry, result: log.PublishResponse) -> LograftError | None:
        assert entry.partition is not None
        partition = entry.record.topic, entry.partition
        if not result.HasField("failure"):
            unverified = result.unverified or (result.duplicate and result.offset < 0)
            offset = result.offset if result.offset >= 0 else None
            self._settle(entry, Published(*partition, offset, result.duplicate, unverified))
            return None
        error = of_failure(result.failure)
        # A broker may describe an added partition before it can write to it.
        count, _ = self._partition_counts.get(entry.record.topic, (0, 0.0))
        if error.code == "UNKNOWN_PARTITION" and 0 <= entry.partition < count:
            error = LograftError("LEADER_NOT_AVAILABLE", error.message)
        if error.retriable:
            self._blocked.add(partition)
            return error
        if partition not in self._blocked:
            self._settle(entry, error)
            if error.code not in _FAULTS_OF_THE_RECORD:
                self._fail_all(error)
        return None

    def _fail_all(self, error: LograftError) -> None:
        advice = "; make a new named producer, and resend from the lowest sequence that failed"
        self.end = LograftError(error.code, error.message + advice)
        unknown = LograftError("OUTCOME_UNKNOWN", f"the record may be written: {error}{advice}")
        for entry in list(self._entries.values()):
            self._settle(entry, unknown if entry.was_sent else self.end)
        self._unsent.clear()
        self._requests.clear()
        self._lookups_due.clear()

    def _settle(self, entry: _Entry, outcome: Published | LograftError) -> None:
        del self._entries[entry.record.number]
        self._bytes -= len(entry.record.encoded)
        self._finish(entry.record, outcome)

    def _finish(self, record: Queued, outcome: Published | LograftError) -> None:
        if isinstance(outcome, LograftError):
            self.failures.add(outcome, [record])
        record.outcome = outcome
        record.forget_content()
        self.to_notify.append(record)
