"""Makes spans with the application's OpenTelemetry. Only this module imports that, and only once the application has.

Samplers, processors and propagators are the application's code. If one raises, the record continues without that step.
"""

import contextlib
import functools
from collections.abc import Iterator, Mapping

from opentelemetry import context, trace

from ._errors import LograftError
from ._records import Data, Headers, Published, Record
from ._tracing import report_failure

_PARTITION = "messaging.destination.partition.id"
_OFFSET = "messaging.lograft.offset"


class Send:
    """The span of one message.

    Its parent is the current span. Without one it is the context that the message already has, so that the relay of an
    outbox continues the trace of each row.
    """

    def __init__(self, topic: str, headers: Headers) -> None:
        self.headers = list(headers.items() if isinstance(headers, Mapping) else headers or ())
        """The message's headers, with the span's context."""
        sender = context.get_current()
        own = _read(sender, self.headers)
        parent = sender if _span_in(sender).is_valid else own
        self._span = _start("send", topic, trace.SpanKind.PRODUCER, parent, own, {})
        with _guarded():
            self.headers = _write(_within(parent, self._span), self.headers)

    def written(self, place: Published | None) -> None:
        with _guarded():
            if place and place.partition >= 0:
                self._span.set_attribute(_PARTITION, str(place.partition))
            if place and place.offset is not None:
                self._span.set_attribute(_OFFSET, place.offset)
            self._span.end()

    def failed(self, error: BaseException) -> None:
        with _guarded():
            _mark_failed(self._span, error)
            self._span.end()


@contextlib.contextmanager
def process_span(record: Record, group: str, attempt: int) -> Iterator[None]:
    """A child of the record's send, which only links to the current span.

    As the parent of records without a context, the current span would collect all that a reader ever handles in one trace.
    """
    attributes: dict[str, str | int] = {_PARTITION: str(record.partition), _OFFSET: record.offset}
    if group:
        attributes["messaging.consumer.group.name"] = group
    if attempt:
        attributes["messaging.lograft.attempt"] = attempt
    parent = _read(context.Context(), list(record.headers))
    span = _start("process", record.topic, trace.SpanKind.CONSUMER, parent, context.get_current(), attributes)
    token = context.attach(_within(parent, span))
    try:
        yield
    except BaseException as error:
        with _guarded():
            _mark_failed(span, error)
            span.record_exception(error)
        raise
    finally:
        context.detach(token)
        with _guarded():
            span.end()


def _start(
    operation: str,
    topic: str,
    kind: trace.SpanKind,
    parent: context.Context,
    related: context.Context,
    more: Mapping[str, str | int],
) -> trace.Span:
    span: trace.Span = trace.INVALID_SPAN
    with _guarded():
        linked = _span_in(related)
        links = [trace.Link(linked)] if linked.is_valid and linked.span_id != _span_in(parent).span_id else []
        attributes: dict[str, str | int] = {
            "messaging.system": "lograft",
            "messaging.operation.name": operation,
            "messaging.operation.type": operation,
            "messaging.destination.name": topic,
            **more,
        }
        span = _tracer_of(trace.get_tracer_provider()).start_span(f"{operation} {topic}", parent, kind, attributes, links)
    return span


@functools.lru_cache(maxsize=1)
def _tracer_of(provider: trace.TracerProvider) -> trace.Tracer:
    return provider.get_tracer("lograft")


def _span_in(where: context.Context) -> trace.SpanContext:
    return trace.get_current_span(where).get_span_context()


def _within(parent: context.Context, span: trace.Span) -> context.Context:
    """If the span could not be started, its parent is passed on, so that the trace has only a gap."""
    return parent if span is trace.INVALID_SPAN else trace.set_span_in_context(span, parent)


def _mark_failed(span: trace.Span, error: BaseException) -> None:
    span.set_attribute("error.type", error.code if isinstance(error, LograftError) else type(error).__qualname__)
    span.set_status(trace.Status(trace.StatusCode.ERROR, str(error)))


def _read(base: context.Context, headers: list[tuple[str, Data]]) -> context.Context:
    """The last header of a name counts, in any case. Propagators ignore values that they cannot parse."""
    found = base
    with _guarded():
        # This import loads the propagators that OTEL_PROPAGATORS names, and raises if one is missing.
        from opentelemetry import propagate

        found = propagate.extract({name.lower(): _text(value) for name, value in headers}, base, _AnyCaseGetter())
    return found


class _AnyCaseGetter:
    """Propagators may ask for a name with capital letters, as that of AWS X-Ray does."""

    def get(self, carrier: Mapping[str, str | None], key: str) -> list[str] | None:
        value = carrier.get(key.lower())
        return None if value is None else [value]

    def keys(self, carrier: Mapping[str, str | None]) -> list[str]:
        return list(carrier)


def _text(value: Data) -> str | None:
    if isinstance(value, (bytes, bytearray, memoryview)):
        return str(value, "utf-8", "replace")
    return value if isinstance(value, str) else None


def _write(written: context.Context, headers: list[tuple[str, Data]]) -> list[tuple[str, Data]]:
    from opentelemetry import propagate

    fields: dict[str, str] = {}
    propagate.inject(fields, written)
    replaced = {name.lower() for name in fields}
    if "traceparent" in replaced:
        replaced.add("tracestate")  # It belongs to the parent that is replaced, and an empty new state writes no header.
    return [*((name, value) for name, value in headers if name.lower() not in replaced), *fields.items()]


@contextlib.contextmanager
def _guarded() -> Iterator[None]:
    try:
        yield
    except Exception as error:
        report_failure(error)
