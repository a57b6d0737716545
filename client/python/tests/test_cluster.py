import os
import unittest
from unittest import mock

from lograft import Cluster, LograftError, Message, _process
from lograft._connection import Connection
from lograft._records import to_wire


class ClusterTest(unittest.TestCase):
    def test_a_child_process_gets_an_error_and_its_close_does_not_wait(self):
        with Cluster(Connection(["localhost:1"], lambda: None, "test"), 1.0) as cluster:
            worker = cluster.queue("billing")
            calls = (
                lambda: cluster.publish("events", "a"),
                cluster.flush,
                lambda: cluster.subscribe("events"),
                lambda: cluster.queue("billing"),
                lambda: cluster.transact("id", []),
                lambda: worker.process(print),
            )
            with mock.patch("os.getpid", return_value=os.getpid() + 1):
                for call in calls:
                    self.assertRaisesRegex(RuntimeError, "after a fork", call)
                cluster.close()
            self.assertTrue(cluster._publisher._thread.is_alive())

    def test_a_child_cannot_connect_if_its_parent_had_a_link(self):
        link = Connection(["localhost:1"], lambda: None, "test").open()
        with mock.patch("os.getpid", return_value=os.getpid() + 1):
            self.assertRaisesRegex(RuntimeError, "spawn", _process.prepare)
            link.close()
            _process.prepare()

    def test_grpc_is_told_of_gevent_and_eventlet_is_refused(self):
        support = mock.Mock()
        with mock.patch.dict("sys.modules", {"gevent.monkey": mock.Mock(), "grpc.experimental.gevent": support}):
            _process.prepare()
            _process.prepare()
        support.init_gevent.assert_called_once()
        with mock.patch.dict("sys.modules", {"eventlet.patcher": mock.Mock()}):
            self.assertRaisesRegex(LograftError, "eventlet", _process.prepare)

    def test_a_timestamp_may_be_a_float(self):
        self.assertEqual(to_wire(Message("t", "a", timestamp_ms=1798594831593.7)).timestamp_ms, 1798594831593)

    def test_a_delivery_time_is_in_milliseconds(self):
        self.assertEqual(to_wire(Message("t", "a", deliver_at_ms=1798594831593.1)).deliver_at_ms, 1798594831594)
        self.assertRaisesRegex(ValueError, "not seconds", to_wire, Message("t", "a", deliver_at_ms=1798594831))
