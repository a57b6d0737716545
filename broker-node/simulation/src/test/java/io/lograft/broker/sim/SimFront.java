package io.lograft.broker.sim;

import io.lograft.broker.app.member.MetadataImageLookup;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.service.ProduceBatchDispatcherFixture;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.read.AbortedBatches;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchOffsetValidator;
import io.lograft.broker.service.read.FetchReadResult;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.record.SentSequences;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The front of one process for simulated clients, with the real {@link ProduceBatchDispatcher} and
 * {@link PartitionFetchCursorFactory} behind it. A read takes one step: the replica is asked directly, and a barrier
 * shows the quorum's newest image at once.
 */
public final class SimFront {
    private static final long PRODUCE_TIMEOUT_MS = 10_000;
    private static final int READ_BYTES_MAX = 2_000;

    private final SimCluster cluster;
    private final SimProcess process;
    private final ProduceBatchDispatcher.Environment intakes;
    private final LeaderOffsetLookup offsets;
    private final PartitionFetchCursorFactory reader;
    private final FetchBufferPool buffers = FetchBufferPool.unpooled();

    /** What a consumer is told: batches, or a refusal. */
    public record Fetched(List<SimBatch> batches, Optional<FetchDecision.Refused> refusal) {}

    /** The batches of one or more reads of committed records, as a front collects them for one response. */
    public record Response(List<ByteBuffer> slices, AbortedBatches aborted, Optional<FetchDecision.Refused> refusal) {}

    SimFront(SimCluster cluster, SimProcess process) {
        LocalReplicaRegistry registry = process.member().registry();
        this.cluster = cluster;
        this.process = process;
        PartitionLeaderLookup leaderLookup =
                new OwnRacks(new MetadataImageLookup(() -> cluster.quorum().image()));
        FreshMetadataBarrier barrier = () -> CompletableFuture.completedFuture(null);
        intakes = ProduceBatchDispatcherFixture.environment(
                registry,
                leaderLookup,
                process.threads().loops("codec", 1, process.machine().clock()));
        FetchOffsetValidator judge = new FetchOffsetValidator(
                leaderLookup,
                barrier,
                (partition, position) -> CompletableFuture.completedFuture(process.replica(partition.id())
                        .core()
                        .checkFetch(position.offset(), position.clientLeaderEpoch(), position.lastReadEpoch())));
        FetchBatchSource source = cluster.tiering()
                .map(run -> run.start(process))
                .orElseGet(() -> new MistakenSource(cluster.mutation()));
        offsets = new LeaderOffsetLookup(registry, leaderLookup, barrier, Runnable::run);
        reader = new PartitionFetchCursorFactory(registry, leaderLookup, judge, offsets, () -> source, buffers);
    }

    public ProduceBatchDispatcher.Environment intakes() {
        return intakes;
    }

    public LeaderOffsetLookup offsets() {
        return offsets;
    }

    public PartitionFetchCursorFactory reader() {
        return reader;
    }

    /** A batch with acks=all arrives. It has an intake of its own, as the simulator has no connections of clients. */
    void produce(
            PartitionId partition,
            ByteBuffer bytes,
            int leaderEpoch,
            SentSequences sent,
            Consumer<ProduceOutcome> answer) {
        accept(
                partition,
                bytes,
                new ProduceOptions(RequiredAcks.ALL, PRODUCE_TIMEOUT_MS, leaderEpoch, sent, null),
                answer);
    }

    public CompletableFuture<ProduceOutcome> produceInTransaction(
            PartitionId partition, ByteBuffer bytes, String transactionalId, TransactionProtocolVersion flow) {
        CompletableFuture<ProduceOutcome> answer = new CompletableFuture<>();
        accept(
                partition,
                bytes,
                ProduceOptions.of(RequiredAcks.ALL, PRODUCE_TIMEOUT_MS, -1).inTransaction(transactionalId, flow),
                answer::complete);
        return answer;
    }

    private void accept(
            PartitionId partition, ByteBuffer bytes, ProduceOptions options, Consumer<ProduceOutcome> answer) {
        new ProduceBatchDispatcher(intakes, 0, () -> {})
                .accept(partition, bytes, options, (outcome, appendTimeMs) -> answer.accept(outcome));
    }

    Fetched fetch(PartitionId partition, long offset, int leaderEpoch, int lastReadEpoch) {
        FetchStartPosition start = new FetchStartPosition(
                offset,
                leaderEpoch,
                lastReadEpoch,
                FetchStartPosition.Style.STREAM,
                Isolation.UNCOMMITTED,
                clientRack());
        Response response = fetch(partition, start, List.of(READ_BYTES_MAX));
        return new Fetched(SimBatch.decode(response.slices()), response.refusal());
    }

