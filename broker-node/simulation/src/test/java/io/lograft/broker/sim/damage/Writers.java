package io.lograft.broker.sim.damage;

import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.sim.KeyedRecord;
import io.lograft.broker.sim.SimWorkload;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.TransactionMarker.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** The producers of a run. Idempotent ones are short-lived, and retry their last batch much later, so old producer states matter. */
final class Writers {
    private static final int TIMEOUT_MS = 10_000;
    private static final ProduceOptions OPTIONS = ProduceOptions.of(RequiredAcks.ALL, TIMEOUT_MS, -1);
    private static final TransactionProtocolVersion FLOW = TransactionProtocolVersion.V2;

    private record Write(long producerId, short epoch, int sequence, int count) {
        String payload() {
            return producerId + "." + epoch + "." + sequence;
        }

        ByteBuffer toBatch(int flags) {
            return KeyedRecord.encode(
                    BatchOptions.idempotent(Compression.NONE, producerId, epoch, sequence)
                            .withFlags(flags),
                    count,
                    payload());
        }
    }

    private final DamagedCluster cluster;
    private final SimWorld world;
    private final List<String> transactionalIds;
    /** The last batch of each finished producer, by offset. */
    private final NavigableMap<Long, Write> lastWrites = new TreeMap<>();
    /** Whether each payload of a transaction with a known outcome must be visible. */
    private final Map<String, Boolean> outcomes = new HashMap<>();

    private boolean isPaused;
    private int activeCount;
    private int acknowledgedCount;

    Writers(DamagedCluster cluster, SimWorkload workload) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.transactionalIds = workload.hasTransactions() ? List.of("first", "second") : List.of();
    }

    /** Starts the producers, which must be idle. */
    void resume() {
        isPaused = false;
        activeCount = 2 + transactionalIds.size();
        beginProducer();
        retryOldBatch();
        transactionalIds.forEach(this::beginTransaction);
    }

    void pause() {
        isPaused = true;
    }

    boolean isIdle() {
        return activeCount == 0;
    }

    int acknowledgedCount() {
        return acknowledgedCount;
    }

    /** Ends the retries of batches that no replica can recognize any more. */
    void forget(long from, long end) {
        lastWrites.subMap(from, end).clear();
    }

    Set<Long> retriedOffsets() {
        return lastWrites.keySet();
    }

    private void unlessPaused(Runnable next) {
        if (isPaused) {
            activeCount--;
        } else {
            next.run();
        }
    }

    private Write after(Write write) {
        return new Write(write.producerId(), write.epoch(), write.sequence() + write.count(), world.between(1, 3));
    }

    // ---- idempotent producers

    private void beginProducer() {
        write(new Write(cluster.machines().freshClient(), (short) 0, 0, world.between(1, 3)));
    }

    private void write(Write write) {
        send(
                write,
                offset -> {
                    acknowledgedCount++;
                    if (world.chance(0.85)) {
                        write(after(write));
                    } else {
                        lastWrites.put(offset, write);
                        unlessPaused(this::beginProducer);
                    }
                },
                () -> write(write));
    }

    private void retryOldBatch() {
        Runnable next = () -> world.after(20, () -> unlessPaused(this::retryOldBatch));
        // A producer's state may end with its records.
        forget(0, cluster.offsetsBesideReplicas(DamagedCluster.EVENTS_NAME).length());
        if (lastWrites.isEmpty()) {
            next.run();
        } else {
            send(cluster.anyOf(List.copyOf(lastWrites.values())), offset -> next.run(), next);
        }
    }

    private void send(Write write, LongConsumer acknowledged, Runnable failed) {
        cluster.ask(
                DamagedCluster.EVENTS,
                broker -> broker.produce(DamagedCluster.EVENTS, write.toBatch(0), OPTIONS),
                outcome -> {
                    if (outcome instanceof ProduceOutcome.Acknowledged done) {
                        cluster.committed().acknowledged(write.payload(), done.baseOffset());
                        acknowledged.accept(done.baseOffset());
                    } else if (outcome instanceof ProduceOutcome.Refused refused
                            && !refused.code().isRetriable()) {
                        throw Invariant.R7.broken(write + " is told " + refused);
                    } else {
                        failed.run();
                    }
                });
    }

    // ---- transactions

    /** Each transaction has a new producer epoch, which aborts what a failure has left open. */
    private void beginTransaction(String id) {
        cluster.ask(
                DamagedCluster.COORDINATOR,
                broker -> broker.transactions().init(id, TIMEOUT_MS, Optional.empty()),
                reply -> {
                    if (reply instanceof TransactionReply.Granted(TransactionalProducerIdAndEpoch producer)) {
                        unlessPaused(() -> writeInTransaction(
                                id, new Write(producer.producerId(), producer.epoch(), 0, 1), new ArrayList<>()));
                    } else {
                        beginTransaction(id);
                    }
                });
    }

    private void writeInTransaction(String id, Write write, List<String> payloads) {
        payloads.add(write.payload());
        outcomes.put(write.payload(), false);
        cluster.ask(
                DamagedCluster.EVENTS,
                broker -> broker.produce(
                        DamagedCluster.EVENTS,
                        write.toBatch(BatchHeader.TRANSACTIONAL_ATTRIBUTE),
                        OPTIONS.inTransaction(id, FLOW)),
                outcome -> world.after(world.between(0, 200), () -> {
                    if (!(outcome instanceof ProduceOutcome.Acknowledged)) {
                        beginTransaction(id);
                    } else if (world.chance(0.6)) {
                        writeInTransaction(id, after(write), payloads);
                    } else {
                        endTransaction(
                                id, new TransactionalProducerIdAndEpoch(write.producerId(), write.epoch()), payloads);
                    }
                }));
    }

    private void endTransaction(String id, TransactionalProducerIdAndEpoch producer, List<String> payloads) {
        Outcome outcome = world.chance(0.5) ? Outcome.COMMIT : Outcome.ABORT;
        if (outcome == Outcome.COMMIT) {
            payloads.forEach(outcomes::remove);
        }
        cluster.ask(
                DamagedCluster.COORDINATOR,
                broker -> broker.transactions().end(id, producer, outcome, FLOW, TransactionRequest.NO_CONNECTION),
                reply -> {
                    if (reply != null && !(reply instanceof TransactionReply.Refused)) {
                        payloads.forEach(payload -> outcomes.put(payload, outcome == Outcome.COMMIT));
                    }
                    beginTransaction(id);
                });
    }

    /** Compares the markers with what the producers were told. No transaction may be open. */
    void verifyOutcomes() {
        if (!transactionalIds.isEmpty() && !outcomes.containsValue(true)) {
            throw Invariant.NOTHING_HANGS.broken("no transaction has committed");
        }
        outcomes.forEach((payload, isCommitted) -> {
            if (cluster.committed().isVisible(payload) != isCommitted) {
                throw (isCommitted ? Invariant.NO_LOST_WRITE : Invariant.FAILED_STAYS_FAILED)
                        .broken("the transaction of " + payload + " has the wrong marker");
            }
        });
    }
}
