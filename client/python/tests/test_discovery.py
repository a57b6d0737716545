import unittest
from unittest import mock

from lograft._connection import Connection
from lograft._discovery import learn_brokers
from lograft.v1 import metadata_pb2

BROKERS = [
    {"endpoint": {"host": "in", "port": port}, "external_endpoint": {"host": "out", "port": port}, "fenced": port == 4}
    for port in (1, 2, 3, 4)
]


def used(listed, cluster_at, brokers=BROKERS):
    """The addresses that a client tries, in their order."""

    def describe(connection, address, timeout):
        return cluster_at(address) and metadata_pb2.DescribeClusterResponse(cluster_id=cluster_at(address), brokers=brokers)

    connection, addresses = Connection([listed], lambda: None, "test"), []
    with mock.patch("lograft._discovery._describe", describe):
        learn_brokers(connection)
    while connection.address not in addresses:
        addresses.append(connection.address)
        connection.avoid(mock.Mock(address=connection.address))
    return addresses


class DiscoveryTest(unittest.TestCase):
    def test_clients_spread_over_the_live_brokers(self):
        self.assertEqual({used("service:1", lambda _: "ours")[0] for _ in range(100)}, {"in:1", "in:2", "in:3"})

    def test_a_single_broker_is_used_at_the_given_address(self):
        self.assertEqual(used("mapped:1", lambda _: "ours", BROKERS[:1]), ["mapped:1"])

    def test_a_client_from_outside_stays_with_the_external_addresses(self):
        self.assertCountEqual(used("out:1", lambda _: "ours"), ["out:1", "out:2", "out:3"])

    def test_an_address_that_leads_nowhere_or_to_another_cluster_is_left_out(self):
        self.assertEqual(used("tunnel:1", {"tunnel:1": "ours", "in:1": "other", "in:2": "ours"}.get), ["in:2", "tunnel:1"])

    def test_loopback_is_external_in_any_spelling(self):
        published = [{**each, "external_endpoint": {"host": "localhost", "port": each["endpoint"]["port"]}} for each in BROKERS]
        self.assertIn("localhost:2", used("127.0.0.1:1", lambda _: "ours", published))

    def test_a_learned_address_is_used_for_its_cluster_alone(self):
        connection = Connection(["tunnel:1"], lambda: None, "test")
        cluster = metadata_pb2.DescribeClusterResponse(cluster_id="ours", brokers=BROKERS)
        with mock.patch("lograft._discovery._describe", return_value=cluster), mock.patch("lograft._connection.Link"):
            learn_brokers(connection)
            connection.open().require_cluster.assert_called_once_with("ours")