    /** Reads once for each of these sizes, as long as the batches are at hand. */
    public Response fetchCommitted(PartitionId partition, long offset, List<Integer> readSizes) {
        return fetch(
                partition,
                new FetchStartPosition(
                        offset, -1, -1, FetchStartPosition.Style.STREAM, Isolation.COMMITTED, clientRack()),
                readSizes);
    }

    /** A consumer that names a rack is in that of the broker that it asks. */
    private String clientRack() {
        return cluster.readsFromFollowers() ? Integer.toString(process.id()) : "";
    }

    private Response fetch(PartitionId partition, FetchStartPosition start, List<Integer> readSizes) {
        try (PartitionFetchCursor cursor = reader.openBlocking(partition, start, Runnable::run, () -> {});
                FetchBufferPool.Loan loan = buffers.loan()) {
            if (!cursor.isValidated()) {
                throw new AssertionError("no verdict on " + start + " in " + partition);
            }
            List<ByteBuffer> slices = new ArrayList<>();
            AbortedBatches aborted = AbortedBatches.NONE;
            for (int bytesMax : readSizes) {
                if (cursor.poll()) {
                    FetchReadResult.Batches read =
                            cursor.read(bytesMax, Integer.MAX_VALUE, loan).batchesOrNone();
                    // The slices are valid only as long as the loan.
                    read.slices()
                            .forEach(slice -> slices.add(ByteBuffer.allocate(slice.remaining())
                                    .put(slice.duplicate())
                                    .flip()));
                    aborted = aborted.and(read.aborted());
                }
            }
            if (cluster.readsFromFollowers()
                    && !process.replica(partition).core().isLeader()) {
                checkFollower(partition, start, cursor.state().refusal());
                List<SimBatch> batches = SimBatch.decode(slices);
                cluster.countFollowerBatches(batches.size());
                batches.forEach(batch -> requireCommitted(partition, batch));
            }
            return new Response(slices, aborted, cursor.state().refusal());
        }
    }

    private void checkFollower(
            PartitionId partition, FetchStartPosition start, Optional<FetchDecision.Refused> refusal) {
        ErrorCode code = refusal.map(FetchDecision.Refused::code).orElse(ErrorCode.NONE);
        if (code == ErrorCode.OFFSET_OUT_OF_RANGE || code == ErrorCode.LOG_TRUNCATED) {
            throw Invariant.P4.broken(
                    "follower " + process.id() + " of " + partition + " answers " + start + " with " + code);
        }
    }

    private void requireCommitted(PartitionId partition, SimBatch batch) {
        // The batches of a compacted log are not those that were committed. Its readers check them.
        if (!cluster.compacts() && !cluster.checker().wasCommitted(partition, batch)) {
            throw Invariant.R4.broken(
                    "follower " + process.id() + " of " + partition + " shows " + batch + ", which is not committed");
        }
    }

    /** Each broker has a rack of its own. */
    private record OwnRacks(PartitionLeaderLookup facts) implements PartitionLeaderLookup {
        @Override
        public NotLeaderError notLeaderError(PartitionId partition) {
            return facts.notLeaderError(partition);
        }

        @Override
        public String rack(BrokerId broker) {
            return Integer.toString(broker.value());
        }
    }

    /** The local logs, with the mistakes that can be planted in a read. */
    private record MistakenSource(Mutation mutation) implements FetchBatchSource {
        @Override
        public FetchBatchSource local() {
            return this;
        }

        @Override
        public LogReadResult read(
                ReplicaRuntime partition, long offset, LogReadSizeLimit size, long limit, SegmentReadCache.Loan memory)
                throws IOException {
            boolean isUnlimited = mutation == Mutation.READS_ABOVE_THE_LIMIT
                    || (mutation == Mutation.FOLLOWER_SERVES_ITS_WHOLE_LOG
                            && !partition.view().isLeader());
            return LOCAL.read(partition, offset, size, isUnlimited ? Long.MAX_VALUE : limit, memory);
        }

        @Override
        public ReadCommittedResult readCommitted(
                ReplicaRuntime partition, long offset, LogReadSizeLimit size, long limit, SegmentReadCache.Loan memory)
                throws IOException {
            long end = mutation == Mutation.READS_ABOVE_THE_STABLE_OFFSET
                            || (mutation == Mutation.FOLLOWER_IGNORES_THE_STABLE_OFFSET
                                    && !partition.view().isLeader())
                    ? partition.view().highWatermark()
                    : limit;
            ReadCommittedResult read = LOCAL.readCommitted(partition, offset, size, end, memory);
            return mutation == Mutation.ABORTS_NOT_LISTED ? new ReadCommittedResult(read.read(), List.of()) : read;
        }
    }
}
