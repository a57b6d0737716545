"""These tests need OpenTelemetry's SDK, so only `client/python/test traced` runs them."""

import asyncio
import subprocess
import sys
import unittest
from unittest import mock

from fake_broker import FakeBroker
from fakes import ScriptedConnection
from opentelemetry import baggage, propagate, trace
from opentelemetry.propagators.textmap import default_getter
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from opentelemetry.trace import SpanKind, StatusCode
from test_publisher import answers, refusal

from lograft import Cluster, LograftError, Message, Record, Retry, aio
from lograft.v1 import log_service_pb2 as log

SENDER = 0xB7AD6B7169203331
PARENT = f"00-0af7651916cd43dd8448eb211c80319c-{SENDER:x}-01"
ENCODED_PARENT = PARENT.encode()

EXPORTER = InMemorySpanExporter()
PROCESSOR = SimpleSpanProcessor(EXPORTER)
PROVIDER = TracerProvider()
PROVIDER.add_span_processor(PROCESSOR)
trace.set_tracer_provider(PROVIDER)


def request_span():
    return trace.get_tracer("shop").start_as_current_span("request")


def named(name):
    return [span for span in EXPORTER.get_finished_spans() if span.name == name]


def parents(spans):
    return [span.parent and span.parent.span_id for span in spans]


def ids(spans):
    return [span.get_span_context().span_id for span in spans]


def header_of(span):
    return f"traceparent=00-{span.context.trace_id:032x}-{span.context.span_id:016x}-{span.context.trace_flags:02x}"


def headers_of(*requests):
    return [f"{header.key}={header.value.decode()}" for request in requests for header in request.record.headers]


def stored(offset, parent=ENCODED_PARENT):
    headers = [log.Header(key="traceparent", value=parent), log.Header(key="baggage", value=b"shop=north")]
    return log.LogRecord(topic="orders", offset=offset, headers=headers)


def sends(*records):
    def script(requests):
        next(requests)
        yield log.SubscribeResponse(records=records, started=True)
        for _ in requests:
            pass

    return script


