package io.lograft.broker.api.produce;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.NothingElse;
import io.lograft.broker.api.RecordingClient;
import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.service.ProduceBatchDispatcherFixture;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.Acks;
import io.lograft.proto.v1.ProduceRequest;
import io.lograft.proto.v1.ProduceResponse;
import io.lograft.proto.v1.ProduceResult;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** More comes in than the partition takes: its loop runs only when the test lets it. */
final class GrpcProduceStreamHandlerTest {
    private static final int HEAP_BYTES = 32 << 20;
    private static final ByteString BATCH = batchOf(50_000);
    /** Two batches, so that it is not modest. */
    private static final int REQUEST_BYTES = 2 * BATCH.size();

    private static final int ADMITTED = (int) TenantFairSharePool.shareOf(HEAP_BYTES / 32) / REQUEST_BYTES;
    private static final int QUEUED =
            (int) TenantFairSharePool.shareOf(MemoryPlan.ofHeap(HEAP_BYTES).bytes(MemoryBudgetCategory.PRODUCE_WAITING))
                    / REQUEST_BYTES;

    private final FuzzedBroker broker = new FuzzedBroker();
    private final ProduceServiceApi.Environment environment = new ProduceServiceApi.Environment(
            ProduceBatchDispatcherFixture.environment(broker.registry(), new NothingElse(), broker.loops()),
            new NothingElse(),
            new ProduceLimits(1 << 16, 1 << 20, 1_000, 1_000),
            new ProduceBacklogLimiter(1 << 20, new HeapBudget(MemoryPlan.ofHeap(HEAP_BYTES))));

    private final Semaphore turn = new Semaphore(0);

    @BeforeEach
    void holdLoop() {
        broker.loop().execute(turn::acquireUninterruptibly);
    }

    private void work() {
        turn.release();
        for (int round = 0; round <= QUEUED; round++) {
            broker.settle();
        }
        holdLoop();
    }

    @AfterEach
    void stop() {
        turn.release();
        broker.close();
    }

    @Test
    void requestsBeyondTheBacklogWaitAndAreAppendedInTheirOrder() {
        List<Writer> writers = flood(ADMITTED + QUEUED);
        assertThat(writers.subList(0, ADMITTED)).allMatch(Writer::isAsked);
        assertThat(writers.subList(ADMITTED, writers.size())).noneMatch(Writer::isAsked);

        work();

        assertThat(writers).allMatch(Writer::isAsked);
        assertThat(writers.stream().flatMap(Writer::results))
                .hasSize(2 * writers.size())
                .noneMatch(ProduceResult::hasFailure)
                .isSortedAccordingTo(Comparator.comparingLong(ProduceResult::getBaseOffset));
    }

    @Test
    void aFullQueueRefusesRequestsUntilItIsServed() {
        Writer late = flood(ADMITTED + QUEUED + 1).getLast();
        assertThat(late.results()
                        .map(result -> ErrorCodes.fromProto(result.getFailure().getCode())))
                .containsExactly(ErrorCode.BUSY, ErrorCode.BUSY);
        assertThat(late.isAsked()).isTrue();

        work();
        late.send(BATCH, BATCH);
        work();

        assertThat(late.results().skip(2)).hasSize(2).noneMatch(ProduceResult::hasFailure);
    }

    @Test
    void aModestProducerOvertakesTheQueue() {
        Writer queued = flood(ADMITTED + QUEUED).get(ADMITTED);
        Writer modest = new Writer();
        modest.send(batchOf(100));

        work();

        assertThat(modest.firstOffset()).isPositive().isLessThan(queued.firstOffset());
    }

    @Test
    void oneStreamLeavesRoomForOthers() {
        Writer alone = new Writer();
        for (int i = 0; i < ADMITTED && alone.isAsked(); i++) {
            alone.send(BATCH, BATCH);
        }
        assertThat(alone.isAsked()).isFalse();
        assertThat(flood(ADMITTED / 3)).allMatch(Writer::isAsked);
    }

