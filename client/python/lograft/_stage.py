"""The loop of `transform`, which writes the results of each record exactly once."""

import time
from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING

from ._errors import LograftError
from ._reading import FENCED, MISSING
from ._records import Message, Record
from ._tracing import TransactionSends
from ._transaction_packer import TransactionPacker, records_per_transaction
from ._transactions import transact
from .v1 import log_service_pb2 as log

if TYPE_CHECKING:
    from ._subscription import Subscription

Transformation = Callable[[Record], Iterable[Message]]


class Stage:
    """Runs on the thread of its subscription, whose offsets only its transactions commit."""

    def __init__(self, source: "Subscription", function: Transformation) -> None:
        self._source = source
        self._function = function
        self._has_missed_topic = False

    def run(self, transactional_id: str, max_records: int) -> None:
        count = 1
        while records := self._source._next(count):
            self._source._current = []  # Only transactions commit them.
            template = log.TransactRequest(
                transactional_id=transactional_id, group=self._source._start.group, membership=self._source._reading.membership
            )
            with TransactionSends(self._source._connection) as sends:
                seconds = self._transform(records, TransactionPacker(template), sends)
            count = min(records_per_transaction(count, len(records), seconds), max_records)

    def _transform(self, records: list[Record], packer: TransactionPacker, sends: TransactionSends) -> float:
        """Writes the results of the records, up to a stop or a failed transaction. Returns the function's seconds."""
        seconds = 0.0
        for record in records:
            began = time.monotonic()
            self._source._show_progress(began)
            with self._source.trace(record):
                full = packer.add(record, sends.start(self._function(record)))
            seconds += time.monotonic() - began
            if full and not self._transact(full, sends):
                return seconds
            if self._source._is_stopped:
                break
        if last := packer.take():
            self._transact(last, sends)
        return seconds

    def _transact(self, request: log.TransactRequest, sends: TransactionSends) -> bool:
        """Returns False if the transaction failed. The next stream then begins after the last one that was committed."""
        assert self._source._stream is not None
        self._source._hold_for_sends()
        self._source._reading.await_sends()
        self._source._raise_send_failure()
        try:
            self._source._show_progress(time.monotonic())
            # The commit of a start position must not overtake the transaction.
            self._source._stream.await_commits(self._source._reading)
            transact(self._source._stream.link, request)
            sends.written(len(request.records))
            self._has_missed_topic = False
            return True
        except LograftError as error:
            # The next stream has no records of a deleted topic. So if a topic is missing again, it is one of the results.
            is_first_miss = error.code in MISSING and not self._has_missed_topic
            self._has_missed_topic = error.code in MISSING
            is_retried = is_first_miss or self._source._retries.allows(error) or error.code in (*FENCED, "TRANSACTION_ABORTED")
            self._source._recover(error, is_retried)
            return False
