"""The entry to the package."""

import math
import os
import re
import threading
import time
import weakref
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import Future
from typing import Literal

from . import _process
from ._admin import Admin
from ._connection import Connection
from ._credit import INITIAL_BYTES
from ._discovery import find_broker, follow_brokers
from ._errors import LograftError
from ._publisher import Publisher
from ._reading import to_positions
from ._records import Data, Headers, Message, Published, as_bytes, encode
from ._security import Security
from ._subscription import Subscription
from ._transactions import Transactions
from ._worker import Worker
from .v1 import log_service_pb2 as log

_ADDRESS = re.compile(r"(\[[0-9a-fA-F:.]+\]|[\w.-]+):\d{1,5}")
_RESETS = {"earliest": "OFFSET_RESET_EARLIEST", "latest": "OFFSET_RESET_LATEST", "error": "OFFSET_RESET_ERROR"}


def connect(
    brokers: str | Sequence[str] | None = None,
    *,
    security: Security | str | os.PathLike[str] | None = None,
    client_id: str = "python",
    connect_timeout: float = 10.0,
    publish_timeout: float = 120.0,
    discover: bool = True,
    use_proxy: bool = False,
) -> "Cluster":
    """Connects and signs in. Raises LograftError if the credentials are wrong, or if no broker answers.

    :param brokers: gRPC addresses, as a list or with commas. Default: LOGRAFT_BOOTSTRAP, or else localhost:7400.
    :param security: a directory as for --security, or a :class:`Security`. Default: LOGRAFT_SECURITY, or else no TLS.
    :param client_id: the name under which operators see this client, in ASCII.
    :param connect_timeout: for how many seconds the brokers are tried again.
    :param publish_timeout: after how many seconds a record or a transaction fails.
    :param discover: if False, only the given brokers are used, in their order.
    :param use_proxy: connects through the web proxy that grpc_proxy, https_proxy or http_proxy names.
    """
    _process.prepare()
    listed = (os.environ.get("LOGRAFT_BOOTSTRAP") or "localhost:7400") if brokers is None else brokers
    addresses = [each.strip() for each in (listed.split(",") if isinstance(listed, str) else listed)]
    if not addresses or not all(_ADDRESS.fullmatch(each) for each in addresses):
        raise LograftError("INVALID_CONFIG", f"the brokers {listed!r} are not HOST:PORT,…")
    if not (client_id.isascii() and client_id.isprintable()):
        raise LograftError("INVALID_CONFIG", f"the client id {client_id!r} is not printable ASCII")
    source = (os.environ.get("LOGRAFT_SECURITY") or None) if security is None else security

    def current_security() -> Security | None:
        return source if source is None or isinstance(source, Security) else Security.from_directory(source)

    connection = Connection(addresses, current_security, client_id, use_proxy=use_proxy)
    find_broker(connection, connect_timeout)
    if discover:
        follow_brokers(connection)
    return Cluster(connection, publish_timeout)


