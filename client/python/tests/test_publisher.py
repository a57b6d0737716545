import itertools
import unittest

from fakes import ScriptedConnection, death
from lograft._errors import LograftError
from lograft._publisher import Publisher
from lograft._records import Message
from lograft.v1 import common_pb2 as common
from lograft.v1 import log_service_pb2 as log


def writes_all(requests):
    for request in requests:
        yield log.PublishResponse(offset=request.sequence)


def failure(code):
    return log.PublishResponse(failure=common.Failure(code=f"ERROR_CODE_{code}"))


class PublisherTest(unittest.TestCase):
    def publish(self, connection, count, timeout=600.0):
        self.publisher = Publisher(connection, timeout)
        self.addCleanup(self.publisher.close)
        return [self.publisher.publish(Message("orders", "x")) for _ in range(count)]

    def test_unanswered_records_are_resent_with_their_name_and_sequences(self):
        def dies_after_one(requests):
            yield from itertools.islice(writes_all(list(itertools.islice(requests, 3))), 1)
            raise death()

        connection = ScriptedConnection(dies_after_one, writes_all)
        futures = self.publish(connection, 3)
        self.publisher.flush()

        first, second = connection.links
        self.assertEqual([each.result().offset for each in futures], [1, 2, 3])
        self.assertEqual(
            [(each.sequence, each.producer_name) for each in second.requests],
            [(2, first.requests[0].producer_name), (3, "")],
        )
        self.assertTrue(first.requests[0].producer_name)
        self.assertEqual(connection.avoided, [first])

    def test_a_retriable_failure_resends_from_that_record_on(self):
        def lacks_replicas(requests):
            list(itertools.islice(requests, 2))
            yield failure("NOT_ENOUGH_REPLICAS")

        futures = self.publish(ScriptedConnection(lacks_replicas, writes_all), 2)
        self.publisher.flush()

        self.assertEqual([each.result().offset for each in futures], [1, 2])

    def test_a_refused_record_fails_alone_and_flush_reports_it_once(self):
        def refuses(requests):
            for _ in requests:
                yield failure("UNKNOWN_TOPIC")

        (refused,) = self.publish(ScriptedConnection(refuses, writes_all), 1)

        self.assertRaisesRegex(LograftError, "UNKNOWN_TOPIC", self.publisher.flush)
        self.assertEqual(refused.exception().code, "UNKNOWN_TOPIC")
        self.assertEqual(self.publisher.publish(Message("orders", "x")).result().offset, 2)
        self.publisher.flush()

    def test_a_record_that_runs_out_of_time_may_be_written(self):
        def dies(requests):
            next(requests)
            raise death()

        self.publish(ScriptedConnection(dies), 1, timeout=0.0)

        self.assertRaisesRegex(LograftError, "OUTCOME_UNKNOWN", self.publisher.flush)
