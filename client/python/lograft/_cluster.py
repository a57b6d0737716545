"""The entry to the package."""

import contextlib
import functools
import math
import os
import re
import threading
import time
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import Future
from datetime import datetime
from typing import Literal

from . import _process
from ._admin import Admin
from ._connection import LOG, Connection
from ._credit import INITIAL_BYTES
from ._discovery import find_broker, follow_brokers
from ._errors import LograftError
from ._named_producer import NamedProducer
from ._publisher import Publisher
from ._reading import Callback, Callbacks, ignore, to_positions
from ._records import Data, Headers, Message, Published, as_bytes, encode, epoch_ms
from ._registry import Registry
from ._security import Security, SecurityFiles
from ._subscription import Subscription
from ._timeouts import DEFAULT_TIMEOUTS, POLL_INTERVAL_MAX
from ._tracing import is_traced, publish_traced
from ._transactions import Transactions
from ._worker import Worker
from .v1 import log_service_pb2 as log

_ADDRESS = re.compile(r"(\[[0-9a-fA-F:.]+\]|[\w.-]+):\d{1,5}")
_RESETS = {"earliest": "OFFSET_RESET_EARLIEST", "latest": "OFFSET_RESET_LATEST", "error": "OFFSET_RESET_ERROR"}
CLOSE_TICK = 0.02