class TracingTest(unittest.TestCase):
    def setUp(self):
        EXPORTER.clear()

    def cluster(self, script):
        self.connection = ScriptedConnection(script)
        self.link = self.connection.links[0]
        cluster = Cluster(self.connection, 600.0)
        self.addCleanup(cluster.close)
        return cluster

    def test_a_send_replaces_an_earlier_context_in_a_copy_of_the_headers_and_links_to_it(self):
        cluster, headers = self.cluster(answers()), {"shop": "north", "TraceParent": PARENT, "tracestate": "old=1"}

        with request_span() as request:
            cluster.publish("orders", "x", headers=headers)
        cluster.flush()

        [send] = named("send orders")
        self.assertEqual((send.kind, parents([send])), (SpanKind.PRODUCER, ids([request])))
        self.assertEqual([link.context.span_id for link in send.links], [SENDER])
        self.assertEqual(headers_of(*self.link.requests[0].records), ["shop=north", header_of(send)])
        self.assertEqual(headers["TraceParent"], PARENT)

    def test_outside_of_a_span_a_named_producers_record_continues_its_own_trace(self):
        with self.cluster(answers()).named_producer("relay") as producer:
            producer.publish("orders", "x", sequence=7, headers=[("traceparent", PARENT.encode())])

        self.assertEqual(parents(named("send orders")), [SENDER])
        self.assertEqual(self.link.requests[0].first_sequence, 7)

    def test_a_propagator_may_ask_for_a_header_with_capital_letters(self):
        def extract(carrier, base, getter=default_getter):
            asked.append(getter.get(carrier, "X-Amzn-Trace-Id"))
            return base

        asked = []
        with mock.patch("opentelemetry.propagate.extract", extract):
            self.cluster(answers()).publish("orders", "x", headers={"X-AMZN-Trace-Id": "Root=1"}).result()

        self.assertEqual(asked, [["Root=1"]])

    def test_a_span_does_not_hide_a_failed_send_from_the_subscription(self):
        with self.assertRaisesRegex(LograftError, "RECORD_TOO_LARGE"), (broker := FakeBroker()).connect() as cluster:
            cluster.subscribe("orders", group="billing", until_end=True).process(lambda _: cluster.publish("results", "refused"))

        self.assertEqual(broker.committed, 0)
        self.assertEqual(parents(named("send results"))[0], ids(named("process orders"))[0])

    def test_a_record_that_is_refused_at_once_or_by_the_broker_fails_its_span(self):
        cluster = self.cluster(answers({1: refusal("INVALID_REQUEST", "planted")}))

        self.assertRaisesRegex(TypeError, "not int", cluster.publish, "orders", "x", headers={"count": 1})
        cluster.publish("orders", "x")
        self.assertRaisesRegex(LograftError, "planted", cluster.flush)

        self.assertEqual([span.status.status_code for span in named("send orders")], [StatusCode.ERROR] * 2)

    def test_an_async_transaction_has_a_span_for_each_message_under_its_task(self):
        cluster = self.cluster(None)
        self.link.probe = mock.Mock()
        self.link.call = mock.Mock(return_value=log.TransactResponse(records=[{"offset": 0}, {"offset": 1}]))

        async def transact():
            with request_span() as request:
                await aio.Cluster(cluster).transact("id", (Message("orders", each) for each in "ab"))
            return request

        request = asyncio.run(transact())

        self.assertEqual(parents(named("send orders")), ids([request, request]))
        self.assertEqual(headers_of(*self.link.call.call_args.args[1].records), list(map(header_of, named("send orders"))))

    def attempts(self, process):
        """Lets `process` run a handler that retries its record once."""
        EXPORTER.clear()
        seen = []

        def delivers(requests):
            next(requests)
            for attempt in 1, 2:
                yield log.WorkResponse(deliveries=[log.WorkDelivery(id=attempt, attempt=attempt, record=stored(0))])
                next(each for each in requests if each.settle)
            worker.stop()
            for _ in requests:
                pass

        def bill(delivery):
            seen.append((*ids([trace.get_current_span()]), baggage.get_baggage("shop")))
            if delivery.attempt == 1:
                raise Retry("busy")

        worker = self.cluster(delivers).queue("billing")
        process(worker, bill)

        spans = named("process orders")
        self.assertEqual(parents(spans), [SENDER, SENDER])
        self.assertEqual([span.status.status_code for span in spans], [StatusCode.ERROR, StatusCode.UNSET])
        self.assertEqual(seen, [(each, "north") for each in ids(spans)])

    def test_each_attempt_of_a_handler_is_a_child_of_the_send_on_a_thread_and_on_a_loop(self):
        def as_coroutine(function):
            async def handler(delivery):
                await asyncio.sleep(0)
                function(delivery)

            return handler

        self.attempts(lambda worker, bill: worker.process(bill))
        self.attempts(lambda worker, bill: worker.process(as_coroutine(bill)))
        self.attempts(lambda worker, bill: asyncio.run(aio.Worker(worker).process(as_coroutine(bill))))

    def test_in_a_loop_a_record_without_a_readable_context_begins_a_trace_that_links_to_the_loops_span(self):
        script = sends(stored(0), stored(1, None), stored(2, b"\0\xff"), stored(3, PARENT[1:].encode()))
        orders = self.cluster(script).subscribe("orders")

        with request_span() as loop, self.assertNoLogs("lograft", "DEBUG"):
            for record in orders:
                with orders.trace(record):
                    if record.offset == 3:
                        orders.stop()

        self.assertEqual(parents(named("process orders")), [SENDER, None, None, None])
        self.assertEqual([span.links[0].context.span_id for span in named("process orders")], ids([loop] * 4))

    def test_the_results_of_transform_are_children_of_their_record_and_end_with_their_transaction(self):
        orders = self.cluster(sends(stored(0), stored(1))).subscribe("orders", group="billing")
        written = []

        def transact(method, request, response, timeout):
            self.assertEqual(len(named("send invoices")), len(written))
            written.extend(request.records)
            if len(written) == 2:
                raise LograftError("INVALID_REQUEST", "planted")
            return response()

        def invoice(_):
            yield Message("invoices", "x")

        self.link.call = transact
        self.assertRaisesRegex(LograftError, "planted", orders.transform, "billing-1", invoice)

        invoices = named("send invoices")
        self.assertEqual(parents(invoices), ids(named("process orders")))
        self.assertEqual([span.status.status_code for span in invoices], [StatusCode.UNSET, StatusCode.ERROR])
        self.assertEqual(headers_of(*written), [each for span in invoices for each in (header_of(span), "baggage=shop=north")])

    def test_a_failure_of_opentelemetry_is_logged_and_fails_no_record(self):
        cluster = self.cluster(answers())
        record = Record("orders", 0, 0, None, None, (("traceparent", PARENT.encode()),), 0)

        for owner, name in (PROCESSOR, "on_start"), (PROCESSOR, "on_end"), (propagate, "inject"), (propagate, "extract"):
            with mock.patch.object(owner, name, side_effect=OSError("planted")), self.assertLogs("lograft", "DEBUG") as logged:
                with cluster.subscribe("orders").trace(record):
                    published = cluster.publish("orders", "x")
                cluster.flush()
            self.assertEqual(published.result().topic, "orders")
            self.assertIn("planted", logged.output[0])

    def test_a_client_can_do_without_traces(self):
        cluster = self.cluster(answers())
        self.connection.tracing = False

        with request_span():
            cluster.publish("orders", "x").result()

        self.assertEqual((headers_of(*self.link.requests[0].records), named("send orders")), ([], []))

    def test_the_api_is_not_imported_and_is_not_used_without_a_provider(self):
        program = """if True:
            import sys, types, lograft._tracing
            connection = types.SimpleNamespace(tracing=True)
            print(lograft._tracing.is_traced(connection), "opentelemetry" in sys.modules)
            import opentelemetry.trace
            print(lograft._tracing.is_traced(connection))
        """

        printed = subprocess.run([sys.executable, "-B", "-c", program], check=True, capture_output=True, text=True).stdout

        self.assertEqual(printed.split(), ["False"] * 3)
