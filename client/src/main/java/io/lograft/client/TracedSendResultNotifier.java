package io.lograft.client;

import io.lograft.client.core.produce.ProducerBatchAck;
import io.lograft.client.transport.ClientTracer;
import io.lograft.client.transport.ProducerRecordCounters;
import io.lograft.model.Failure;

/** Ends the span of a send before it passes the result on, so that a finished future or flush implies an ended span. */
record TracedSendResultNotifier(SendResultNotifier outcome, ClientTracer.SendSpan span) implements SendResultNotifier {
    @Override
    public long sequence() {
        return outcome.sequence();
    }

    @Override
    public long sequenceRangeId() {
        return outcome.sequenceRangeId();
    }

    @Override
    public boolean hasExplicitTimestamp() {
        return outcome.hasExplicitTimestamp();
    }

    @Override
    public void countedBy(ProducerRecordCounters counts) {
        outcome.countedBy(counts);
    }

    @Override
    public void sentAt(long timestampMs) {
        outcome.sentAt(timestampMs);
    }

    @Override
    public void acknowledged(ProducerBatchAck ack, int index) {
        span.written(ack.partition().partition(), ack.baseOffset() < 0 ? -1 : ack.baseOffset() + index);
        span.runAsSender(() -> outcome.acknowledged(ack, index));
    }

    @Override
    public void failed(Failure failure) {
        span.failed(failure.code().name(), failure.message());
        span.runAsSender(() -> outcome.failed(failure));
    }
}
