"""Divides the results of a transformation into transactions that a broker takes. It has no thread, clock or socket."""

from collections.abc import Iterable

from ._errors import LograftError
from ._reading import to_positions
from ._records import Message, Partition, Record
from ._transactions import add_messages
from .v1 import log_service_pb2 as log

_RECORDS_MAX = 10_000
_BYTES_MAX = (16 << 20) - 1024
# The results of several records leave room for their commits.
_JOINED_BYTES_MAX = 8 << 20
_SECONDS = 1.0


class TransactionPacker:
    """The results of one record are never divided, because they are committed together with its offset."""

    def __init__(self, template: log.TransactRequest) -> None:
        self._template = template
        self._results: list[log.PublishOneRequest] = []
        self._size = 0
        self._offsets: dict[Partition, int] = {}

    def add(self, record: Record, messages: Iterable[Message]) -> log.TransactRequest | None:
        """Returns the transaction of the earlier records if these messages do not fit into it."""
        added = log.TransactRequest()
        add_messages(added, messages)
        count, size = len(added.records), added.ByteSize()
        if count > _RECORDS_MAX or size > _BYTES_MAX:
            raise LograftError(
                "INVALID_REQUEST" if count > _RECORDS_MAX else "RECORD_TOO_LARGE",
                f"the function returned {count} messages with {size} bytes for {record.topic}-{record.partition}@{record.offset},"
                f" but a transaction takes at most {_RECORDS_MAX} messages and {_BYTES_MAX} bytes",
            )
        is_full = len(self._results) + count > _RECORDS_MAX or len(self._offsets) == _RECORDS_MAX
        full = self.take() if is_full or self._size + size > _JOINED_BYTES_MAX else None
        self._results += added.records
        self._size += size
        self._offsets[record.topic, record.partition] = record.offset + 1
        return full

    def take(self) -> log.TransactRequest | None:
        """Ends the transaction. Returns None if no record was added to it."""
        if not self._offsets:
            return None
        request = log.TransactRequest(records=self._results, commits=to_positions(self._offsets))
        request.MergeFrom(self._template)
        self._results, self._size, self._offsets = [], 0, {}
        return request


def records_per_transaction(before: int, handled: int, seconds: float) -> int:
    """Keeps transactions short, because partitions are released only between them.

    A member that releases too late is fenced and joins again, which would make the next member release too late.
    The count grows only step by step, because a few fast records say little about the next ones.
    """
    return max(1, min(max(before, 2 * handled), int(handled * _SECONDS / max(seconds, 1e-9))))
