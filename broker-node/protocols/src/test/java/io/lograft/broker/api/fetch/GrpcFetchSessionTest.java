package io.lograft.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.api.NothingElse;
import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.service.read.SlowSource;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.FetchPosition;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchedPartition;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A stream that reads a partition with four records that cannot be read at once. */
final class GrpcFetchSessionTest {
    private static final String RACK = "a";

    private final FuzzedBroker broker = new FuzzedBroker();
    private final SlowSource source = new SlowSource();
    private final List<FetchedPartition> received = new ArrayList<>();
    private final ManualLoop time = new ManualLoop();
    private final GrpcFetchSession session = new GrpcFetchSession(
            new GrpcFetchSession.Environment(
                    broker.reader(new OneRack(), source),
                    new NothingElse(),
                    BrokerMetrics.NONE,
                    new FetchSendBufferLimiter(1 << 30)),
            time.loop(),
            new ReadyClient());

    private int responseCount;

    @AfterEach
    void stop() {
        assertThat(broker.buffers().lentBytes()).as("held by the stream").isZero();
        broker.close();
    }

    @Test
    void batchesArePushedWhenTheyArrive() {
        send(assign(FuzzedBroker.LED, 0, 1));
        send(FetchRequest.newBuilder());
        assertThat(received).isEmpty();
        assertThat(source.preparations()).isEqualTo(1);

        source.arrive();
        settle();
        assertThat(received).singleElement().satisfies(pushed -> {
            assertThat(pushed.getRecords().size()).isEqualTo(2 * FuzzedBroker.batch().length);
            assertThat(pushed.getHighWatermark()).isEqualTo(4);
        });
    }

    @Test
    void theDisksThreadReadsTheFileAndTheLoopReadsTheCache() {
        beginDiskRead();
        send(FetchRequest.newBuilder());
        assertThat(received).isEmpty();

        broker.diskReads().runOne();
        settle();
        send(assign(FuzzedBroker.LED, 2, 2));

        assertThat(received).extracting(FetchedPartition::getNumber).containsExactly(1L, 2L);
        assertThat(broker.diskReads().heldCount()).isZero();
    }

    @Test
    void aStreamThatEndsBeforeItHasTakenItsDiskReadHoldsNothing() {
        beginDiskRead();
        session.onError(new IllegalStateException("cancelled"));
        broker.diskReads().runOne();
        assertThat(broker.buffers().lentBytes()).isPositive();

        settle();

        assertThat(received).isEmpty();
        assertThat(broker.buffers().lentBytes()).isZero();
    }

    @Test
    void aDiskThatDoesNotAnswerHoldsUpNoOtherPartitionAndGetsNoMoreReads() {
        beginDiskRead();
        broker.diskReads().whileSilent(() -> {
            pass(100);
            pass(1_000);
            send(assign(FuzzedBroker.OFFSETS, 7, 2));

            assertThat(received).extracting(FetchedPartition::getNumber).containsExactly(2L);
            assertThat(broker.diskReads().heldCount()).isOne();
        });
        broker.diskReads().runOne();
    }

    @Test
    void aDiskReadThatFindsNothingIsRepeatedIfThePartitionHasChangedMeanwhile() {
        beginDiskRead();
        source.missNextRead();
        broker.diskReads().runOne();
        settle();
        assertThat(broker.diskReads().heldCount()).isOne();

        broker.diskReads().runOne();
        settle();

        assertThat(received).extracting(FetchedPartition::getHighWatermark).containsExactly(4L);
    }

    private void beginDiskRead() {
        source.arrive();
        broker.diskReads().hold();
        send(assign(FuzzedBroker.LED, 0, 1));
        assertThat(broker.diskReads().heldCount()).isOne();
    }

    @Test
    void smallPiecesShareAResponse() {
        send(assign(FuzzedBroker.LED, 0, 1).setMaxPartitionBytes(1));
        source.arrive();
        settle();

        assertThat(received).hasSize(2);
        assertThat(responseCount).isOne();
    }

    @Test
    void aClientThatSeeksMeanwhileGetsOnlyItsNewPosition() {
        send(assign(FuzzedBroker.LED, 0, 1));
        send(assign(FuzzedBroker.LED, 2, 2));
        source.arrive();
        settle();
        assertThat(received).singleElement().satisfies(pushed -> {
            assertThat(pushed.getNumber()).isEqualTo(2);
            assertThat(pushed.getRecords().size()).isEqualTo(FuzzedBroker.batch().length);
        });
    }

