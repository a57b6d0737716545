"""The call Transact, and when it is repeated."""

import contextlib
import time
from collections.abc import Iterable

from ._admin import committed_offset
from ._connection import PROBE_TIMEOUT, Connection, Link, Retries
from ._errors import LograftError
from ._records import Message, Published, to_wire
from ._tracing import TransactionSends
from .v1 import log_service_pb2 as log

_TIMEOUT = 90.0
_OPEN_OUTCOMES = ("OUTCOME_UNKNOWN", "UNAVAILABLE", "REQUEST_TIMED_OUT")


def add_messages(request: log.TransactRequest, messages: Iterable[Message]) -> None:
    request.records.extend(
        log.PublishOneRequest(topic=each.topic, partition=each.partition, record=to_wire(each)) for each in messages
    )


def transact(link: Link, request: log.TransactRequest, timeout: float = _TIMEOUT) -> log.TransactResponse:
    return link.call("LogService/Transact", request, log.TransactResponse, min(timeout, _TIMEOUT))


class Transactions:
    """Transactions that read nothing. Safe for use by several threads, if each has its own id and group.

    With a group, each transaction commits a number above those before it. A broker takes a call whose commit the group
    has reached for a repeat, so the call can be repeated even if its outcome is unknown.
    """

    def __init__(self, connection: Connection, timeout: float) -> None:
        self._connection = connection
        self._timeout = timeout
        self._numbers: dict[str, int] = {}
        """The last number of each group. A call that has failed may still commit it, so it is never used again."""

    def write(self, transactional_id: str, messages: Iterable[Message], group: str | None) -> list[Published]:
        with TransactionSends(self._connection) as sends:
            places = self._write(transactional_id, sends.start(messages), group)
            sends.written(len(places), places)
            return places

    def _write(self, transactional_id: str, messages: Iterable[Message], group: str | None) -> list[Published]:
        request = log.TransactRequest(transactional_id=transactional_id)
        add_messages(request, messages)
        retries, deadline = Retries(), time.monotonic() + self._timeout
        may_be_written = False
        while True:
            with contextlib.closing(self._connection.open()) as link:
                is_sent = False
                try:
                    link.probe(min(PROBE_TIMEOUT, _seconds_until(deadline)))
                    if group and request.records and not may_be_written:
                        self._number(link, request, group)
                    is_sent = True
                    response = transact(link, request, _seconds_until(deadline))
                    if response.duplicate and not may_be_written:
                        raise LograftError("TRANSACTION_ABORTED", f"another transaction was counted in group '{group}'")
                    return _places(request, response)
                except LograftError as error:
                    failure = error
                if failure.retriable:
                    self._connection.avoid(link)
            may_be_written = may_be_written or (is_sent and failure.code in _OPEN_OUTCOMES)
            may_pass = failure.retriable or failure.code == "TRANSACTION_ABORTED"
            if not may_pass or (may_be_written and not group) or time.monotonic() >= deadline:
                raise LograftError("OUTCOME_UNKNOWN", failure.message) if may_be_written else failure
            time.sleep(retries.pause("the transaction", failure))

    def _number(self, link: Link, request: log.TransactRequest, group: str) -> None:
        topic = request.records[0].topic
        number = self._numbers[group] = max(self._numbers.get(group, 0), committed_offset(link, group, topic, 0)) + 1
        request.group = group
        del request.commits[:]
        request.commits.add(topic=topic, partition=0, offset=number)


def _seconds_until(deadline: float) -> float:
    """The last attempt still gets a second."""
    return max(1.0, deadline - time.monotonic())


def _places(request: log.TransactRequest, response: log.TransactResponse) -> list[Published]:
    if response.duplicate:
        return [Published(sent.topic, sent.partition if sent.HasField("partition") else -1, None) for sent in request.records]
    return [Published(sent.topic, at.partition, at.offset) for sent, at in zip(request.records, response.records, strict=True)]
