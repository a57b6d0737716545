"""Keeps each published record until it has an outcome. It has no thread, clock or socket."""

import itertools
import math
import operator
from collections import deque
from collections.abc import Sequence

from ._batch import BATCH_BYTES, BATCH_RECORDS, Batch, BatchRequest, Outcome
from ._errors import LograftError, of_failure, refuses_producer, refuses_stream
from ._failures import Failures
from ._partitioner import Partitioner
from ._queued import Queued
from ._records import Partition
from ._send_window import SendWindow
from .v1 import log_service_pb2 as log
from .v1 import metadata_pb2

BUFFER_BYTES = 32 << 20
BUFFER_RECORDS = 10_000
# So many records and bytes of stalled partitions leave the buffer to the others.
_STALLED_RECORDS_MAX = 100_000
_STALLED_BYTES_MAX = 96 << 20
# A topic in use is described again after this time. A description of twice the age is not used.
REFRESH_SECONDS = 10.0
# Another process may be creating the topic.
MISSING_TOPIC_SECONDS = 2.0
LOOKUP_PAUSE_SECONDS = 0.25
# Sequences from here on tell brokers that the name ends with this process, so they may forget it after ten idle minutes.
_TEMPORARY_FROM = 0x3A5C_8000_0000
_TEMPORARY_TIMEOUT_MAX = 300.0


