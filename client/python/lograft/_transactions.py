"""The call Transact, and when it is repeated."""

import time
from collections.abc import Iterable

from ._admin import committed_offset
from ._connection import PROBE_TIMEOUT, Connection, Link, Retries
from ._errors import LograftError
from ._idle_links import IdleLinks, close_each
from ._promise import Promise
from ._records import Message, Published, to_wire
from ._shield import is_aborted, shielded
from ._tracing import TransactionSends
from .v1 import log_service_pb2 as log

_TIMEOUT = 90.0
_CHECK_TIMEOUT = 2.0
_TURN_TICK = 0.1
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
        self._idle = IdleLinks(connection)
        self._running: dict[str, Promise[None]] = {}
        """The end of the current call with each id."""
        self._numbers: dict[str, int] = {}
        """The last number of each group. A call that has failed may still commit it, so it is never used again."""

    def write(self, transactional_id: str, messages: Iterable[Message], group: str | None) -> list[Published]:
        self._connection.check_process()
        with TransactionSends(self._connection) as sends:
            request = log.TransactRequest(transactional_id=transactional_id)
            add_messages(request, sends.start(messages))
            links: list[Link] = []
            places = shielded(lambda: self._write_in_turn(request, group, links), lambda: close_each(links[:]))
            sends.written(len(places), places)
            return places

    def close(self) -> None:
        self._idle.close()

    def _write_in_turn(self, request: log.TransactRequest, group: str | None, in_use: list[Link]) -> list[Published]:
        """A call that asyncio has cancelled runs on, and would fence the next one with its id."""
        ended: Promise[None] = Promise()
        while (earlier := self._running.setdefault(request.transactional_id, ended)) is not ended:
            if not earlier.wait(_TURN_TICK) and is_aborted():
                raise LograftError("UNAVAILABLE", "the call was interrupted")
        try:
            return self._write(request, group, in_use)
        finally:
            del self._running[request.transactional_id]
            ended.set_result(None)

    def _write(self, request: log.TransactRequest, group: str | None, in_use: list[Link]) -> list[Published]:
        """:param in_use: gets the link of the current attempt, which an interrupted caller closes."""
        retries, deadline = Retries(), time.monotonic() + self._timeout
        may_be_written = False
        while True:
            is_sent = False
            try:
                link = self._working_link(in_use, min(PROBE_TIMEOUT, _seconds_until(deadline)))
                if group and request.records and not may_be_written:
                    self._number(link, request, group)
                is_sent = True
                response = transact(link, request, _seconds_until(deadline))
                if response.duplicate and not may_be_written:
                    raise LograftError("TRANSACTION_ABORTED", f"another transaction was counted in group '{group}'")
                in_use.clear()
                if is_aborted():  # The caller may be about to close the link.
                    in_use.append(link)
                else:
                    self._idle.keep(link)
                return _places(request, response)
            except LograftError as error:
                failure = error
                if failure.retriable and in_use and not is_aborted():
                    self._connection.avoid(in_use[0])
            finally:
                close_each(in_use)
            may_be_written = may_be_written or (is_sent and failure.code in _OPEN_OUTCOMES)
            may_pass = retries.allows(failure) or failure.code == "TRANSACTION_ABORTED"
            if not may_pass or (may_be_written and not group) or time.monotonic() >= deadline or is_aborted():
                raise LograftError("OUTCOME_UNKNOWN", failure.message) if may_be_written else failure
            time.sleep(retries.pause("the transaction", failure))

    def _working_link(self, in_use: list[Link], timeout: float) -> Link:
        """Checks the link first. Otherwise a broker that is long gone would leave the outcome unknown."""
        if idle := self._idle.take():
            in_use.append(idle)
            if not is_aborted() and idle.is_serving(_CHECK_TIMEOUT):
                return idle
            in_use.pop().close()
        in_use.append(link := self._connection.open())
        if is_aborted():
            raise LograftError("UNAVAILABLE", "the call was interrupted")
        link.probe(timeout)
        return link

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
