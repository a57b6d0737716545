"""Reaches one broker after another. It knows no particular call, so that each kind of stream can use it."""

import importlib.metadata
import logging
import os
import random
import threading
from collections.abc import Callable, Iterator, Sequence
from typing import TypeVar

import grpc
from google.protobuf.message import Message

from . import _process
from ._errors import LograftError, of_call
from ._security import Security, authorization
from ._timeouts import DEFAULT_TIMEOUTS, heartbeat_interval
from .v1 import log_service_pb2 as log

LOG = logging.getLogger("lograft")
Response = TypeVar("Response", bound=Message)

PROBE_TIMEOUT = 10.0
# A broker closes a connection that pings more than once a second.
_PING_MS_MIN = 1_500


def _user_agent() -> str:
    try:
        return f"lograft-python/{importlib.metadata.version('lograft')}"
    except importlib.metadata.PackageNotFoundError:  # The sources were copied, not installed.
        return "lograft-python"


_OPTIONS = [
    ("grpc.primary_user_agent", _user_agent()),
    ("grpc.keepalive_timeout_ms", 10_000),
    ("grpc.http2.ping_timeout_ms", 10_000),
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.max_receive_message_length", 128 << 20),
    # A shared subchannel would keep the backoff of an earlier link.
    ("grpc.use_local_subchannel_pool", 1),
]


class Link:
    """A connection to one broker. Its methods raise LograftError. Closing it cancels its calls."""

    def __init__(self, address: str, security: Security | None, client_id: str, use_proxy: bool, session_timeout: float) -> None:
        self.address = address
        self.session_timeout = session_timeout
        # Pings notice a broker whose machine is gone, and count as heartbeats.
        ping_ms = max(_PING_MS_MIN, int(heartbeat_interval(session_timeout) * 1000))
        options = [*_OPTIONS, ("grpc.keepalive_time_ms", ping_ms), ("grpc.enable_http_proxy", int(use_proxy))]
        self._metadata = [("lograft-client-id", client_id)]
        if security is None:
            self._channel = grpc.insecure_channel(address, options)
        else:
            tls = grpc.ssl_channel_credentials(security.ca, security.key, security.certificate)
            self._channel = grpc.secure_channel(address, tls, options)
            self._metadata += authorization(security)
        _process.open_links[self] = os.getpid()

    def require_cluster(self, cluster_id: str) -> None:
        """Makes the brokers of any other cluster refuse the later calls."""
        self._metadata.append(("lograft-target-cluster", cluster_id))

    def promise_heartbeats(self) -> None:
        """Lets the broker end the later streams if this process sends nothing for the session timeout."""
        self._metadata.append(("lograft-heartbeats", str(round(self.session_timeout * 1000))))

    def probe(self, timeout: float = PROBE_TIMEOUT) -> None:
        """Opens an empty Publish stream, which checks TLS and credentials, and needs no ACL."""
        list(self.stream("LogService/Publish", iter(()), log.PublishResponse, timeout))

    def call(
        self, method: str, request: Message, response: type[Response], timeout: float, *, relay_to: int | None = None
    ) -> Response:
        """Makes a call such as "LogService/Transact". The broker passes it on if `relay_to` is a broker's id."""
        relay = "" if relay_to is None else f"relay.{relay_to}."
        unary = self._channel.unary_unary(f"/{relay}lograft.v1.{method}", _serialize, response.FromString)
        try:
            answer: Response = unary(request, timeout=timeout, metadata=self._metadata)
        except grpc.RpcError as error:
            raise of_call(error, self.address) from None
        return answer

    def stream(
        self, method: str, requests: Iterator[Message], response: type[Response], timeout: float | None = None
    ) -> Iterator[Response]:
        """Opens a stream. A thread of gRPC takes the requests, so they must end when the stream is given up."""
        duplex = self._channel.stream_stream(f"/lograft.v1.{method}", _serialize, response.FromString)
        responses = duplex(requests, timeout=timeout, metadata=self._metadata)

        def translated() -> Iterator[Response]:
            try:
                yield from responses
            except grpc.RpcError as error:
                raise of_call(error, self.address) from None

        return translated()

    def close(self) -> None:
        self._channel.close()
        _process.open_links.pop(self, None)


class Connection:
    """The brokers of a cluster, and which of them to try next. Safe for use by several threads."""

    def __init__(
        self,
        listed: Sequence[str],
        security: Callable[[], Security | None],
        client_id: str,
        *,
        use_proxy: bool = False,
        session_timeout: float = DEFAULT_TIMEOUTS["session_timeout"],
        tracing: bool = True,
    ) -> None:
        self.listed = listed
        self.tracing = tracing
        self.closed = threading.Event()
        self.is_outdated = True
        """True until brokers are learned, and again once one has failed."""
        self.cluster_id = ""
        """The cluster whose brokers were learned."""
        self._addresses = list(listed)
        """The first is the one in use."""
        self._use_proxy = use_proxy
        self._session_timeout = session_timeout
        self._security = security
        self._client_id = client_id
        self._lock = threading.Lock()
        self._pid = os.getpid()

    @property
    def address(self) -> str:
        return self._addresses[0]

    @property
    def is_inherited(self) -> bool:
        """True in a child of the process that connected. It has none of the threads of this package and of gRPC."""
        return os.getpid() != self._pid

    def check_process(self) -> None:
        if self.is_inherited:
            raise RuntimeError(
                f"the cluster was connected in process {self._pid}, and does not work after a fork;"
                " call lograft.connect() in the child, and close the parent's cluster before the fork"
            )

    def open(self, address: str | None = None) -> Link:
        """A new link, with the credentials as they are now. The caller closes it."""
        self.check_process()
        link = Link(address or self.address, self._security(), self._client_id, self._use_proxy, self._session_timeout)
        if self.cluster_id and link.address not in self.listed:
            # Another cluster may have taken the address since it was learned.
            link.require_cluster(self.cluster_id)
        return link

    def prefer(self, learned: Sequence[str]) -> None:
        """Later links go to these brokers, and to the listed ones if all of them fail."""
        with self._lock:
            self._addresses = list(dict.fromkeys([*learned, *self.listed]))
            self.is_outdated = False

    def avoid(self, link: Link) -> None:
        """Moves on to the next broker, unless another stream has done so already."""
        with self._lock:
            self.is_outdated = True
            if self.address == link.address:
                self._addresses = [*self._addresses[1:], link.address]


class Retries:
    """Decides whether a stream is opened again, and after which pause."""

    def __init__(self) -> None:
        self._failures = 0
        self._has_worked = False

    def succeeded(self) -> None:
        self._failures = 0
        self._has_worked = True

    def allows(self, error: LograftError) -> bool:
        # A broker ends a stream whose token has expired. The next stream reads the renewed one.
        return error.retriable or (error.code == "UNAUTHENTICATED" and self._has_worked)

    def pause(self, what: str, error: LograftError) -> float:
        """Counts a failure, and returns the seconds to wait."""
        # The first failure and every 30th are worth a warning.
        LOG.log(logging.DEBUG if self._failures % 30 else logging.WARNING, "%s is retried: %s", what, error)
        self._failures += 1
        self._has_worked = False
        return min(1.0, 0.025 * 2.0 ** min(self._failures, 6)) * random.uniform(0.5, 1.0)


def _serialize(message: Message) -> bytes:
    return bytes(message.SerializeToString())
