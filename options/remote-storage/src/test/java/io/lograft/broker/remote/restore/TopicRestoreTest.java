package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static io.lograft.broker.remote.TieredBroker.range;
import static io.lograft.broker.remote.restore.RestoreRig.upload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestorableTopic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A deleted topic comes back until its objects are purged, which here is after 20 seconds. */
final class TopicRestoreTest {
    private static final TopicId OTHER = new TopicId(9, 9);

    private final TieredBroker broker = RestoreRig.tiered();
    private final TopicRestore restore = new TopicRestore(RestoreRig.context(broker), new RecordedOffsets());

    @BeforeEach
    void deleteIt() {
        upload(broker, 60);
        broker.deleteRecords(15);
        broker.reelect();
        broker.deleteTopic();
        broker.pass(3_000);
    }

    private RestorableTopic restore(Optional<TopicId> id) {
        return restoreAs(id, "");
    }

    private RestorableTopic restoreAs(Optional<TopicId> id, String newName) {
        return RestoreRig.outcome(broker, restore.restore("orders", id, newName))
                .getTopic();
    }

    private void createAgain() {
        var tiered = new TreeMap<>(Map.of("remote.storage.enable", "true"));
        var create = new MetadataCommand.CreateTopic(
                OTHER, "orders", 1, 1, tiered, TopicDefaults.STANDARD, 0, false, false, false);
        assertThat(broker.submit(create).isOk()).isTrue();
    }