def connect(
    brokers: str | Sequence[str] | None = None,
    *,
    security: Security | str | os.PathLike[str] | None = None,
    client_id: str = "python",
    connect_timeout: float = 10.0,
    publish_timeout: float = 120.0,
    session_timeout: float = DEFAULT_TIMEOUTS["session_timeout"],
    discover: bool = True,
    use_proxy: bool = False,
    tracing: bool = True,
) -> "Cluster":
    """Connects and signs in. Raises LograftError if the credentials are wrong, or if no broker answers.

    :param brokers: gRPC addresses, as a list or with commas. Default: LOGRAFT_BOOTSTRAP, or else localhost:7400.
    :param security: a directory as for --security, or a :class:`Security`. Default: LOGRAFT_SECURITY, or else no TLS.
    :param client_id: the name under which operators see this client, in ASCII.
    :param connect_timeout: for how many seconds the brokers are tried again.
    :param publish_timeout: after how many seconds a record or a transaction fails.
    :param session_timeout: after how many seconds a frozen process loses its partitions and leases; from 1 to 3,600.
    :param discover: if False, only the given brokers are used, in their order.
    :param use_proxy: connects through the web proxy that grpc_proxy, https_proxy or http_proxy names.
    :param tracing: if False, this client makes no spans and adds no headers, even if the application uses OpenTelemetry.
    """
    _process.prepare()
    listed = (os.environ.get("LOGRAFT_BOOTSTRAP") or "localhost:7400") if brokers is None else brokers
    addresses = [each.strip() for each in (listed.split(",") if isinstance(listed, str) else listed)]
    if not addresses or not all(_ADDRESS.fullmatch(each) for each in addresses):
        raise LograftError("INVALID_CONFIG", f"the brokers {listed!r} are not HOST:PORT,…")
    if not (client_id.isascii() and client_id.isprintable()):
        raise LograftError("INVALID_CONFIG", f"the client id {client_id!r} is not printable ASCII")
    if not 1 <= session_timeout <= 3600:
        raise LograftError("INVALID_CONFIG", f"session_timeout {session_timeout} is not from 1 to 3600 seconds")
    source = (os.environ.get("LOGRAFT_SECURITY") or None) if security is None else security
    current_security = (lambda: source) if source is None or isinstance(source, Security) else SecurityFiles(source).current
    connection = Connection(
        addresses, current_security, client_id, use_proxy=use_proxy, session_timeout=session_timeout, tracing=tracing
    )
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
        self._publish_timeout = publish_timeout
        self._publisher = Publisher(connection, publish_timeout)
        self._transactions = Transactions(connection, publish_timeout)
        self.admin = Admin(connection)
        """Administers topics, groups and queues."""
        self._named_publishers: Registry[Publisher] = Registry()
        self._subscriptions: Registry[Subscription] = Registry()
        self._workers: Registry[Worker] = Registry()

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
        timestamp_ms: float | None = None,
        deliver_at_ms: float | None = None,
    ) -> "Future[Published]":
        """Queues a record. Records keep their order in each partition, and retries write none twice.

        Blocks while 10,000 records or 32 MiB are waiting. See :class:`Message` for the arguments.
        """
        self._connection.check_process()
        if is_traced(self._connection):
            return publish_traced(self._publisher, Message(topic, value, key, headers, partition, timestamp_ms, deliver_at_ms))
        key = as_bytes(key)
        return self._publisher.publish(topic, partition, key, encode(value, key, headers, timestamp_ms, deliver_at_ms))

    def flush(self, timeout: float | None = None) -> None:
        """Waits for the queued records. Raises the first failure of a record since the last flush.

        A thread is told of its own records even if another one has flushed in between.

        :param timeout: raises REQUEST_TIMED_OUT after this many seconds. The records are still retried.
        """
        self._connection.check_process()
        self._publisher.flush(timeout)

    def named_producer(self, name: str) -> NamedProducer:
        """Returns a producer whose records carry your sequences, so that none is written twice after a restart."""
        self._connection.check_process()
        if not 1 <= len(name) <= 249:
            raise ValueError(f"a producer's name has 1 to 249 characters, not {len(name)}")
        publisher = Publisher(self._connection, self._publish_timeout, name)
        self._named_publishers.add(publisher)
        return NamedProducer(self._connection, publisher)

    def last_sequences(self, name: str, topic: str) -> list[int]:
        """Returns the named producer's last sequence in each partition of the topic, or 0 where none is remembered."""
        request = log.LastSequencesRequest(topic=topic, producer_name=name)
        return list(self.admin._call("LogService/LastSequences", request, log.LastSequencesResponse).sequences)

    def subscribe(
        self,
        *topics: str | Iterable[str],
        group: str | None = None,
        pattern: str | None = None,
        start: Literal["earliest", "latest", "error"] | datetime = "earliest",
        positions: Mapping[tuple[str, int], int] | None = None,
        uncommitted: bool = False,
        buffer_bytes: int | None = None,
        release_timeout: float | None = None,
        max_poll_interval: float | None = None,
        until_end: bool = False,
        idle_timeout: float | None = None,
        on_assign: Callback | None = None,
        on_revoke: Callback | None = None,
        on_lost: Callback | None = None,
    ) -> Subscription:
        """Returns the records of topics, to iterate over or to poll. Reading begins with the loop or the first poll.

        :param group: shares the partitions with the group's other members, and commits offsets.
        :param pattern: with a group, also reads the topics whose whole name matches.
        :param start: where to begin in a partition without a committed offset or a position.
        :param positions: without a group, the first offset for each (topic, partition).
        :param uncommitted: also reads the records of open and aborted transactions.
        :param buffer_bytes: how much the broker may send ahead. By default that grows with the link, from 1 MiB to 16 MiB.
        :param release_timeout: how many seconds a rebalance waits for the record that you are handling; up to 60.
            By default it waits for `max_poll_interval`.
        :param max_poll_interval: with a group, after how many seconds with one record or list the partitions are lost.
            By default that is 300, and becomes twice the time of a single record that has taken longer.
        :param until_end: ends at the ends that the partitions have when reading begins.
        :param idle_timeout: ends after this many seconds without a record.
        :param on_assign: is called with a list of new (topic, partition) pairs, before their first record. It may seek.
        :param on_revoke: is called before partitions are given up, also when the subscription closes. It may commit.
        :param on_lost: is called when partitions were taken away, and another member may already read them.
        """
        self._connection.check_process()
        if not isinstance(start, datetime) and start not in _RESETS:
            raise ValueError(f"start is earliest, latest, error or a datetime, not {start!r}")
        interval = DEFAULT_TIMEOUTS["max_poll_interval"] if max_poll_interval is None else max_poll_interval
        if not 0.001 <= interval <= POLL_INTERVAL_MAX:
            raise ValueError(f"max_poll_interval {interval} is not from 0.001 to {POLL_INTERVAL_MAX} seconds")
        subscription = Subscription(
            self._connection,
            log.SubscribeRequest.Start(
                topics=_names(topics),
                group=group,
                topic_pattern=pattern,
                offset_reset=_RESETS["earliest" if isinstance(start, datetime) else start],
                start_time_ms=epoch_ms(start) if isinstance(start, datetime) else None,
                until_end=until_end,
                report_start=True,
                accepts_packed_records=True,
                warnings=True,
                resolve_positions=start == "latest",
                positions=to_positions(dict(positions or {})),
                isolation="ISOLATION_LEVEL_UNCOMMITTED" if uncommitted else "ISOLATION_LEVEL_COMMITTED",
                credit_bytes=INITIAL_BYTES if buffer_bytes is None else buffer_bytes,
                release_timeout_ms=int(release_timeout * 1000) if group and release_timeout else 0,
                max_poll_interval_ms=round(interval * 1000) if group else 0,
            ),
            grows=buffer_bytes is None,
            callbacks=Callbacks(on_assign or ignore, on_revoke or ignore, on_lost or ignore),
            idle_timeout=idle_timeout,
            extends_interval=max_poll_interval is None,
        )
        self._subscriptions.add(subscription)
        return subscription

    def queue(self, name: str, *topics: str | Iterable[str]) -> Worker:
        """Returns a worker of a queue. Without topics it reads those that the queue has. A missing queue is created."""
        self._connection.check_process()
        worker = Worker(self._connection, log.WorkRequest.Start(queue=name, topics=_names(topics), warnings=True))
        self._workers.add(worker)
        return worker

    def transact(self, transactional_id: str, messages: Iterable[Message], *, group: str | None = None) -> list[Published]:
        """Writes all of the messages or none. Calls with the same id run one after the other.

        Passing failures are retried. After the error OUTCOME_UNKNOWN the messages may be written; after any other they
        are not.

        :param group: a group that only this id uses, in which its transactions are counted. The call is then also
            retried if its outcome is unknown, as when the broker dies, and is still written once.
        """
        return self._transactions.write(transactional_id, messages, group)

    def close(self, timeout: float | None = None) -> None:
        """Stops the workers and subscriptions, waits for the records that they are handling, and then flushes.

        A subscription that the caller itself loops over or polls leaves its group at once, and its current record is
        delivered again. Called from a queue handler, a callback, a transformation or a signal handler that has
        interrupted a loop, this flushes and returns, and the cluster closes when the current records are handled.

        :param timeout: ends the wait after this many seconds, and fails the records that are not acknowledged by then.
        """
        if self._connection.is_inherited:
            return  # The queued records are the parent's.
        deadline = time.monotonic() + (math.inf if timeout is None else timeout)
        self._stop()
        with contextlib.ExitStack() as steps:  # Each step runs even if another one raises, the last one first.
            steps.callback(self._finish_later if self._is_caller() else self._finish, deadline)
            for subscription in self._readers()[0]:
                if subscription._is_owner() and not subscription._is_caller():
                    steps.callback(subscription.close, max(0.0, deadline - time.monotonic()))

    def _finish_later(self, deadline: float) -> None:
        threading.Thread(target=self._finish_unobserved, args=(deadline,), name="lograft-close", daemon=True).start()
        # The application may have left a loop for good, and kept its iterator.
        if any(each._is_caller() for each in self._readers()[0]):
            _process.at_exit.add(functools.partial(self._close_subscriptions, math.inf))
        for subscription in self._readers()[0]:
            subscription._commit_handled(deadline - time.monotonic())
        for publisher in self._publishers():
            publisher.flush(None if deadline == math.inf else deadline - time.monotonic())

    def _stop(self) -> None:
        """The part of closing that does not wait."""
        self._connection.closed.set_result(None)
        self._transactions.close()
        subscriptions, workers = self._readers()
        for subscription in subscriptions:
            subscription.stop()
        for worker in workers:
            worker.stop()

    def _is_caller(self) -> bool:
        """True if waiting for the handlers would mean waiting for the code that asks."""
        subscriptions, workers = self._readers()
        return (
            any(each._is_caller() for each in subscriptions)
            or any(each._is_caller() for each in workers)
            or any(each.is_caller() for each in self._publishers())
        )

    def _finish(self, deadline: float) -> None:
        try:
            self._await_handlers(deadline)
            self._close_subscriptions(deadline)
        finally:
            with contextlib.ExitStack() as steps:  # Each is closed even if another one raises.
                for publisher in self._publishers():
                    publisher.closed(deadline - time.monotonic())
                    steps.callback(publisher.close)

    def _finish_unobserved(self, deadline: float) -> None:
        """Leaves the failures of records to the log and to the application's next flush or close."""
        self._await_handlers(deadline)
        for publisher in self._publishers():
            publisher.closed(deadline - time.monotonic())

    def _await_handlers(self, deadline: float) -> None:
        """Polls, because a signal handler cannot safely wait on a lock."""
        subscriptions, workers = self._readers()
        readers: list[Subscription | Worker] = [*subscriptions, *workers]
        while keeps_waiting(any(each._is_busy() for each in readers), deadline):
            time.sleep(CLOSE_TICK)

    def _close_subscriptions(self, deadline: float) -> None:
        """Those that another thread reads are only stopped."""
        with contextlib.ExitStack() as steps:
            for subscription in self._readers()[0]:
                steps.callback(subscription.close, max(0.0, deadline - time.monotonic()))

    def _readers(self) -> tuple[list[Subscription], list[Worker]]:
        return self._subscriptions.alive(), self._workers.alive()

    def _publishers(self) -> list[Publisher]:
        return [self._publisher, *self._named_publishers.alive()]


def keeps_waiting(is_busy: bool, deadline: float) -> bool:
    if is_busy and time.monotonic() >= deadline:
        LOG.warning("the cluster closes while handlers still run; their records will be delivered again")
        return False
    return is_busy


def _names(topics: Iterable[str | Iterable[str]]) -> list[str]:
    return [name for each in topics for name in ([each] if isinstance(each, str) else each)]
