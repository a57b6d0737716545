"""A broker with one partition to read, one group and one queue, in place of a connection."""

import threading

from fakes import ScriptedConnection, ScriptedLink

from lograft import Cluster
from lograft.v1 import log_service_pb2 as log

PARTITION = {"topic": "orders", "partition": 0}
REFUSAL = {"code": "ERROR_CODE_RECORD_TOO_LARGE", "message": "planted"}


class FakeBroker(ScriptedConnection):
    """The partition has the offsets below `end`. A published record whose value is "refused" fails."""

    def __init__(self, end=6):
        super().__init__()
        self.end = end
        self.committed = 0
        self.written = []
        self.settled = {}
        self.transactions = []
        self.may_write = threading.Event()
        self.may_write.set()
        self._last_sequences = {}

    def connect(self):
        """A new client of the same broker."""
        super().__init__()
        return Cluster(self, 600.0)

    def open(self):
        return _Link(self)

    def is_current(self, link):
        return not link.is_closed

    def publish(self, requests):
        name = ""
        for request in requests:
            name = name or request.producer_name
            self.may_write.wait()
            response = log.PublishBatchResponse(correlation_id=request.correlation_id)
            for index, each in enumerate(request.records):
                result = response.results.add(correlation_id=index, offset=len(self.written))
                if each.record.value == b"refused":
                    result.MergeFrom(log.PublishResponse(failure=REFUSAL))
                    response.failed_count += 1
                elif request.first_sequence + index > self._last_sequences.get(name, 0):
                    self._last_sequences[name] = request.first_sequence + index
                    self.written.append(each.record.value.decode())
                else:
                    result.duplicate = True
            yield response

    def subscribe(self, requests):
        if (first := next(requests, None)) is None:
            return
        yield log.SubscribeResponse(started=True)
        position = self.committed if first.start.group else next((at.offset for at in first.start.positions), 0)
        yield log.SubscribeResponse(assigned=[{**PARTITION, "offset": position}])
        yield from self._records(position, first.start.until_end)
        for request in requests:
            for at in request.commit.positions:
                self.committed = at.offset
                yield log.SubscribeResponse(committed=[{**PARTITION, "offset": at.offset}])
            for at in request.seek.targets:
                position = at.offset
                yield log.SubscribeResponse(sought=[{**PARTITION, "offset": position}])
                yield from self._records(position, first.start.until_end)

    def _records(self, position, until_end):
        for start in range(position, self.end, 3):
            records = [{**PARTITION, "offset": each} for each in range(start, min(start + 3, self.end))]
            yield log.SubscribeResponse(records=records, credit_used=1)
        if until_end:
            yield log.SubscribeResponse(at_end=True)

    def work(self, requests):
        """Delivers each offset once, whatever the credit. Its id is the offset plus 1."""
        next(requests)
        yield log.WorkResponse(deliveries=[{"id": each + 1, "record": {"offset": each}} for each in range(self.end)])
        for request in requests:
            for each in request.settle:
                self.settled[each.id - 1] = log.WorkAction.Name(each.action).removeprefix("WORK_ACTION_")
                yield log.WorkResponse(settled=[{"id": each.id}])

    def transact(self, request):
        self.transactions.append(request)
        self.written += [each.record.value.decode() for each in request.records]
        self.committed = next((at.offset for at in request.commits), self.committed)
        return log.TransactResponse(records=[{} for _ in request.records])


class _Link(ScriptedLink):
    def __init__(self, broker):
        super().__init__(None)
        self._broker = broker
        self.is_closed = False

    def stream(self, method, requests, response):
        scripts = {"PublishBatch": self._broker.publish, "Subscribe": self._broker.subscribe, "Work": self._broker.work}
        self._script = scripts[method.removeprefix("LogService/")]
        return super().stream(method, requests, response)

    def call(self, method, request, response, timeout):
        if method == "LogService/Transact":
            return self._broker.transact(request)
        return super().call(method, request, response, timeout)

    def probe(self, timeout):
        """The broker is always there."""

    def is_serving(self, timeout):
        return True

    def close(self):
        self.is_closed = True