class Cluster:
    """A client of one cluster, made by :func:`connect`. Safe for use by several threads.

    After a fork it raises RuntimeError in the child, which must connect by itself.
    """

    def __init__(self, connection: Connection, publish_timeout: float) -> None:
        self._connection = connection
        self._publisher = Publisher(connection, publish_timeout)
        self._transactions = Transactions(connection, publish_timeout)
        self.admin = Admin(connection)
        """Creates and describes topics, groups and queues."""
        self._lock = threading.Lock()
        self._subscriptions: weakref.WeakSet[Subscription] = weakref.WeakSet()
        self._workers: weakref.WeakSet[Worker] = weakref.WeakSet()

    def __enter__(self) -> "Cluster":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def publish(
        self,
        topic: str,
        value: Data,
        *,
        key: Data = None,
        headers: Headers = (),
        partition: int | None = None,
        timestamp_ms: int | None = None,
        deliver_at_ms: float | None = None,
    ) -> "Future[Published]":
        """Queues a record. Records keep their order in each partition, and retries write none twice.

        Blocks while 10,000 records or 32 MiB are waiting. See :class:`Message` for the arguments.
        """
        self._connection.check_process()
        key = as_bytes(key)
        return self._publisher.publish(topic, partition, key, encode(value, key, headers, timestamp_ms, deliver_at_ms))

    def flush(self, timeout: float | None = None) -> None:
        """Waits for the queued records. Raises the first failure of a record since the last flush.

        A thread is told of its own records even if another one has flushed in between.

        :param timeout: raises REQUEST_TIMED_OUT after this many seconds. The records are still retried.
        """
        self._connection.check_process()
        self._publisher.flush(timeout)

    def subscribe(
        self,
        *topics: str,
        group: str | None = None,
        pattern: str | None = None,
        start: Literal["earliest", "latest", "error"] = "earliest",
        positions: Mapping[tuple[str, int], int] | None = None,
        uncommitted: bool = False,
        buffer_bytes: int | None = None,
        release_timeout: float = 30.0,
    ) -> Subscription:
        """Returns the records of topics, to iterate over. Reading begins with the loop.

        :param group: shares the partitions with the group's other members, and commits offsets.
        :param pattern: with a group, also reads the topics whose whole name matches.
        :param start: where to begin in a partition without a committed offset or a position.
        :param positions: without a group, the first offset for each (topic, partition).
        :param uncommitted: also reads the records of open and aborted transactions.
        :param buffer_bytes: how much the broker may send ahead. By default that grows with the link, from 1 MiB to 16 MiB.
        :param release_timeout: how many seconds a rebalance waits for the record that you are handling; up to 60.
        """
        self._connection.check_process()
        if start not in _RESETS:
            raise ValueError(f"start is earliest, latest or error, not {start!r}")
        subscription = Subscription(
            self._connection,
            log.SubscribeRequest.Start(
                topics=topics,
                group=group,
                topic_pattern=pattern,
                offset_reset=_RESETS[start],
                warnings=True,
                resolve_positions=start == "latest",
                positions=to_positions(dict(positions or {})),
                isolation="ISOLATION_LEVEL_UNCOMMITTED" if uncommitted else "ISOLATION_LEVEL_COMMITTED",
                credit_bytes=INITIAL_BYTES if buffer_bytes is None else buffer_bytes,
                release_timeout_ms=int(release_timeout * 1000) if group else 0,
            ),
            grows=buffer_bytes is None,
        )
        with self._lock:
            self._subscriptions.add(subscription)
        return subscription

    def queue(self, name: str, *topics: str) -> Worker:
        """Returns a worker of a queue. Without topics it reads those that the queue has. A missing queue is created."""
        self._connection.check_process()
        worker = Worker(self._connection, log.WorkRequest.Start(queue=name, topics=topics, warnings=True))
        with self._lock:
            self._workers.add(worker)
        return worker

    def transact(self, transactional_id: str, messages: Iterable[Message], *, group: str | None = None) -> list[Published]:
        """Writes all of the messages or none. Make one call at a time with each id.

        Passing failures are retried. After the error OUTCOME_UNKNOWN the messages may be written; after any other they
        are not.

        :param group: a group that only this id uses, in which its transactions are counted. The call is then also
            retried if its outcome is unknown, as when the broker dies, and is still written once.
        """
        return self._transactions.write(transactional_id, messages, group)

    def close(self, timeout: float | None = None) -> None:
        """Ends the subscriptions, stops the workers, and then does what :meth:`flush` does.

        :param timeout: the records that are not acknowledged after this many seconds fail.
        """
        if self._connection.is_inherited:
            return  # The queued records are the parent's.
        deadline = time.monotonic() + (math.inf if timeout is None else timeout)
        for subscription in self._stop():
            subscription.close(max(0.0, deadline - time.monotonic()))
        self._publisher.close(deadline - time.monotonic())

    def _stop(self) -> list[Subscription]:
        """The part of closing that does not wait. Returns the subscriptions, which are still open."""
        self._connection.closed.set()
        with self._lock:
            for worker in self._workers:
                worker.stop()
            return list(self._subscriptions)
