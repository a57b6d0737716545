"""librdkafka in the workload of transactions. Arguments: the brokers' addresses, and the group.

CommandedClient.java describes the commands and their answers.
"""

import sys

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

CALL_TIMEOUT_S = 20
POLL_S = 0.05
TIMEOUTS = (KafkaError._TIMED_OUT, KafkaError._TIMED_OUT_QUEUE, KafkaError.REQUEST_TIMED_OUT)


def positions(words):
    return [TopicPartition(words[i], int(words[i + 1]), int(words[i + 2])) for i in range(0, len(words), 3)]


class Client:
    """Has a method for each command. Those with a result return a list."""

    def __init__(self, bootstrap, group):
        # The default backoff of ten seconds would keep the client away from a broker that has long returned.
        self.shared = {"bootstrap.servers": bootstrap, "reconnect.backoff.max.ms": 1000}
        self.consumer = Consumer(
            {
                **self.shared,
                "group.id": group,
                "isolation.level": "read_committed",
                "enable.auto.commit": False,
                "auto.offset.reset": "error",
            }
        )
        self.producer = None
        self.assigned = []
        self.delivered = []

    def init(self, transactional_id, timeout_ms):
        self.producer = Producer(
            {
                **self.shared,
                "transactional.id": transactional_id,
                "transaction.timeout.ms": int(timeout_ms),
            }
        )
        self.producer.init_transactions(CALL_TIMEOUT_S)

    def begin(self):
        self.producer.begin_transaction()

    def send(self, topic, partition, key, value):
        self.producer.produce(topic, value, key, int(partition), on_delivery=self.on_delivery)

    def on_delivery(self, error, record):
        # A record that fails must make the commit fail, so its error is not reported here.
        if error is None and record.offset() is not None and record.offset() >= 0:
            self.delivered.append(f"{record.value().decode()} {record.offset()}")

    def flush(self):
        self.producer.flush(CALL_TIMEOUT_S)

    def acknowledged(self):
        delivered, self.delivered = self.delivered, []
        return delivered

    def offsets(self, *words):
        group = self.consumer.consumer_group_metadata()
        self.producer.send_offsets_to_transaction(positions(words), group, CALL_TIMEOUT_S)

    def commit(self):
        self.producer.commit_transaction(CALL_TIMEOUT_S)

    def abort(self):
        self.producer.abort_transaction(CALL_TIMEOUT_S)

    def assign(self, *words):
        self.assigned = positions(words)
        self.consumer.assign(self.assigned)

    def poll(self):
        records = self.consumer.consume(500, POLL_S)
        for record in records:
            if record.error():
                raise KafkaException(record.error())
        return [f"{r.topic()} {r.partition()} {r.offset()} {r.value().decode()}" for r in records]

    def committed(self):
        asked = [TopicPartition(p.topic, p.partition) for p in self.assigned]
        found = self.consumer.committed(asked, CALL_TIMEOUT_S)
        for partition in found:
            if partition.error:
                raise KafkaException(partition.error)
        return [f"{p.topic} {p.partition} {p.offset}" for p in found if p.offset >= 0]


client = Client(*sys.argv[1:])
for line in sys.stdin:
    command, *arguments = line.split()
    try:
        print("ok", *(getattr(client, command)(*arguments) or []), flush=True)
    except KafkaException as failure:
        cause = failure.args[0]
        is_definite = (cause.txn_requires_abort() or cause.fatal()) and cause.code() not in TIMEOUTS
        print("refused" if is_definite else "unknown", cause, flush=True)