    @Test
    void aStreamThatEndsWhileItWaitsIsServed() {
        Writer ending = flood(ADMITTED + 1).getLast();
        ending.session.onCompleted();
        assertThat(ending.client.isCompleted).isFalse();

        work();

        assertThat(ending.results()).hasSize(2);
        assertThat(ending.client.isCompleted).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"ACKS_ALL, 0", "ACKS_NONE, 1"})
    void aCancelledStreamsWaitingBatchIsDroppedUnlessItIsNeverSentAgain(Acks acks, int appended) {
        long endBefore = logEnd();
        flood(ADMITTED);
        Writer gone = new Writer();
        gone.acks = acks;
        gone.send(BATCH, BATCH);
        gone.client.onCancel.run();

        work();

        assertThat(logEnd() - endBefore).isEqualTo(2L * (ADMITTED + appended));
        assertThat(flood(ADMITTED)).as("all room is free again").allMatch(Writer::isAsked);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACKS_ALL", "ACKS_LEADER", "ACKS_NONE"})
    void aBatchWhoseWriteFailsIsAnswered(Acks acks) {
        Writer writer = new Writer();
        writer.acks = acks;
        writer.send(BATCH);
        broker.failDisk();

        work();

        assertThat(writer.results()).singleElement().matches(ProduceResult::hasFailure);
    }

    @Test
    void aLeaderThatCommitsAloneAcknowledgesAcksLeaderAfterItsFsync() {
        Writer writer = new Writer();
        writer.acks = Acks.ACKS_LEADER;
        writer.send(BATCH);

        work();

        assertThat(writer.results().map(ProduceResult::getReplicasFlushed)).containsExactly(1);
    }

    @Test
    void aStalledPartitionHoldsUpNeitherItsStreamNorOthers() {
        Writer stalled = new Writer();
        while (stalled.isAsked()) {
            stalled.send(BATCH, BATCH);
        }
        Writer queued = flood(ADMITTED - stalled.sent + 1).getLast();
        look(StalledProducePartitionTracker.STALL_TICKS - 1);
        assertThat(List.of(stalled, queued)).noneMatch(Writer::isAsked);

        look(1);

        assertThat(stalled.isAsked()).isTrue();
        stalled.send(BATCH);
        stalled.partition = 1_000;
        stalled.send(BATCH, BATCH);
        assertThat(stalled.results()
                        .map(result -> ErrorCodes.fromProto(result.getFailure().getCode()) == ErrorCode.BUSY))
                .as("only the stalled partition is busy")
                .containsExactly(true, false, false);
        work();
        assertThat(stalled.results().skip(3)).isNotEmpty().noneMatch(ProduceResult::hasFailure);
        List<Writer> later = flood(ADMITTED + QUEUED);
        assertThat(later)
                .as("each batch was released once")
                .filteredOn(Writer::isAsked)
                .hasSize(ADMITTED);
    }

    @Test
    void aPartitionThatCommitsSlowlyKeepsItsBatchesInTheBacklog() {
        Writer first = new Writer();
        StalledProducePartitionTracker stalled = environment.backlog().stalled();
        AtomicBoolean hasLeft = new AtomicBoolean();
        assertThat(stalled.tryAdd(
                        new StalledProducePartitionTracker.PendingBatch(FuzzedBroker.LED, 1, () -> hasLeft.set(true))))
                .isTrue();
        for (int i = 0; i < 2; i++) {
            first.send(BATCH);
            look(StalledProducePartitionTracker.STALL_TICKS - 1);
            work();
        }
        assertThat(hasLeft).isFalse();
    }

    private void look(int times) {
        IntStream.range(0, times)
                .forEach(time -> environment.backlog().stalled().tick());
    }

    private long logEnd() {
        return broker.registry().find(FuzzedBroker.LED).orElseThrow().log().logEndOffset();
    }

    private List<Writer> flood(int count) {
        List<Writer> writers = Stream.generate(Writer::new).limit(count).toList();
        writers.forEach(writer -> writer.send(BATCH, BATCH));
        return writers;
    }

    private static ByteString batchOf(int valueBytes) {
        BatchBuilder builder = new BatchBuilder(1 << 16);
        builder.append(1_000, null, new byte[valueBytes]);
        return ByteString.copyFrom(builder.build(BatchOptions.plain(Compression.NONE)));
    }

    private final class Writer {
        final RecordingClient<ProduceResponse> client = new RecordingClient<>();
        final StreamObserver<ProduceRequest> session = new GrpcProduceStreamHandler(client, environment, 0);
        Acks acks = Acks.ACKS_ALL;
        int partition;
        private int sent;

        void send(ByteString... batches) {
            ProduceRequest.Builder request = ProduceRequest.newBuilder();
            for (ByteString batch : batches) {
                request.addBatchesBuilder()
                        .setTopicId(WireBytes.topicId(FuzzedBroker.TOPIC))
                        .setPartition(partition)
                        .setAcks(acks)
                        .setCurrentLeaderEpoch(FuzzedBroker.LEADER_EPOCH)
                        .setRecords(ByteString.copyFrom(batch.toByteArray()));
            }
            sent++;
            session.onNext(request.build());
        }

        /** True where the broker would read its next request. */
        boolean isAsked() {
            return client.requested > sent;
        }

        Stream<ProduceResult> results() {
            return client.messages.stream().flatMap(response -> response.getResultsList().stream());
        }

        long firstOffset() {
            return results().findFirst().orElseThrow().getBaseOffset();
        }
    }
}