    @Test
    void aPartitionThatIsReadToItsEndGetsATurnWhenItChanges() {
        send(assign(FuzzedBroker.LED, 0, 1));
        source.arrive();
        settle();
        received.clear();

        broker.lead(FuzzedBroker.LEADER_EPOCH + 1, false);
        settle();

        assertThat(received)
                .extracting(FetchedPartition::getFailure)
                .containsExactly(GrpcItemFailureBuilder.of(ErrorCode.NOT_LEADER, "orders-0 is not led here"));
    }

    @Test
    void aLaterReadFailureIsSentToTheClient() {
        send(assign(FuzzedBroker.LED, 0, 1));
        source.fail("the bucket is gone");
        settle();
        assertThat(received)
                .extracting(FetchedPartition::getFailure)
                .containsExactly(GrpcItemFailureBuilder.of(
                        ErrorCode.REMOTE_STORAGE_UNAVAILABLE, "orders-0: the bucket is gone"));
    }

    @Test
    void allRefusalsAreSentWhileAnotherPartitionWaits() {
        send(assign(FuzzedBroker.FOLLOWED, 0, 1)
                .mergeFrom(assign(FuzzedBroker.REFILLED, 0, 2).build())
                .mergeFrom(assign(FuzzedBroker.LED, 0, 3).build()));
        assertThat(received)
                .allMatch(FetchedPartition::hasFailure)
                .extracting(FetchedPartition::getPartition)
                .containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aPositionOfALaterLeaderEpochIsServedOnceThisBrokerLeadsInIt() {
        assignInNextEpoch();
        broker.lead(FuzzedBroker.LEADER_EPOCH + 1, false);

        pass(100);

        assertThat(received).extracting(FetchedPartition::getHighWatermark).containsExactly(4L);
    }

    @Test
    void aFollowerThatAdmitsAPositionAtTheSecondAttemptPushesItsRecords() {
        assignInNextEpoch();
        broker.follow(FuzzedBroker.LEADER_EPOCH + 1);
        settle();

        pass(100);

        assertThat(received)
                .singleElement()
                .satisfies(pushed -> assertThat(pushed.getRecords().size()).isEqualTo(2 * FuzzedBroker.batch().length));
    }

    @Test
    void aPositionThatWasReplacedMeanwhileIsNotJudgedAgain() {
        assignInNextEpoch();
        broker.lead(FuzzedBroker.LEADER_EPOCH + 1, false);
        send(assign(FuzzedBroker.LED, 2, 2));

        pass(100);

        assertThat(received).extracting(FetchedPartition::getNumber).containsExactly(2L);
    }

    /** The client has heard of an election before this broker has. */
    private void assignInNextEpoch() {
        source.arrive();
        FetchRequest.Builder request = assign(FuzzedBroker.LED, 0, 1);
        request.getAssignBuilder(0)
                .setCurrentLeaderEpoch(FuzzedBroker.LEADER_EPOCH + 1)
                .setRack(RACK);
        send(request);
        assertThat(received).isEmpty();
    }

    private void pass(long ms) {
        time.pass(ms);
        settle();
    }

    /** The session and the replicas take turns, until each has answered the other. */
    private void settle() {
        for (int turn = 0; turn < 10; turn++) {
            broker.settle();
            time.loop().runBatch();
        }
    }

    private static FetchRequest.Builder assign(PartitionId partition, long offset, int number) {
        return FetchRequest.newBuilder()
                .addAssign(FetchPosition.newBuilder()
                        .setTopicId(WireBytes.topicId(partition.topic()))
                        .setPartition(partition.partition())
                        .setOffset(offset)
                        .setNumber(number)
                        .setCurrentLeaderEpoch(-1)
                        .setLastReadEpoch(-1));
    }

    private void send(FetchRequest.Builder request) {
        session.onNext(request.setCreditBytes(1 << 20).build());
        settle();
    }

    private static final class OneRack implements PartitionLeaderLookup {
        @Override
        public NotLeaderError notLeaderError(PartitionId partition) {
            return new NothingElse().notLeaderError(partition);
        }

        @Override
        public String rack(BrokerId broker) {
            return RACK;
        }
    }

    /** Takes all that it is sent. */
    private final class ReadyClient extends ServerCallStreamObserver<Object> {
        @Override
        public void onNext(Object response) {
            responseCount++;
            received.addAll(((FetchResponse) response).getPartitionsList());
        }

        @Override
        public void onError(Throwable failure) {
            throw new AssertionError(failure);
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void onCompleted() {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setOnReadyThreshold(int bytes) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean isOn) {}

        @Override
        public void disableAutoRequest() {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}
    }
}
