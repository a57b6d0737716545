package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static io.lograft.broker.remote.TieredBroker.range;
import static io.lograft.broker.remote.restore.RestoreRig.keys;
import static io.lograft.broker.remote.restore.RestoreRig.upload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A restore of older metadata finds the uploads that came after them. */
final class ManifestPointerRecoveryTest {
    private final TieredBroker broker = RestoreRig.tiered();
    private ClusterImage old;

    @BeforeEach
    void saveTheMetadataAndGoOn() {
        upload(broker, 20);
        old = broker.image();
        upload(broker, 100);
    }

    private ManifestPointerRecovery recovery() {
        return ManifestPointerRecovery.of(old, RestoreRig.bucket(broker));
    }

    private MetadataRecord.RemoteLogRecord recovered() {
        return recovery().image().remote().log(ORDERS);
    }

    @Test
    void laterUploadsStayReadable() {
        broker.continueWith(recovery().image().toRecords());
        upload(broker, 10);

        broker.assertSwept();
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 130));
    }

    private void forgetTheTopic() {
        List<MetadataRecord> records = new ArrayList<>(old.toRecords());
        records.removeIf(
                record -> record.key().startsWith("topic/") || record.key().startsWith("remote/"));
        old = ClusterImage.empty().apply(1, records);
    }

    @Test
    void aNewerTopicComesBackWithItsSettings() {
        forgetTheTopic();

        broker.dropDisk();
        broker.continueWith(recovery().image().toRecords());
        broker.pass(3_000);

        assertThat(broker.image().topic("orders").orElseThrow().configs()).containsEntry("local.retention.bytes", "1");
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 120));
    }

    @Test
    void aNewerTopicComesBackWithoutTheSettingsThatNeedALaterMetadataVersion() {
        assertThat(broker.alter("changelog.unconfirmed=true").isOk()).isTrue();
        upload(broker, 10);
        forgetTheTopic();
        old = old.apply(
                2,
                List.of(new MetadataRecord.ClusterRecord(
                        "cluster", Feature.UNCONFIRMED_CHANGELOGS.version() - 1, false, false)));

        ManifestPointerRecovery recovery = recovery();

        assertThat(recovery.image().topic("orders")).hasValueSatisfying(topic -> {
            assertThat(topic.configs())
                    .doesNotContainKey("changelog.unconfirmed")
                    .containsEntry("local.retention.bytes", "1");
        });
        assertThat(recovery.image().remote().log(ORDERS)).isEqualTo(broker.pointer());
        assertThat(recovery.notes())
                .anyMatch(note -> note.contains("metadata upgrade") && note.contains("changelog.unconfirmed"));
    }

    @Test
    void aNewerBackupInTheBucketIsNamed() {
        RestoreRig.backUp(broker, List.of());
        broker.pass(3_000);
        String newest = RestoreRig.keys(broker, BackupObjectKeys.METADATA.prefix("cluster"), "")
                .getLast();

        assertThat(recovery().notes()).singleElement().asString().contains("newer backup", newest);

        old = broker.image();
        assertThat(recovery().notes()).isEmpty();
    }

    @Test
    void aRecreatedTopicComesBackBesideTheFormerOne() {
        forgetTheTopic();
        old = old.apply(
                2,
                List.of(MetadataRecord.TopicRecord.neverRestored(
                        new TopicId(9, 9), "orders", 1, FlushMode.COMMIT, new TreeMap<>(), false)));

        assertThat(recovery().image().topic("orders-" + ORDERS.topic())).isPresent();
        assertThat(recovered()).isEqualTo(broker.pointer());
    }

    @Test
    void theOldPointerWouldLoseThem() {
        old = broker.image();
        broker.store.refuses = call -> call.startsWith("delete")
                && call.contains(old.remote().log(ORDERS).manifestKey());
        broker.write(20);
        broker.pass(2_000);
        String later = broker.objects().getLast().key();
        broker.store.refuses = call -> false;

        broker.continueWith(old.toRecords());
        broker.pass(90_000);

        assertThat(broker.store.objects).doesNotContainKey(later);
    }

    @Test
    void deletedRecordsStayDeleted() {
        assertThat(broker.deleteRecords(50).code()).isEqualTo(ErrorCode.NONE);
        broker.reelect();

        broker.continueWith(recovery().image().toRecords());

        assertThat(broker.offset(new Position.Earliest())).isEqualTo(50);
    }

    @Test
    void anUncommittedManifestCountsOnlyWhileItIsWhole() {
        broker.dropsCommand = command -> true;
        upload(broker, 5);
        assertThat(recovered().extent().endOffset()).isGreaterThan(120);

        broker.store.objects.remove(keys(broker, "", ".log").getLast());

        assertThat(recovered()).isEqualTo(broker.pointer());
    }

    @Test
    void theManifestOfADeposedLeaderLosesToItsSuccessors() {
        broker.store.refuses = call -> call.startsWith("delete");
        broker.dropsCommand = command -> true;
        upload(broker, 5);
        broker.reelect();
        broker.dropsCommand = command -> false;
        assertThat(broker.deleteRecords(50).code()).isEqualTo(ErrorCode.NONE);
        broker.pass(4_000);

        assertThat(recovered()).isEqualTo(broker.pointer());
    }

    @Test
    void aLostObjectDoesNotCostTheUploadsAfterIt() {
        broker.store.refuses = call -> call.startsWith("delete");
        upload(broker, 100);
        String lost = broker.objects().get(broker.objects().size() - 4).key();
        broker.store.objects.remove(lost);

        assertThat(recovered()).isEqualTo(broker.pointer());
        assertThat(recovery().notes()).singleElement().asString().contains("orders-0 lacks 1 object", lost);
    }

    @Test
    void aLostManifestDoesNotTakeThePointerBack() {
        broker.store.refuses = call -> call.startsWith("delete");
        assertThat(broker.deleteRecords(50).code()).isEqualTo(ErrorCode.NONE);
        old = broker.image();
        broker.store.objects.remove(broker.pointer().manifestKey());

        assertThat(recovered()).isEqualTo(broker.pointer());

        broker.continueWith(recovery().image().toRecords());
        broker.pass(30_000);
        assertThat(broker.offset(new Position.Earliest())).isEqualTo(50);
        assertThat(broker.readFrom(50)).isEqualTo(range(50, 120));
    }

    @Test
    void objectsWithoutAManifestAreRefusedAlsoIfTheMetadataKnowNoUpload() {
        List<MetadataRecord> records = new ArrayList<>(old.toRecords());
        records.removeIf(MetadataRecord.RemoteLogRecord.class::isInstance);
        old = ClusterImage.empty().apply(1, records);
        broker.store.objects.keySet().removeIf(key -> key.endsWith(".manifest"));

        assertThatThrownBy(this::recovery).hasMessageContaining("orders-0 has objects but no manifest");
    }

    @Test
    void aTopicThatIsHalfPurgedIsNoObstacle() {
        broker.store.refuses = call -> call.startsWith("delete");
        broker.deleteTopic();
        broker.pass(30_000);
        old = broker.image();
        assertThat(old.remote().deletedTopics().get(ORDERS.topic()).isPurging()).isTrue();
        broker.store.objects.keySet().removeIf(key -> key.endsWith(".manifest"));

        assertThat(recovery().movedCount()).isZero();
    }

    @Test
    void aStoreThatIsDownOrWrongOrUnreadableIsRefused() {
        broker.assertSwept();
        broker.store.refuses = call -> call.startsWith("get");
        assertThatThrownBy(this::recovery).hasMessageContaining("no answer");

        broker.store.refuses = call -> false;
        broker.store.objects.get(broker.pointer().manifestKey())[20]++;
        assertThatThrownBy(this::recovery)
                .hasMessageContaining(broker.pointer().manifestKey() + " in remote storage is damaged");

        broker.store.objects.remove(broker.pointer().manifestKey());
        assertThatThrownBy(this::recovery).hasMessageContaining("orders-0 has objects but no manifest");

        broker.store.objects.clear();
        assertThatThrownBy(this::recovery).hasMessageContaining("has nothing of cluster");
    }

    @Test
    void aPartitionThatHasGivenUpItsObjectsLosesItsPointer() {
        RestoreRig.backUp(broker, List.of());
        broker.alter("remote.storage.enable=false", "remote.log.delete.on.disable=true");
        broker.pass(90_000);

        assertThat(recovered().hasManifest()).isFalse();
    }

    @Test
    void theDelayOfADeletedTopicBeginsAgain() {
        broker.deleteTopic();
        broker.pass(3_000);
        assertThat(broker.image().remote().deletedTopics().get(ORDERS.topic()).deletedMs())
                .isPositive();

        ClusterImage restored = MetadataBackupRestorer.of(broker.image(), broker.wallMs());

        assertThat(restored.remote().deletedTopics().get(ORDERS.topic()).deletedMs())
                .isZero();
    }
}
