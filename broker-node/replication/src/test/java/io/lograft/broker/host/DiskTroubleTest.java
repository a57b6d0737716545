package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.host.life.ReplicaLifecycle;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionLeaderAndIsr.Member;
import io.lograft.broker.replica.PartitionLeaderAndIsrFixture;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.DesiredReplicaStateFixture;
import io.lograft.broker.replica.runtime.ProduceBatchRequestFixture;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader on a disk that fills up or fails. */
final class DiskTroubleTest {
    private static final BrokerId SELF = HostFixture.SELF;
    private static final TopicId TOPIC = new TopicId(1, 2);
    private static final long EMPTY_DISK_BYTES = 1 << 20;

    private final HostFixture broker = new HostFixture();
    private final FaultyFileStore disk = broker.first.files;

    @BeforeEach
    void writeOneBatch() throws IOException {
        disk.capacityBytes(EMPTY_DISK_BYTES);
        broker.start();
        broker.configure(spec(0, FlushMode.COMMIT));
        assertThat(produce(0)).isInstanceOf(ProduceOutcome.Acknowledged.class);
    }

    @Test
    void aFullDiskRefusesWritesServesReadsAndRecoversByItself() throws IOException {
        leaveRoom(500);
        assertThat(((ProduceOutcome.Refused) produce(0)).code()).isEqualTo(ErrorCode.DISK_FULL);
        assertThat(((LogReadResult.Batches) runtime(0).read(0, 10_000, 1)).nextOffset())
                .isEqualTo(1);

        leaveRoom(0);
        assertThat(broker.checkpoint()).isCompletedExceptionally();
        broker.configure(spec(1, FlushMode.COMMIT));
        assertThat(broker.replicas.locationsIn(ReplicaLifecycle.State.WAITING_FOR_ROOM))
                .hasSize(1);

        leaveRoom(EMPTY_DISK_BYTES);
        assertThat(((ProduceOutcome.Acknowledged) produce(0)).baseOffset()).isEqualTo(1);
        assertThat(produce(1)).isInstanceOf(ProduceOutcome.Acknowledged.class);
        assertThat(broker.checkpoint()).isCompleted();
        broker.stop();
        assertThat(broker.first.isMarkedClean()).isTrue();
    }

