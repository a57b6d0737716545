package io.lograft.broker.sim;

import io.lograft.broker.app.member.ImageFacts;
import io.lograft.broker.log.CommittedRead;
import io.lograft.broker.log.LogRead;
import io.lograft.broker.log.ReadLimit;
import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.Leaderships;
import io.lograft.broker.service.ProduceIntake;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.broker.service.read.BatchSource;
import io.lograft.broker.service.read.PartitionReader;
import io.lograft.broker.service.read.ReadBuffers;
import io.lograft.broker.service.read.ReadCursor;
import io.lograft.broker.service.read.ReadJudge;
import io.lograft.broker.service.read.ReadStart;
import io.lograft.model.PartitionId;
import io.lograft.record.SentSequences;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The front of one process for simulated clients, with the real {@link ProduceIntake} and {@link PartitionReader} behind
 * it. A read takes one step: the replica is asked directly, and a barrier shows the quorum's newest image at once.
 */
final class SimFront {
    private static final long PRODUCE_TIMEOUT_MS = 10_000;
    private static final int READ_BYTES_MAX = 2_000;

    private final ProduceIntake.Environment intakes;
    private final PartitionReader reader;
    private final ReadBuffers buffers = ReadBuffers.onHeap();

    /** What a consumer is told: batches, or a refusal. */
    record Fetched(List<SimBatch> batches, Optional<FetchVerdict.Refused> refusal) {}

    SimFront(SimCluster cluster, SimProcess process) {
        PartitionRegistry registry = process.member().registry();
        Leaderships leaderships = new ImageFacts(() -> cluster.quorum().image());
        LeadershipBarrier barrier = () -> CompletableFuture.completedFuture(null);
        intakes = new ProduceIntake.Environment(
                registry,
                leaderships,
                process.threads().loops("codec", 1, process.machine().clock()));
        ReadJudge judge = new ReadJudge(
                leaderships,
                barrier,
                (partition, place) -> CompletableFuture.completedFuture(process.replica(partition.id())
                        .core()
                        .judgeFetch(place.offset(), place.clientLeaderEpoch(), place.lastReadEpoch())));
        BatchSource source =
                cluster.mutation() == Mutation.READS_ABOVE_THE_LIMIT ? new UnlimitedSource() : BatchSource.LOCAL;
        reader = new PartitionReader(
                registry, leaderships, judge, new LeaderOffsets(registry, leaderships, barrier, Runnable::run), source);
    }

    /** A batch with acks=all arrives. It has an intake of its own, as the simulator has no connections of clients. */
    void produce(
            PartitionId partition,
            ByteBuffer bytes,
            int leaderEpoch,
            SentSequences sent,
            Consumer<ProduceOutcome> answer) {
        ProduceIntake.Batch batch = new ProduceIntake.Batch(
                partition, bytes, RequiredAcks.ALL, PRODUCE_TIMEOUT_MS, leaderEpoch, sent, Optional.empty());
        new ProduceIntake(intakes, 0, () -> {}).accept(batch, (outcome, appendTimeMs) -> answer.accept(outcome));
    }

    Fetched fetch(PartitionId partition, long offset, int leaderEpoch, int lastReadEpoch) {
        ReadStart start = new ReadStart(offset, leaderEpoch, lastReadEpoch, ReadStart.Style.STREAM);
        try (ReadCursor cursor = reader.open(partition, start, Runnable::run, () -> {});
                ReadBuffers.Loan loan = buffers.loan()) {
            if (!cursor.isJudged()) {
                throw new AssertionError("no verdict on " + start + " in " + partition);
            }
            List<SimBatch> batches = new ArrayList<>();
            if (cursor.look()) {
                cursor.read(READ_BYTES_MAX, Integer.MAX_VALUE, loan)
                        .slices()
                        .forEach(slice -> batches.addAll(SimBatch.decode(slice)));
            }
            return new Fetched(batches, cursor.refusal());
        }
    }

    /** The planted mistake {@link Mutation#READS_ABOVE_THE_LIMIT}. */
    private static final class UnlimitedSource implements BatchSource {
        @Override
        public LogRead read(
                PartitionRuntime partition, long offset, ReadLimit size, long limit, IntFunction<ByteBuffer> memory)
                throws IOException {
            return LOCAL.read(partition, offset, size, Long.MAX_VALUE, memory);
        }

        @Override
        public CommittedRead readCommitted(
                PartitionRuntime partition, long offset, ReadLimit size, long limit, IntFunction<ByteBuffer> memory)
                throws IOException {
            return LOCAL.readCommitted(partition, offset, size, Long.MAX_VALUE, memory);
        }
    }
}
