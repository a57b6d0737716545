package io.lograft.client;

import io.lograft.client.core.produce.ClientTransactionCore;
import io.lograft.client.transport.ApplicationThreads;
import io.lograft.client.transport.ClientTracer;
import io.lograft.client.transport.HandlerSendTracker;
import io.lograft.model.Backoff;
import io.lograft.model.FutureErrors;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exactly-once consume-transform-produce loop, called a stage. It reads topics in a group, and turns each record
 * into any number of output records. The output of each poll is committed in one transaction with the offsets of its
 * input. If the function is slow, the stage polls fewer records. A transaction ends after a quarter of its timeout,
 * and any remaining records are polled again.
 *
 * <pre>{@code
 * try (ExactlyOnceStage stage = cluster.stage("billing", "billing-1")) {
 *     stage.run(List.of("orders"), order -> List.of(ProducerRecord.of("invoices", order.key(), invoice(order))));
 * }
 * }</pre>
 *
 * <p>After a rebalance, a timeout or an outage the stage aborts, rewinds and processes the records again. So the
 * function may see a record more than once, but its output is committed only once. Run as many stages in a group as you
 * like, each with a transactional id of its own.
 *
 * <p>One thread runs it. {@link #close} may be called from any thread.
 */
public final class ExactlyOnceStage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExactlyOnceStage.class);
    private static final Duration POLL = Duration.ofMillis(500);
    /** Records that fail this often in a row probably take longer than the transaction's timeout. */
    private static final int ABORTS_MAX = 20;

    private static final long CLOSE_WAIT_MS = 30_000;

    private final Consumer consumer;
    private final TransactionalProducer producer;
    private final CountDownLatch stopped = new CountDownLatch(1);
    /** Held while the stage runs, so that closing waits for the present transaction. */
    private final ReentrantLock running = new ReentrantLock();
    /** The offsets of this stage's last commits. */
    private final Map<TopicPartition, Long> committed = new HashMap<>();

    /** The thread that has begun to run the stage; null before that. */
    private volatile Thread runner;

    private int pollRecordsMax = Integer.MAX_VALUE;

    /**
     * Creates a stage from your own consumer and producer, which it closes. The consumer needs a group and an
     * {@code autoCommit} of zero.
     */
    public ExactlyOnceStage(Consumer consumer, TransactionalProducer producer) {
        this.consumer = consumer;
        this.producer = producer;
    }

    /**
     * Runs until the stage is closed or the thread is interrupted, and leaves the stage closed. Throws what the function
     * throws, or the failure of a record that it has sent itself, and {@link LograftException} if trying again cannot help: for example if a record is too large, or if another
     * producer has taken over the transactional id. The next run continues after the last commit.
     */
    public void run(Collection<String> topics, Function<ConsumerRecord, List<ProducerRecord>> function) {
        running.lock();
        runner = Thread.currentThread();
        try (consumer;
                producer) {
            if (!isStopped()) {
                consumer.subscribe(topics);
            }
            int aborts = 0;
            while (!isStopped()) {
                aborts = process(consumer.poll(POLL, pollRecordsMax), function, aborts) ? 0 : aborts + 1;
            }
        } finally {
            stopped.countDown();
            running.unlock();
        }
    }

    /** Processes one poll in a transaction. Returns false if it was aborted, and the records will be polled again. */
    private boolean process(
            List<ConsumerRecord> records, Function<ConsumerRecord, List<ProducerRecord>> function, int abortsBefore) {
        // Positions also move without records, past markers and aborted records. Committing those brings the lag to 0.
        Map<TopicPartition, OffsetAndMetadata> offsets = consumer.positions();
        committed.keySet().retainAll(offsets.keySet());
        records.forEach(record -> committed.remove(record.topicPartition()));
        offsets.entrySet()
                .removeIf(entry -> Objects.equals(
                        committed.get(entry.getKey()), entry.getValue().offset()));
        if (offsets.isEmpty()) {
            return true;
        }
        try {
            producer.begin();
            int count = awaitingOwnSends(() -> sendOutputs(records, function));
            if (count < records.size()) {
                offsets = offsetsAfter(records.subList(0, count));
                rewind(records.subList(count, records.size()), offsets);
            }
            producer.sendOffsets(consumer, offsets);
            retryUntilResolved(producer::commit);
            offsets.forEach((partition, offset) -> committed.put(partition, offset.offset()));
            return true;
        } catch (TransactionException e) {
            if (e.remedy() != TransactionException.Remedy.ABORT) {
                throw e;
            }
            retryUntilResolved(producer::abort);
            if (!ClientTransactionCore.isWorthAnotherTransaction(e.code()) || abortsBefore >= ABORTS_MAX) {
                throw e;
            }
            LOG.warn(
                    "a transaction was aborted, and its {} records are processed again: {}",
                    records.size(),
                    e.getMessage());
            rewind(records, Map.of());
            pause(Backoff.REQUESTS.delayMs(abortsBefore + 1));
            return false;
        }
    }

    /** Waits for the records that the function has sent with other producers, and throws if one of them has failed. */
    private static int awaitingOwnSends(IntSupplier calls) {
        try (HandlerSendTracker sends = HandlerSendTracker.begin()) {
            int count = calls.getAsInt();
            sends.awaitUninterruptibly();
            return count;
        } catch (ExecutionException failed) {
            throw ConsumerProcessLoop.unchecked(FutureErrors.unwrap(failed));
        }
    }

    /** Sends the output of the first records, while the transaction has time. Returns the count of those records. */
    private int sendOutputs(List<ConsumerRecord> records, Function<ConsumerRecord, List<ProducerRecord>> function) {
        long beganNs = System.nanoTime();
        long limitNs = producer.transactionTimeout().toNanos() / 4;
        int count = 0;
        for (ConsumerRecord record : records) {
            ClientTracer.ProcessSpan span = consumer.telemetry().startProcessSpan(record);
            if (span == null) {
                send(function.apply(record));
            } else {
                span.run(() -> send(function.apply(record)));
            }
            count++;
            if (System.nanoTime() - beganNs >= limitNs) {
                break;
            }
        }
        if (count > 0) {
            // The next poll should fit with time to spare, because a rewind fetches the same partition first again.
            double share = (double) Math.max(1, System.nanoTime() - beganNs) / limitNs;
            pollRecordsMax = Math.max(1, (int) (count / share / 2));
        }
        return count;
    }

    private void send(List<ProducerRecord> outputs) {
        for (ProducerRecord output : outputs) {
            producer.send(output);
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsetsAfter(List<ConsumerRecord> records) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        records.forEach(record -> offsets.put(
                record.topicPartition(), new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), "")));
        return offsets;
    }

    private void retryUntilResolved(Runnable end) {
        while (true) {
            try {
                end.run();
                return;
            } catch (TransactionException e) {
                if (e.remedy() != TransactionException.Remedy.REPEAT || isStopped() || producer.isClosed()) {
                    throw e;
                }
                LOG.warn("the transaction coordinator does not answer: {}", e.getMessage());
                pause(Backoff.REQUESTS.maxMs());
            }
        }
    }

    /**
     * Seeks back to the first of these records in each partition. They are all still assigned, because assignments
     * change only in a poll, before it takes records.
     *
     * @param handled the positions after the records before these, whose epochs let the consumer detect a truncation
     */
    private void rewind(List<ConsumerRecord> records, Map<TopicPartition, OffsetAndMetadata> handled) {
        Map<TopicPartition, OffsetAndMetadata> firsts = new HashMap<>();
        records.forEach(record -> firsts.computeIfAbsent(
                record.topicPartition(),
                partition -> handled.getOrDefault(partition, OffsetAndMetadata.of(record.offset()))));
        firsts.forEach(consumer::seek);
    }

    private void pause(long delayMs) {
        try {
            var _ = stopped.await(delayMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isStopped() {
        return stopped.getCount() == 0 || Thread.currentThread().isInterrupted();
    }

    boolean isClosed() {
        return stopped.getCount() == 0;
    }

    /**
     * Lets the present transaction end, leaves the group, and makes {@link #run} return. The function may call it too.
     * A transaction that does not end within 30 seconds is aborted.
     */
    @Override
    public void close() {
        stopped.countDown();
        if (running.isHeldByCurrentThread()) {
            return;
        }
        consumer.wakeup();
        boolean hasEnded = awaitEnd();
        try (consumer) {
            producer.close();
        } finally {
            if (hasEnded) {
                running.unlock();
            }
        }
    }

    /** Returns true if this thread has got the lock of the run. */
    private boolean awaitEnd() {
        BooleanSupplier isOver = () -> running.tryLock() || (runner != null && ApplicationThreads.isExiting(runner));
        if (!ApplicationThreads.await(isOver, CLOSE_WAIT_MS)) {
            LOG.warn(
                    "the stage's function has not returned within {} ms, so its transaction is aborted", CLOSE_WAIT_MS);
        }
        return running.isHeldByCurrentThread();
    }
}
