package io.lograft.broker.host;

import static io.lograft.proto.v1.StreamKind.STREAM_KIND_CATCH_UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.gateway.FakeCall;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.ReplicationStreamKind;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ProduceBatchRequestFixture;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.proto.v1.ReplicateRequest;
import io.lograft.proto.v1.ReplicateResponse;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What waits for the disk does so on the disk's threads, while the partition loop goes on. */
final class WaitingForDiskTest {
    private static final BrokerId OTHER = new BrokerId(2);
    private static final DesiredReplicaState WAITING = DiskTroubleTest.withLog(
            DiskTroubleTest.spec(0, FlushMode.COMMIT), LogConfig.DEFAULTS.withSegmentBytes(2_000));
    private static final DesiredReplicaState NEIGHBOUR = DiskTroubleTest.spec(1, FlushMode.COMMIT);

    private final HostFixture broker = new HostFixture();
    private final FakeCall<ReplicateResponse> follower = new FakeCall<>();
    private final List<ProduceOutcome> outcomes = new ArrayList<>();
    private ReplicaRuntime partition;

    @BeforeEach
    void writeTwoSegmentsAndLetThemLeaveTheMemory() throws IOException {
        broker.start();
        broker.configure(WAITING);
        broker.configure(NEIGHBOUR);
        partition = broker.running(WAITING);
        send(WAITING);
        send(WAITING);
        broker.pass(12_000);
        outcomes.clear();
    }

    @Test
    void aTruncationHoldsUpOnlyItsReplica() {
        broker.configure(DiskTroubleTest.ledBy(HostFixture.SELF, 5));
        send(WAITING);
        broker.configure(DiskTroubleTest.ledBy(OTHER, 10));
        outcomes.clear();
        broker.held.add("log-change");
        long number = new LocalReplicaRegistry().firstFollowNumber(WAITING.id());
        List<Long> endsAtRelease = new ArrayList<>();

        partition.deliver(new ReplicaEvent.LeaderStreamOpened(OTHER, ReplicationStreamKind.IN_SYNC, 1));
        broker.registry.deliver(
                WAITING.id(),
                new ReplicaEvent.FollowingReceived(1, 10, number, 2, false, 2, null, 0, null),
                () -> endsAtRelease.add(partition.log().logEndOffset()));
        send(NEIGHBOUR);
        var stopped = partition.stop();
        broker.pass(2_000);

        assertThat(outcomes).singleElement().isInstanceOf(ProduceOutcome.Acknowledged.class);
        assertThat(partition.log().logEndOffset()).isEqualTo(3);
        assertThat(stopped).isNotDone();
        broker.releaseThreads();
        assertThat(endsAtRelease)
                .as("the leader's message is released after its use")
                .containsExactly(2L);
        assertThat(stopped).isCompleted();
    }

    @Test
    void aBoundedNumberOfWritesWaitsInOrderForRetention() {
        broker.held.add("log-change");
        long forces = broker.first.files.forces();
        partition.advanceStart(1);
        int taken = 0;
        while (taken < 5_000 && send(WAITING)) {
            taken++;
        }

        assertThat(taken).isEqualTo(1_000);
        assertThat(broker.first.files.forces()).isEqualTo(forces);
        broker.releaseThreads();
        assertThat(partition.log().logStartOffset()).isOne();
        assertThat(outcomes)
                .hasSize(taken)
                .map(outcome -> ((ProduceOutcome.Acknowledged) outcome).baseOffset())
                .isSorted();
        assertThat(send(WAITING)).isTrue();
    }

    @Test
    void aDeposedLeaderWhoseDiskHangsSendsItsClientsAway() {
        broker.configure(DiskTroubleTest.ledBy(HostFixture.SELF, 5));
        send(WAITING);
        broker.held.add("log-change");
        partition.advanceStart(1);
        send(WAITING);
        assertThat(outcomes).isEmpty();

        broker.configure(DiskTroubleTest.ledBy(OTHER, 10));
        broker.pass(300);
        List<FetchDecision> verdicts = new ArrayList<>();
        partition.queries().checkEndOffset(-1, verdicts::add);
        send(WAITING);

        assertThat(partition.view().isLeader()).isFalse();
        assertThat(verdicts).singleElement().isInstanceOf(FetchDecision.Refused.class);
        assertThat(outcomes)
                .map(outcome -> ((ProduceOutcome.Refused) outcome).code())
                .containsExactly(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.NOT_LEADER, ErrorCode.NOT_LEADER);

        broker.releaseThreads();
        assertThat(outcomes).hasSize(3);
        assertThat(partition.log().logEndOffset()).isEqualTo(3);
    }

    @Test
    void aLeaderTakesWritesWhileItReadsOldRecordsForAFollower() {
        beginColdRead();
        send(WAITING);

        assertThat(outcomes).singleElement().isInstanceOf(ProduceOutcome.Acknowledged.class);
        assertThat(pushCount()).isZero();
        broker.releaseThreads();
        assertThat(pushCount()).isEqualTo(3);
    }

    @Test
    void aLeaderThatIsDeposedDuringTheReadSendsNothing() {
        beginColdRead();
        broker.configure(DiskTroubleTest.ledBy(OTHER, 10));
        broker.releaseThreads();

        assertThat(pushCount()).isZero();
    }

    @Test
    void aFollowerThatAsksAgainDuringTheReadGetsEachBatchOnce() {
        beginColdRead();
        follow(2);
        broker.releaseThreads();

        assertThat(pushCount()).isEqualTo(2);
    }

    @Test
    void aReadFromADeletedReplicaDoesNotFailTheDisk() {
        beginColdRead();
        broker.remove(WAITING);
        broker.releaseThreads();

        assertThat(broker.hosts.failed()).isEmpty();
    }

    private void beginColdRead() {
        broker.held.add("replica-read");
        broker.followers
                .replicate(follower)
                .onNext(ReplicateRequest.newBuilder()
                        .setHello(ReplicateRequest.Hello.newBuilder()
                                .setClusterId("cluster")
                                .setBrokerId(OTHER.value())
                                .setKind(STREAM_KIND_CATCH_UP))
                        .build());
        follow(1);
    }

    private void follow(long number) {
        partition.deliver(new ReplicaEvent.FollowReceived(
                OTHER, 8, 1, ReplicationStreamKind.CATCH_UP, 0, number, 0, 0, List.of(), 0));
        broker.pass(0);
    }

    private long pushCount() {
        return follower.sent.stream()
                .flatMap(message -> message.getAppendsList().stream())
                .filter(append -> !append.getRecords().isEmpty())
                .count();
    }

    private boolean send(DesiredReplicaState spec) {
        ByteBuffer batch = DiskTroubleTest.batch(1_000);
        boolean isTaken = broker.running(spec)
                .produce(ProduceBatchRequestFixture.request(
                        batch,
                        BatchHeader.read(batch, 0),
                        RequiredAcks.ALL,
                        0,
                        20_000,
                        -1,
                        (outcome, appendTimeMs) -> outcomes.add(outcome),
                        () -> {}));
        broker.pass(0);
        return isTaken;
    }
}
