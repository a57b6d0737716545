package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.ProducerRecord;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Leaves the answers to the test. */
final class FakeWriter implements PublishStreamWriter {
    final CountDownLatch closed = new CountDownLatch(1);
    private final LinkedBlockingQueue<Write> writes = new LinkedBlockingQueue<>();

    record Write(ProducerRecord record, long sequence, ResultCallback answer) {}

    Write next() throws InterruptedException {
        Write next = writes.poll(10, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    @Override
    public void write(ProducerRecord record, long sequence, ResultCallback answer) {
        writes.add(new Write(record, sequence, answer));
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
