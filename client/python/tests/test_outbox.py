import random
import threading
import unittest

from fakes import described

from lograft._outbox import Outbox
from lograft._partitioner import murmur2, murmur2_each
from lograft._queued import Queued
from lograft._records import encode
from lograft.v1 import log_service_pb2 as log


class OutboxTest(unittest.TestCase):
    def setUp(self):
        self.outbox, self.count = Outbox(600.0), 0
        self.outbox.on_described(described("orders", 1, 1), 0.0)

    def add(self, partition=None, key=None, at=0.0, topic="orders"):
        self.count += 1
        record = Queued(topic, partition, key, encode(str(self.count), key), threading.current_thread())
        self.outbox.add([record], at)
        return record

    def requests(self):
        return list(iter(self.outbox.window.next_request, None))

    def answer(self, request, indexes, pending=0):
        results = [log.PublishResponse(correlation_id=index) for index in indexes]
        response = log.PublishBatchResponse(correlation_id=request.correlation_id, results=results, pending_count=pending)
        self.outbox.on_response(response, False)

    def stall(self):
        stuck = self.add(0)
        (request,) = self.requests()
        self.answer(request, [], pending=1)
        return stuck, request

    def test_keys_have_the_hashes_of_the_java_sdk(self):
        hashes = {"": 275646681, "a": 584102524, "é": 186971271, "€": 795291646, "four": 299630654, "ÿÿÿÿÿ": 685701269}
        self.assertEqual({key: murmur2(key.encode()) for key in hashes}, hashes)

    def test_keys_that_are_hashed_together_get_the_same_hashes_as_one_by_one(self):
        draw = random.Random(1)
        keys = [draw.randbytes(draw.randrange(40)) for _ in range(400)] + [b"\xff" * length for length in range(45)]

        self.assertEqual(list(murmur2_each(keys)), [murmur2(key) for key in keys])

    def test_a_stalled_partition_holds_back_only_its_own_records(self):
        _, late = self.stall()
        for _ in range(10):
            self.add(0)
            keyless = self.add()
            (request,) = self.requests()
            self.answer(request, [0])
            self.assertEqual((len(request.records), keyless.result(0).partition), (1, 1))

        self.answer(late, [0])
        self.assertEqual([len(each.records) for each in self.requests()], [10])

    def test_stalled_records_leave_room_and_fail_at_their_own_time(self):
        stuck, late = self.stall()
        held = [self.add(0, at=5.0) for _ in range(10_000)]
        self.assertEqual(self.requests(), [])

        self.outbox.on_tick(600.0, None)
        self.assertEqual((stuck.exception(0).code, held[0].done(), min(self.outbox.room()) > 0), ("OUTCOME_UNKNOWN", False, True))
        self.outbox.on_tick(605.0, None)
        self.assertRegex(str(held[-1].exception(0)), "^REQUEST_TIMED_OUT: .* orders-0 .* is not written")
        self.answer(late, [0])
        self.assertEqual((self.requests(), self.outbox.count, self.outbox.window.stalled), ([], 0, {}))

    def test_large_stalled_records_leave_room_up_to_a_limit(self):
        self.stall()
        has_room = []
        for _ in range(2):
            for _ in range(80):
                self.add(0, key=bytes(1 << 20))
            self.outbox.on_tick(1.0, None)
            has_room.append(min(self.outbox.room()) > 0)
        self.assertEqual(has_room, [True, False])

    def test_an_unknown_partition_is_retried_while_the_description_has_it(self):
        def refuse():
            (request,) = self.requests()
            results = [{"failure": {"code": "ERROR_CODE_UNKNOWN_PARTITION"}}]
            self.outbox.on_response(log.PublishBatchResponse(correlation_id=request.correlation_id, results=results), True)
            self.outbox.on_stream_end(was_refused=False)

        record = self.add(key=b"")
        refuse()
        self.assertEqual((self.outbox.count, self.outbox.topics_to_describe(0.0)), (1, ["orders"]))

        self.outbox.on_described(described("orders", 1), 0.0)
        refuse()
        self.assertEqual(record.exception(0).code, "UNKNOWN_PARTITION")

    def test_a_missing_topic_holds_up_no_other_and_fails_after_a_while(self):
        self.add(topic="typo")
        self.add()
        missing = described("typo", failure={"code": "ERROR_CODE_UNKNOWN_TOPIC"})
        self.outbox.on_described(missing, 1.0)
        self.assertEqual((len(self.requests()), self.outbox.topics_to_describe(2.0)), (1, ["typo"]))

        self.outbox.on_described(missing, 2.0)
        self.assertEqual(self.outbox.failures.take_for_flush(self).code, "UNKNOWN_TOPIC")

    def test_records_are_written_once_and_in_order_through_stalls_broken_streams_and_added_partitions(self):
        for seed in range(30):
            with self.subTest(seed=seed):
                self.setUp()
                logs = self.simulate(random.Random(seed))
                self.assertEqual(sorted(number for each in logs for number in each), list(range(1, self.count + 1)))
                self.assertEqual(logs, [sorted(each) for each in logs])
                self.assertEqual(self.outbox.count, 0)

    def simulate(self, draw):
        """As a broker does, it drops a record whose sequence is not above the partition's last."""
        logs, newest, at_broker, last, partitions = {}, {}, [], 0, 2
        for step in range(400):
            is_rough = step < 300
            for _ in range(draw.randrange(4) if is_rough else 0):
                self.add(key=draw.choice([None, draw.randbytes(2)]))
            for request in self.requests():
                self.assertGreater(request.first_sequence, last)
                last = request.first_sequence + len(request.records) - 1
                at_broker.append((request, dict(enumerate(request.records))))
            working = [each for each in range(partitions) if not is_rough or draw.random() < 0.3]
            is_breaking = is_rough and draw.random() < 0.1
            for request, left in at_broker:
                done = {index: left.pop(index) for index in list(left) if left[index].partition in working}
                for index, each in done.items():
                    if request.first_sequence + index > newest.get(each.partition, 0):
                        newest[each.partition] = request.first_sequence + index
                        logs.setdefault(each.partition, []).append(int(each.record.value))
                if not is_breaking and (done or draw.random() < 0.3):
                    self.answer(request, done, len(left))
            at_broker = [each for each in at_broker if each[1]]
            if is_breaking:
                at_broker, last, partitions = [], 0, partitions + draw.randrange(2)
                self.outbox.on_stream_end(was_refused=False)
                self.outbox.on_described(described("orders", *[1] * partitions), 0.0)
        return list(logs.values())
