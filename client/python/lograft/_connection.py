"""Reaches one broker after another. It knows no particular call, so that each kind of stream can use it."""

import contextlib
import importlib.metadata
import logging
import os
import random
from collections.abc import Callable, Iterator, Sequence
from typing import Protocol, TypeVar

import grpc
from google.protobuf.message import Message

from . import _process
from ._errors import LograftError, of_call
from ._promise import Promise
from ._renewal import Renewal
from ._security import Security, authorization, with_current_token
from ._shield import shielded
from ._timeouts import DEFAULT_TIMEOUTS, heartbeat_interval
from .v1 import log_service_pb2 as log

LOG = logging.getLogger("lograft")
Response = TypeVar("Response", bound=Message)

PROBE_TIMEOUT = 10.0
# A renewal that hangs must leave time for another.
_RENEWAL_TIMEOUT = 3.0
# The pauses between them add up to some seconds, in which the file of a changed password can be written.
_SIGN_INS_MAX = 8
# A HealthCheckResponse of gRPC with the status SERVING.
_SERVING = b"\x08\x01"
# A broker closes a connection that pings more than once a second.
_PING_MS_MIN = 1_500


class Request(Protocol):
    def SerializeToString(self) -> bytes: ...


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
    """A connection to one broker. Its methods raise LograftError. Closing it cancels its calls.

    An interrupt inside gRPC could make closing hang. So calls are shielded, and an interrupt closes the link.
    """

    def __init__(self, connection: "Connection", address: str, security: Security | None) -> None:
        self.address = address
        self.security = self.accepted = security
        self.session_timeout = connection.session_timeout
        self._connection = connection
        self._successor: Link | None = None
        """Makes the calls once the stream's credentials are renewed, because this link still has the first ones."""
        self._is_closed = False
        # Pings notice a broker whose machine is gone, and count as heartbeats.
        ping_ms = max(_PING_MS_MIN, int(heartbeat_interval(self.session_timeout) * 1000))
        options = [*_OPTIONS, ("grpc.keepalive_time_ms", ping_ms), ("grpc.enable_http_proxy", int(connection.use_proxy))]
        self._metadata = [("lograft-client-id", connection.client_id)]
        if security is None:
            self._channel = grpc.insecure_channel(address, options)
        else:
            self._metadata += authorization(security)
            tls = grpc.ssl_channel_credentials(security.ca, security.key, security.certificate)
            self._channel = grpc.secure_channel(address, tls, options)
        _process.open_links[self] = os.getpid()

    def require_cluster(self, cluster_id: str) -> None:
        """Makes the brokers of any other cluster refuse the later calls."""
        self._metadata.append(("lograft-target-cluster", cluster_id))

    def promise_heartbeats(self) -> None:
        """Lets the broker end the later streams if this process sends nothing for the session timeout."""
        self._metadata.append(("lograft-heartbeats", str(round(self.session_timeout * 1000))))

    def probe(self, timeout: float = PROBE_TIMEOUT) -> None:
        """Opens an empty Publish stream, which checks TLS and credentials, and needs no ACL."""
        shielded(lambda: list(self.stream("LogService/Publish", iter(()), log.PublishResponse, timeout)), self.close)

    def is_serving(self, timeout: float) -> bool:
        """A cheap check of a link that was probed before."""
        check = self._channel.unary_unary("/grpc.health.v1.Health/Check")
        try:
            return bool(shielded(lambda: check(b"", timeout=timeout), self.close) == _SERVING)
        except grpc.RpcError:
            return False

    def call(
        self, method: str, request: Message, response: type[Response], timeout: float, *, relay_to: int | None = None
    ) -> Response:
        """Makes a call such as "LogService/Transact". The broker passes it on if `relay_to` is a broker's id."""
        if self.accepted != self.security:
            return shielded(self._current_successor).call(method, request, response, timeout, relay_to=relay_to)
        relay = "" if relay_to is None else f"relay.{relay_to}."
        unary = self._channel.unary_unary(f"/{relay}lograft.v1.{method}", _serialize, response.FromString)
        try:
            answer: Response = shielded(lambda: unary(request, timeout=timeout, metadata=self._metadata), self.close)
        except grpc.RpcError as error:
            raise of_call(error, self.address) from None
        return answer

    def stream(
        self, method: str, requests: Iterator[Request], response: type[Response], timeout: float | None = None
    ) -> Iterator[Response]:
        """Opens a stream. A thread of gRPC takes the requests, so they must end when the stream is given up.

        A stream without a timeout gets renewed credentials.
        """
        duplex = self._channel.stream_stream(f"/lograft.v1.{method}", _serialize, response.FromString)
        responses = duplex(requests, timeout=timeout, metadata=self._metadata)

        def translated() -> Iterator[Response]:
            ticket = dict(responses.initial_metadata() or ()).get("lograft-renewal-ticket") if timeout is None else None
            if ticket:
                self._connection.renewal.add(ticket, self)
            try:
                yield from responses
            except grpc.RpcError as error:
                raise of_call(error, self.address) from None
            finally:
                if ticket:
                    self._connection.renewal.remove(ticket)

        return translated()

    def close(self) -> None:
        shielded(self._close)

    def _close(self) -> None:
        self._is_closed = True
        self._channel.close()
        _process.open_links.pop(self, None)
        if self._successor:
            self._successor.close()

    def _current_successor(self) -> "Link":
        """A link with a stream makes one call at a time, so none is open here."""
        former, accepted = self._successor, self.accepted
        if former and former.security == accepted:
            return former
        if former:
            former.close()
        self._successor = self._connection.open_with(self.address, accepted)
        if self._is_closed:
            self._successor.close()
        return self._successor