    @Test
    void aLeaderOnAFullDiskAsksForASuccessor() {
        broker.configure(ledBy(SELF, 1));
        leaveRoom(500);
        assertThat(((ProduceOutcome.Refused) produce(0)).code()).isEqualTo(ErrorCode.DISK_FULL);
        assertThat(broker.requests.getFirst()).contains("disk is full");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void aSegmentCanBeDeletedIfTheWriteThatClosedItFoundNoRoom(int failingOperation) throws IOException {
        // Only a larger disk gets a journal.
        disk.capacityBytes(100 * EMPTY_DISK_BYTES);
        broker.start();
        broker.configure(withLog(spec(1, FlushMode.COMMIT), LogConfig.DEFAULTS.withSegmentBytes(2_000)));
        produce(1);
        disk.failAt(failingOperation, FaultyFileStore.Fault.DISK_FULL);
        produce(1);
        disk.clearFault();

        PartitionLog log = runtime(1).log();
        log.advanceLogStart(log.logEndOffset());
        broker.pass(3_000);

        assertThat(log.sizeBytes()).isZero();
    }

    @Test
    void withFlushModeOsALogIsFlushedWhileItsNextSegmentFindsNoRoom() {
        broker.configure(withLog(spec(1, FlushMode.OS), LogConfig.DEFAULTS.withSegmentAge(Duration.ofSeconds(12))));
        produce(1);
        broker.pass(11_000);
        produce(1);

        leaveRoom(0);
        broker.pass(11_000);

        assertThat(runtime(1).log().flushedOffset()).isEqualTo(2);
    }

    static DesiredReplicaState withLog(DesiredReplicaState spec, LogConfig log) {
        return DesiredReplicaStateFixture.unthrottled(
                spec.id(), spec.name(), log, spec.produce(), spec.configuration());
    }

    @Test
    void aCheckpointWithoutAFileDescriptorIsWrittenLater() {
        produce(0);
        broker.first.files.lackDescriptors(true);
        assertThat(broker.checkpoint()).isCompletedExceptionally();

        broker.first.files.lackDescriptors(false);
        assertThat(produce(0)).isInstanceOf(ProduceOutcome.Acknowledged.class);
        assertThat(broker.checkpoint()).isCompleted();
    }

    @Test
    void aLogThatFindsNoFileDescriptorIsCreatedLater() {
        disk.lackDescriptors(true);
        broker.configure(spec(1, FlushMode.COMMIT));
        broker.pass(12_000);

        disk.lackDescriptors(false);
        broker.pass(6_000);
        assertThat(produce(1)).isInstanceOf(ProduceOutcome.Acknowledged.class);
    }

    @Test
    void aFlushModeThatCannotBeRecordedStaysAsItWas() {
        leaveRoom(0);
        broker.configure(spec(0, FlushMode.OS));
        assertThat(produce(0)).isInstanceOf(ProduceOutcome.Refused.class);
        leaveRoom(EMPTY_DISK_BYTES);
        assertThat(produce(0)).isInstanceOf(ProduceOutcome.Acknowledged.class);
        assertThat(runtime(0).log().flushMode()).isEqualTo(FlushMode.COMMIT);
    }

    @Test
    void aStopOnAFullDiskIsNotMarkedAsClean() {
        leaveRoom(0);
        assertThat(broker.stop()).isCompletedExceptionally();
        assertThat(broker.first.isMarkedClean()).isFalse();
    }

    @Test
    void aFailedFlushWithABatchBehindItTakesOnlyItsDirectoryOffline() {
        broker.held.add("flush");
        List<ProduceOutcome> first = send(0);
        send(0);
        disk.failAt(1, FaultyFileStore.Fault.IO_ERROR);
        broker.held.add("storage");
        broker.held.remove("flush");
        broker.pass(100);
        assertThat(first).singleElement().isInstanceOf(ProduceOutcome.Refused.class);
        assertThat(broker.hosts.failed()).containsExactly(broker.first.id);
        assertThat(broker.fatal).isEmpty();
    }

    @Test
    void aReplicaWithABrokenInvariantIsNamedAsOfflineAndDeclinesToLead() throws IOException {
        List<String> failures = new ArrayList<>();
        broker.replicaFailures = failures::add;
        runtime(0).log().appendAsLeader(batch(10), 5, 1);
        send(0);
        assertThat(failures).singleElement().asString().contains("the log ends with a later leader epoch");
        assertThat(broker.replicas.note()).contains("offline replicas");
        broker.requests.clear();
        broker.configure(ledBy(new BrokerId(2), 10));
        assertThat(broker.requests).isEmpty();

        broker.configure(ledBy(SELF, 11));
        assertThat(broker.requests).isEqualTo(failures);
    }

    static DesiredReplicaState ledBy(BrokerId leader, int epoch) {
        DesiredReplicaState first = spec(0, FlushMode.COMMIT);
        List<Member> members = List.of(
                new Member(SELF, HostFixture.BROKER_EPOCH, true, false, true, false),
                new Member(new BrokerId(2), 1, true, false, true, false));
        return DesiredReplicaStateFixture.withoutRemoteStorage(
                first.id(),
                first.name(),
                first.log(),
                first.produce(),
                PartitionLeaderAndIsrFixture.leaderAndIsr(
                        SELF,
                        HostFixture.BROKER_EPOCH,
                        Optional.of(leader),
                        epoch,
                        epoch,
                        members,
                        1,
                        FlushMode.COMMIT,
                        -1),
                first.joining(),
                false);
    }

    private void leaveRoom(long bytes) {
        disk.capacityBytes(disk.totalBytes() - disk.usableBytes() + bytes);
        broker.pass(300);
    }

    private ProduceOutcome produce(int partition) {
        return send(partition).getFirst();
    }

    private List<ProduceOutcome> send(int partition) {
        ByteBuffer batch = batch(1_000);
        List<ProduceOutcome> outcomes = new ArrayList<>();
        runtime(partition)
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
        return outcomes;
    }

    static ByteBuffer batch(int valueBytes) {
        BatchBuilder builder = new BatchBuilder(1 << 20);
        builder.append(1, null, new byte[valueBytes]);
        return ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE)));
    }

    private ReplicaRuntime runtime(int partition) {
        return broker.registry.find(id(partition)).orElseThrow();
    }

    private static PartitionId id(int partition) {
        return new PartitionId(TOPIC, partition);
    }

    /** Returns the replica's spec for the next leader epoch, with this broker as the leader. */
    static DesiredReplicaState inNextEpoch(DesiredReplicaState spec) {
        PartitionLeaderAndIsr old = spec.configuration();
        PartitionLeaderAndIsr next = PartitionLeaderAndIsrFixture.leaderAndIsr(
                old.self(),
                old.selfBrokerEpoch(),
                Optional.of(SELF),
                old.leaderEpoch() + 1,
                old.partitionEpoch() + 1,
                old.replicas(),
                old.minimum(),
                old.flushMode(),
                old.lastUncleanEpoch());
        return DesiredReplicaStateFixture.unthrottled(spec.id(), spec.name(), spec.log(), spec.produce(), next);
    }

    /** Led by this broker alone in the ISR. */
    static DesiredReplicaState spec(int partition, FlushMode flushMode) {
        PartitionLeaderAndIsr configuration = PartitionLeaderAndIsrFixture.leaderAndIsr(
                SELF,
                7,
                Optional.of(SELF),
                0,
                flushMode == FlushMode.OS ? 1 : 0,
                List.of(
                        new Member(SELF, 7, true, false, true, false),
                        new Member(new BrokerId(2), 8, false, false, true, false)),
                1,
                flushMode,
                -1);
        return DesiredReplicaStateFixture.unthrottled(
                id(partition),
                new TopicPartition("orders", partition),
                LogConfig.DEFAULTS,
                ProduceRules.of(1 << 20),
                configuration);
    }
}
