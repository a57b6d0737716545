"""Finds a first broker, and learns the others from it."""

import contextlib
import random
import re
import threading
import time

from . import _process
from ._connection import LOG, PROBE_TIMEOUT, Connection
from ._errors import LograftError
from .v1 import common_pb2, metadata_pb2

# A few are enough to fail over, and a fleet must not connect to every broker of a large cluster.
_LEARNED_MAX = 4
_TIMEOUT = 2.0
_CHECK_SECONDS = 10.0
_REFRESH_SECONDS = 300.0


def find_broker(connection: Connection, timeout: float) -> None:
    deadline = time.monotonic() + timeout
    while True:
        failures = []
        for _ in connection.listed:
            with contextlib.closing(connection.open()) as link:
                try:
                    link.probe(min(PROBE_TIMEOUT, max(_TIMEOUT, timeout)))
                    return
                except LograftError as error:
                    if not error.retriable:
                        raise
                    failures.append(error.message)
                    connection.avoid(link)
        if time.monotonic() >= deadline:
            raise LograftError("UNAVAILABLE", "no broker answers at its gRPC port: " + "; ".join(failures))
        time.sleep(0.5)


def follow_brokers(connection: Connection) -> None:
    """Learns brokers now, after each failure and every few minutes, until the connection is closed."""

    def follow() -> None:
        due = time.monotonic() + _REFRESH_SECONDS
        while not connection.closed.wait(_CHECK_SECONDS):
            # An idle process stays out of gRPC, so that it may fork.
            if _process.open_links and (connection.is_outdated or time.monotonic() >= due):
                learn_brokers(connection)
                due = time.monotonic() + _REFRESH_SECONDS

    learn_brokers(connection)
    threading.Thread(target=follow, name="lograft-discover", daemon=True).start()


def learn_brokers(connection: Connection) -> None:
    """Takes random brokers, so that clients spread.

    Each is tried first: behind a tunnel or NAT, an advertised address may lead nowhere, or to another cluster.
    """
    asked = connection.address
    cluster = _describe(connection, asked, PROBE_TIMEOUT)
    if cluster is None:
        return
    connection.cluster_id = cluster.cluster_id
    if len(cluster.brokers) == 1:
        # There is nothing to learn, and the address that a container advertises may take the whole timeout.
        connection.prefer([asked])
        return
    listed = [_comparable(each) for each in connection.listed]
    is_outside = any(_comparable(_address(each.external_endpoint)) in listed for each in cluster.brokers)
    addresses = [
        _address(each.external_endpoint if is_outside and each.HasField("external_endpoint") else each.endpoint)
        for each in cluster.brokers
        if not (each.fenced or each.draining or each.controller_only)
    ]
    chosen = random.sample(addresses, min(len(addresses), _LEARNED_MAX))
    ids = {asked: cluster.cluster_id}

    def ask(address: str) -> None:
        if found := _describe(connection, address, _TIMEOUT):
            ids[address] = found.cluster_id

    threads = [threading.Thread(target=ask, args=(each,), daemon=True) for each in chosen if each != asked]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    connection.prefer([each for each in chosen if ids.get(each) == cluster.cluster_id] or [asked])


def _describe(connection: Connection, address: str, timeout: float) -> metadata_pb2.DescribeClusterResponse | None:
    try:
        with contextlib.closing(connection.open(address)) as link:
            request = metadata_pb2.DescribeClusterRequest()
            return link.call("MetadataService/DescribeCluster", request, metadata_pb2.DescribeClusterResponse, timeout)
    except LograftError as error:
        LOG.info("the broker at %s did not describe its cluster: %s", address, error)
        return None


def _comparable(address: str) -> str:
    """Gives all spellings of this machine one form."""
    return re.sub(r"^(127\.0\.0\.1|\[::1\]):", "localhost:", address.lower())


def _address(endpoint: common_pb2.BrokerEndpoint) -> str:
    host = endpoint.host.strip("[]")
    return f"[{host}]:{endpoint.port}" if ":" in host else f"{host}:{endpoint.port}"