    private void assertRefused(Optional<TopicId> id, ErrorCode code, String why) {
        assertThatThrownBy(() -> restore(id))
                .hasMessageContaining(why)
                .isInstanceOfSatisfying(
                        RequestFailedException.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }

    @Test
    void itWaitsWhileItWouldGetTooFewReplicas() {
        DeletedTopicRecord deleted = broker.image().remote().deletedTopics().get(ORDERS.topic());
        TopicRecord topic = deleted.topic();
        broker.submit(MetadataCommandFixture.registerBroker(
                new BrokerId(2), new UUID(0, 2), "", new BrokerAddress("host-2", 7400, ""), List.of(), true));
        broker.apply(List.of(new DeletedTopicRecord(
                new TopicRecord(
                        topic.id(), topic.name(), 2, topic.flushMode(), topic.configs(), false, topic.growth(), 0, 0),
                deleted.partitionCount(),
                2,
                deleted.deletedMs(),
                false,
                deleted.nextEpoch(),
                deleted.uploadedTails(),
                false)));

        assertRefused(Optional.empty(), ErrorCode.NOT_ENOUGH_REPLICAS, "broker 2 is down");
    }

    @Test
    void itKeepsFlushModeQuorum() {
        restore(Optional.empty());
        broker.pass(3_000);
        assertThat(broker.alter("flush.mode=quorum").isOk()).isTrue();
        broker.deleteTopic();
        broker.pass(3_000);

        restore(Optional.empty());

        TopicImage topic = broker.image().topic("orders").orElseThrow();
        assertThat(topic.flushMode()).isEqualTo(FlushMode.QUORUM);
        assertThat(topic.partitions().getFirst().commitMode()).isEqualTo(FlushMode.COMMIT);
    }

    @Test
    void itKeepsItsSettingsAndItsStartAndIsNotPurged() {
        assertThat(restore(Optional.empty()).getNewestEndMs()).isPositive();
        broker.pass(3_000);
        upload(broker, 10);

        broker.assertSwept();
        assertThat(broker.image().topic("orders").orElseThrow().configs()).containsEntry("local.retention.bytes", "1");
        assertThat(broker.image().partition(ORDERS).orElseThrow().leaderEpoch()).isGreaterThan(1);
        assertThat(broker.offset(new Position.Earliest())).isEqualTo(15);
        assertThat(broker.readFrom(15)).hasSize(55).containsAll(range(15, 60));
        assertThat(broker.readFrom(65))
                .as("after a lost offset")
                .isEqualTo(range(2 * OffsetGaps.STEP, 2 * OffsetGaps.STEP + 10));
    }

    @Test
    void itsNameMustBeFreeAndUnambiguous() {
        createAgain();
        assertRefused(Optional.empty(), ErrorCode.TOPIC_ALREADY_EXISTS, "topic restore orders --as NEW");
        broker.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        assertRefused(Optional.empty(), ErrorCode.RESTORE_FAILED, "2 deleted topics have the name orders");
        assertRefused(Optional.of(new TopicId(1, 1)), ErrorCode.UNKNOWN_TOPIC, "and the id");

        restore(Optional.of(ORDERS.topic()));
        restore(Optional.of(ORDERS.topic()));

        assertThat(broker.image().remote().deletedTopics()).containsOnlyKeys(OTHER);
    }

    @Test
    void itComesBackUnderANewNameBesideItsSuccessor() {
        createAgain();

        assertThat(restoreAs(Optional.empty(), "before").getName()).isEqualTo("before");
        restoreAs(Optional.of(ORDERS.topic()), "before");
        broker.pass(3_000);

        assertThat(broker.image().topic("orders").orElseThrow().id()).isEqualTo(OTHER);
        assertThat(broker.image().topic("before").orElseThrow().id()).isEqualTo(ORDERS.topic());
        assertThat(broker.readFrom(15)).isEqualTo(range(15, 60));
    }

    @Test
    void anotherTopicKeepsTheNameAndTheRefusalNamesTheWayOut() {
        createAgain();

        assertRefused(Optional.empty(), ErrorCode.TOPIC_ALREADY_EXISTS, "topic restore orders --as NEW");

        assertThat(broker.image().topic("orders").orElseThrow().id()).isEqualTo(OTHER);
        assertThat(broker.image().remote().isRestorable(ORDERS.topic())).isTrue();
    }

    @Test
    void aNewNameMustBeFreeAndValid() {
        createAgain();

        assertThatThrownBy(() -> restoreAs(Optional.empty(), "orders"))
                .hasMessageContaining("another topic has the name");
        assertThatThrownBy(() -> restoreAs(Optional.empty(), "a b")).hasMessageContaining("a b");
        assertThatThrownBy(() -> restoreAs(Optional.empty(), "__consumer_offsets"))
                .hasMessageContaining("__consumer_offsets");
        assertThat(broker.image().remote().isRestorable(ORDERS.topic())).isTrue();
    }

    @Test
    void itIsTooLateOnceThePurgeHasBegun() {
        broker.store.refuses = call -> true;
        broker.pass(30_000);
        assertRefused(Optional.empty(), ErrorCode.RESTORE_FAILED, "its objects are being deleted");

        broker.store.refuses = call -> false;
        broker.pass(40_000);
        assertRefused(Optional.empty(), ErrorCode.UNKNOWN_TOPIC, "no deleted topic has the name");
    }

    @Test
    void aLatePurgeDoesNotHitTheRestoredTopic() {
        restore(Optional.empty());

        var late = new MetadataCommand.AdvanceDeletedTopic(
                ORDERS.topic(), MetadataCommand.AdvanceDeletedTopic.Step.PURGING, 0);

        assertThat(broker.submit(late).error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
    }

    @Test
    void aTopicThatIsCreatedAgainDuringAnOutageIsEmptyAndTheOldKeysGo() {
        broker.store.refuses = call -> true;
        createAgain();
        broker.pass(40_000);
        assertThat(broker.image().remote().logs(OTHER)).isEmpty();
        assertThat(broker.store.objects).isNotEmpty();

        broker.store.refuses = call -> false;
        broker.pass(40_000);

        assertThat(broker.store.objects).isEmpty();
        assertThat(broker.image().topic(OTHER)).isPresent();
    }

    @Test
    void aStoreThatHangsDoesNotHoldUpTheReport() {
        RestoreContext real = RestoreRig.context(broker);
        AsyncObjectStore hanging =
                new ThreadedAsyncObjectStore(broker.store, broker.stalled::add, new ThreadedAsyncObjectStore.Counts());
        RestoreContext context = new RestoreContext(
                real.image(),
                real.quorum(),
                RestoreBucketLister.retrying(hanging, real.loop()::delay),
                real.loop(),
                real.random());
        var report = new TopicRestore(context, new RecordedOffsets()).restore("orders", Optional.empty(), "");
        broker.pass(4_000);

        assertThat(report.resultNow().getNotesList()).anyMatch(note -> note.contains("does not answer"));
        assertThat(report.resultNow().getIsComplete()).isFalse();
    }
}