class Outbox:
    """A record waits for its topic's description, then joins a batch of its partition, which goes through the window."""

    def __init__(self, timeout: float) -> None:
        self._timeout = timeout
        self._is_temporary = timeout <= _TEMPORARY_TIMEOUT_MAX
        # The records of a batch share a deadline, so they must be of about one age.
        self._batch_seconds = min(1.0, timeout / 10)
        self.window = SendWindow(_TEMPORARY_FROM if self._is_temporary else 0)
        self.failures = Failures()
        self.to_notify: list[Queued] = []
        """The records that have got their outcomes. The owner runs their callbacks."""
        self.count = 0
        self.last_number = 0
        self._bytes = 0
        self._stalled_count = 0
        self._stalled_bytes = 0
        self._partitioners: dict[str, Partitioner] = {}
        self._lookups_due: dict[str, float] = {}
        self._unplaced: dict[str, deque[Queued]] = {}
        self._batches: dict[Batch, None] = {}
        self._newest: dict[Partition, Batch] = {}

    @property
    def is_drained(self) -> bool:
        return self.window.is_drained

    def next_request(self) -> BatchRequest | None:
        return self.window.next_request()

    def room(self) -> tuple[int, int]:
        """How many more records and bytes the buffer takes."""
        return BUFFER_RECORDS - self.count + self._stalled_count, BUFFER_BYTES - self._bytes + self._stalled_bytes

    def is_settled_up_to(self, number: int) -> bool:
        return all(batch.number > number for batch in self._batches) and all(
            waiting[0].number > number for waiting in self._unplaced.values()
        )

    def add(self, records: Sequence[Queued], now: float) -> None:
        for number, record in enumerate(records, self.last_number + 1):
            record.number, record.at = number, now
            self._bytes += len(record.encoded)
        self.last_number += len(records)
        self.count += len(records)
        for topic, run in itertools.groupby(records, operator.attrgetter("topic")):
            partitioner = self._partitioners.get(topic)
            age = now - partitioner.described_at if partitioner else math.inf
            if partitioner and age < 2 * REFRESH_SECONDS:
                self._place(topic, list(run), partitioner)
            else:
                self._unplaced.setdefault(topic, deque()).extend(run)
            if age >= REFRESH_SECONDS:
                self._lookups_due.setdefault(topic, now)

    def _place(self, topic: str, records: Sequence[Queued], partitioner: Partitioner) -> None:
        by_key = partitioner.choose_for_keys([each.key for each in records if each.partition is None and each.key is not None])
        for record in records:
            size = len(record.encoded)
            if record.partition is None:
                record.partition = (
                    partitioner.choose_without_key(size, self.window.stalled) if record.key is None else next(by_key)
                )
            partition = topic, record.partition
            batch = self._newest.get(partition)
            if (
                batch is None
                or batch.sequence
                or len(batch.records) == BATCH_RECORDS
                or batch.size + size > BATCH_BYTES
                or record.at - batch.opened_at > self._batch_seconds
            ):
                batch = self._newest[partition] = Batch(partition, record.number, record.at)
                self._batches[batch] = None
                self.window.add(batch)
            batch.records.append(record)
            batch.size += size

    def topics_to_describe(self, now: float) -> list[str]:
        return [topic for topic, due in self._lookups_due.items() if due <= now]

    def on_described(self, topic: metadata_pb2.TopicDescription, now: float) -> None:
        name = topic.name
        self._lookups_due.pop(name, None)
        if not topic.HasField("failure"):
            partitioner = self._partitioners[name] = Partitioner(name, [each.leader >= 0 for each in topic.partitions], now)
            self._place(name, self._unplaced.pop(name, ()), partitioner)
            return
        self._partitioners.pop(name, None)
        error = of_failure(topic.failure)
        if not error.retriable:
            patience = min(MISSING_TOPIC_SECONDS, self._timeout / 2) if error.code == "UNKNOWN_TOPIC" else 0.0
            self._fail_unplaced(name, now - patience, error)
        if name in self._unplaced:
            self._lookups_due[name] = now + LOOKUP_PAUSE_SECONDS

    def on_response(self, response: log.PublishBatchResponse, has_failures: bool) -> LograftError | None:
        """Returns a failure after which records have to be resent on a new stream.

        :param has_failures: False if no response of this stream had one, which saves a look at each result.
        """
        to_retry = None
        for batch, results in self.window.on_response(response):
            if batch.unsettled and has_failures:
                to_retry = self._settle_each(batch, results) or to_retry
            elif batch.unsettled:
                self._settle(batch, results)
            if not batch.unsettled:
                self.window.release(batch)
        return to_retry

    def _settle_each(self, batch: Batch, results: Sequence[log.PublishResponse]) -> LograftError | None:
        """Stops at the first retriable failure, and returns it."""
        takes_refusal = self._is_temporary and not batch.may_be_written
        outcomes: list[Outcome] = []
        to_retry = None
        for record, result in zip(batch.records, results, strict=True):
            error = self._judge(of_failure(result.failure), batch) if result.HasField("failure") else None
            if error and error.retriable and not (takes_refusal and refuses_producer(error)):
                batch.may_be_written, to_retry = True, error
                break
            if error:
                self.failures.add(error, [record])
                if error.code in ("UNKNOWN_TOPIC", "UNKNOWN_PARTITION"):
                    self._partitioners.pop(batch.partition[0], None)
            outcomes.append(error or result)
        self._settle(batch, outcomes)
        return to_retry

    def _judge(self, error: LograftError, batch: Batch) -> LograftError:
        """A broker may describe an added partition before it can write to it. The next description tells if it is gone."""
        topic, index = batch.partition
        partitioner = self._partitioners.get(topic)
        if error.code != "UNKNOWN_PARTITION" or not (partitioner and partitioner.has(index)):
            return error
        self._lookups_due[topic] = batch.opened_at
        return LograftError("LEADER_NOT_AVAILABLE", error.message)

    def on_stream_end(self, *, was_refused: bool) -> None:
        for batch in self.window.in_flight():
            batch.may_be_written |= not was_refused
        self.window.restart(list(self._batches))

    def on_tick(self, now: float, cause: LograftError | None) -> None:
        """Fails the records whose time is over. The cause is why no stream works, if none does."""
        self.give_up(now - self._timeout, f"within {self._timeout:g} s", cause)
        stalled = [batch for batch in self._batches if batch.partition in self.window.stalled]
        self._stalled_count = min(sum(batch.unsettled for batch in stalled), _STALLED_RECORDS_MAX)
        self._stalled_bytes = min(sum(batch.size for batch in stalled), _STALLED_BYTES_MAX)
        oldest = now - 2 * REFRESH_SECONDS
        self._partitioners = {topic: each for topic, each in self._partitioners.items() if each.described_at > oldest}

    def give_up(self, queued_until: float, when: str, cause: LograftError | None) -> None:
        def failure(place: str, may_be_written: bool) -> LograftError:
            if cause and (not may_be_written if refuses_stream(cause) else not cause.retriable):
                return cause
            code, fate = ("OUTCOME_UNKNOWN", "may be") if may_be_written else ("REQUEST_TIMED_OUT", "is not")
            why = f": {cause}" if cause else ""
            return LograftError(code, f"a record for {place} was not acknowledged {when}, and {fate} written{why}")

        for topic in list(self._unplaced):
            self._fail_unplaced(topic, queued_until, failure(topic, False))
        if late := [batch for batch in self._batches if batch.opened_at <= queued_until]:
            in_flight = self.window.in_flight()
            for batch in late:
                error = failure("{}-{}".format(*batch.partition), batch.may_be_written or batch in in_flight)
                self.failures.add(error, batch.records)
                self._settle(batch, [error] * batch.unsettled)
            self.window.drop_settled()

    def _fail_unplaced(self, topic: str, queued_until: float, error: LograftError) -> None:
        waiting = self._unplaced.get(topic)
        while waiting and waiting[0].at <= queued_until:
            record = waiting.popleft()
            self.count -= 1
            self._bytes -= len(record.encoded)
            self.failures.add(error, [record])
            record.outcome = error
            record.forget_content()
            self.to_notify.append(record)
        if not waiting:
            self._unplaced.pop(topic, None)
            self._lookups_due.pop(topic, None)

    def _settle(self, batch: Batch, outcomes: Sequence[Outcome]) -> None:
        self.to_notify += batch.settle(outcomes)
        self.count -= len(outcomes)
        if not batch.unsettled:
            self._bytes -= batch.size
            del self._batches[batch]
            if self._newest.get(batch.partition) is batch:
                del self._newest[batch.partition]
