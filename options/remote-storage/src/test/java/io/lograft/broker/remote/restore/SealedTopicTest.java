package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static io.lograft.broker.remote.TieredBroker.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.service.TopicDeletionGuard;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.RestoreTopicResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A topic is deleted long before its next upload. Its delay is 20 seconds. */
final class SealedTopicTest {
    private final TieredBroker broker = new TieredBroker("remote.storage.enable=true");
    private final TopicRestore restore = new TopicRestore(RestoreRig.context(broker), new RecordedOffsets());

    private void writeATail() {
        broker.write(2);
        broker.pass(3_000);
        broker.write(3);
        broker.pass(3_000);
        assertThat(broker.pointer().extent().endOffset()).isEqualTo(2);
    }

    private void deleteWhileTheStoreIsDown() {
        writeATail();
        broker.store.refuses = call -> true;
        broker.sealTopic();
        broker.pass(5_000);
        assertThat(broker.image().topics()).isEmpty();
        assertThat(broker.image().sealedTopicCount()).isOne();
    }

    private RestoreTopicResponse restoreAs(String newName) {
        return RestoreRig.outcome(broker, restore.restore("orders", Optional.empty(), newName));
    }

    private void assertAllComesBackAs(String name) {
        assertThat(restoreAs(name).getIsComplete()).isTrue();
        broker.pass(3_000);
        broker.write(1);
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 6));
        assertThat(broker.image().topic(name).orElseThrow().restoredEpoch())
                .as("would lower offsets")
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itsReplicasGoOnceTheTailIsUploaded(boolean isCompacted) {
        if (isCompacted) {
            broker.cleanUpBy(TieredBroker.COMPACTED);
        }
        writeATail();
        broker.sealTopic();
        broker.pass(3_000);

        assertThat(broker.image().hostedTopics()).isEmpty();
        assertThat(broker.manifest().topic().name()).isEqualTo("orders");
        MetadataRecord marker = broker.image().remote().deletedTopics().get(ORDERS.topic());
        assertThat(MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(marker)))
                .isEqualTo(marker);
        broker.dropDisk();
        assertAllComesBackAs("orders");
    }

    @Test
    void theUncleanEpochOfARestoreWithoutLossIsRecognizedUntilThereIsARealOne() {
        writeATail();
        broker.sealTopic();
        broker.pass(3_000);
        broker.dropDisk();
        assertAllComesBackAs("orders");
        assertThat(partitionsWithLosslessEpoch()).hasSize(1);
        beginEpoch(PartitionImage::lastUncleanEpoch);
        assertThat(partitionsWithLosslessEpoch()).hasSize(1);

        beginEpoch(before -> before.leaderEpoch() + 1);
        assertThat(partitionsWithLosslessEpoch()).as("while that leader leads").isEmpty();
        beginEpoch(PartitionImage::lastUncleanEpoch);
        assertThat(partitionsWithLosslessEpoch()).as("after the next election").isEmpty();
    }

    @Test
    void theUncleanEpochOfARestoreWithLossStays() {
        writeATail();
        broker.deleteTopic();
        broker.pass(3_000);

        assertThat(restoreAs("orders").getIsComplete()).isFalse();
        assertThat(partitionsWithLosslessEpoch()).isEmpty();
    }

    private List<PartitionImage> partitionsWithLosslessEpoch() {
        TopicImage topic = broker.image().topic("orders").orElseThrow();
        return topic.partitions().stream()
                .filter(partition -> topic.growth().isLossless(partition.lastUncleanEpoch()))
                .toList();
    }

    private void beginEpoch(ToIntFunction<PartitionImage> lastUncleanEpoch) {
        PartitionImage before = broker.image().partition(ORDERS).orElseThrow();
        int epoch = before.leaderEpoch() + 1;
        broker.apply(List.of(MetadataRecord.PartitionRecord.unpinned(
                ORDERS,
                before.replicas(),
                before.isr(),
                List.of(),
                List.of(),
                before.leader(),
                epoch,
                epoch,
                lastUncleanEpoch.applyAsInt(before),
                Optional.empty())));
        broker.settle();
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "before"})
    void itComesBackWithoutTheStore(String name) {
        deleteWhileTheStoreIsDown();
        assertThatThrownBy(() -> restoreAs("a b")).hasMessageContaining("not a valid topic name");
        assertThatThrownBy(() -> restoreAs("__consumer_offsets")).hasMessageContaining("__consumer_offsets");

        assertAllComesBackAs(name);
    }

    @Test
    void pausedUploadsStayPausedAndTheLogsStay() {
        writeATail();
        broker.alter("remote.log.copy.disable=true");
        broker.sealTopic();
        broker.pass(5_000);

        assertThat(broker.pointer().extent().endOffset()).isEqualTo(2);
        assertAllComesBackAs("orders");
    }

    @Test
    void aLogWithoutRecordsKeepsItsEnd() {
        broker.alter("remote.storage.enable=false");
        broker.write(5);
        broker.deleteRecords(5);
        broker.alter("remote.storage.enable=true");
        broker.sealTopic();
        broker.pass(3_000);

        assertThat(broker.image().hostedTopics()).isEmpty();
        assertThat(broker.pointer().extent().endOffset()).isEqualTo(5);
    }

    @Test
    void theEndOfItsDelayFreesTheDisksWithoutTheStore() {
        deleteWhileTheStoreIsDown();
        broker.pass(20_000);

        assertThat(broker.image().hostedTopics()).isEmpty();
    }

    @Test
    void aConfirmationFromAnEarlierDeletionIsRefused() {
        deleteWhileTheStoreIsDown();
        var late = new MetadataCommand.ConfirmTail(
                new BrokerRef(new BrokerId(1), 1),
                broker.image().hostedPartition(ORDERS).orElseThrow().leaderEpoch(),
                ORDERS);
        restoreAs("");
        assertThat(broker.submit(late).error()).isEqualTo(ErrorCode.UNKNOWN_PARTITION);
        broker.sealTopic();

        assertThat(broker.submit(late).error()).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    }

    @Test
    void aPurgeFreesTheDisksWithoutTheStoreUnlessDeletionsAreTurnedOff() {
        deleteWhileTheStoreIsDown();
        MetadataCommandSubmitter quorum = command -> CompletableFuture.completedFuture(broker.submit(command));
        MetadataCommandSubmitter forbidding = new TopicDeletionGuard(quorum, broker::image, new BrokerId(1), false);
        assertThatThrownBy(() -> RestoreRig.outcome(broker, restore.purge("orders", Optional.empty(), forbidding)))
                .hasMessageContaining("delete.topic.enable=false");

        RestoreRig.outcome(broker, restore.purge("orders", Optional.empty(), quorum));

        assertThat(broker.image().hostedTopics()).isEmpty();
        assertThatThrownBy(() -> restoreAs("")).hasMessageContaining("it was purged");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogThatEndsInAnOffsetGapGoesToo(boolean isCompacted) {
        if (isCompacted) {
            broker.cleanUpBy(TieredBroker.COMPACTED);
        }
        writeATail();
        broker.deleteTopic();
        assertThat(restoreAs("").getIsComplete()).isFalse();
        broker.pass(3_000);
        long end = broker.log().logEndOffset();
        assertThat(end).isGreaterThan(5);

        broker.sealTopic();
        broker.pass(5_000);

        assertThat(broker.image().hostedTopics()).isEmpty();
        broker.dropDisk();
        assertThat(restoreAs("").getIsComplete()).isTrue();
        broker.pass(3_000);
        assertThat(broker.log().logEndOffset()).isEqualTo(end);
    }
}
