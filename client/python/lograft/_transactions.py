"""The call Transact."""

from collections.abc import Iterable

from ._connection import Link
from ._records import Message, Published, to_wire
from .v1 import log_service_pb2 as log

_TIMEOUT = 90.0


def add_messages(request: log.TransactRequest, messages: Iterable[Message]) -> None:
    request.records.extend(
        log.PublishOneRequest(topic=each.topic, partition=each.partition, record=to_wire(each)) for each in messages
    )


def transact(link: Link, request: log.TransactRequest) -> list[Published]:
    response = link.call("LogService/Transact", request, log.TransactResponse, _TIMEOUT)
    return [Published(sent.topic, at.partition, at.offset) for sent, at in zip(request.records, response.records)]