class Connection:
    """The brokers of a cluster, and which of them to try next. Safe for use by several threads, and takes no lock."""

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
        self.closed: Promise[None] = Promise()
        self.is_outdated = True
        """True until brokers are learned, and again once one has failed."""
        self.cluster_id = ""
        """The cluster whose brokers were learned."""
        self._addresses = list(listed)
        """The first is the one in use."""
        self.use_proxy = use_proxy
        self.session_timeout = session_timeout
        self._security: Callable[[], Security | None] = lambda: with_current_token(security())
        self.client_id = client_id
        self.renewal = Renewal(self._security, self._renew)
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
        return self.open_with(address or self.address, self._security())

    def is_current(self, link: Link) -> bool:
        """True if a new link would go to the same broker, with the same credentials."""
        self.check_process()
        return link.address == self.address and link.security == self._security()

    def _renew(self, address: str, security: Security | None, tickets: list[str]) -> None:
        with contextlib.closing(self.open_with(address, security)) as link:
            request = log.RenewCredentialsRequest(tickets=tickets)
            link.call("LogService/RenewCredentials", request, log.RenewCredentialsResponse, _RENEWAL_TIMEOUT)

    def open_with(self, address: str, security: Security | None) -> Link:
        link = Link(self, address, security)
        if self.cluster_id and link.address not in self.listed:
            # Another cluster may have taken the address since it was learned.
            link.require_cluster(self.cluster_id)
        return link

    def prefer(self, learned: Sequence[str]) -> None:
        """Later links go to these brokers, and to the listed ones if all of them fail."""
        self._addresses = list(dict.fromkeys([*learned, *self.listed]))
        self.is_outdated = False

    def avoid(self, link: Link) -> None:
        """Moves on to the next broker, unless another stream has done so already."""
        first, *others = self._addresses
        if first == link.address:
            self._addresses = [*others, first]
        self.is_outdated = True


class Retries:
    """Decides whether a call or a stream is repeated, and after which pause."""

    def __init__(self) -> None:
        self._failures = 0
        self._sign_ins_left = _SIGN_INS_MAX

    def succeeded(self) -> None:
        self._failures = 0
        self._sign_ins_left = _SIGN_INS_MAX

    def allows(self, error: LograftError) -> bool:
        # connect() has signed in, so the token has expired since or the password has changed. Each attempt rereads the files.
        return error.retriable or (error.code == "UNAUTHENTICATED" and self._sign_ins_left > 0)

    def pause(self, what: str, error: LograftError) -> float:
        """Counts a failure, and returns the seconds to wait."""
        # The first failure and every 30th are worth a warning.
        LOG.log(logging.DEBUG if self._failures % 30 else logging.WARNING, "%s is retried: %s", what, error)
        self._failures += 1
        if error.code == "UNAUTHENTICATED":
            self._sign_ins_left -= 1
        return min(1.0, 0.025 * 2.0 ** min(self._failures, 6)) * random.uniform(0.5, 1.0)


def _serialize(message: Request) -> bytes:
    return message.SerializeToString()
