package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.ImageDigest;
import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.metadata.ratis.MetadataRevision;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MetadataConflictTrackerTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final BrokerId TWO = new BrokerId(2);

    private final MetadataConflictTracker tracker = new MetadataConflictTracker();
    private final Set<BrokerId> sessions = new HashSet<>(Set.of(ONE, TWO));
    private ClusterImage image = ClusterImage.empty();

    @BeforeEach
    void formCluster() {
        Founding.commands("cluster").forEach(this::apply);
        for (BrokerId id : List.of(ONE, TWO)) {
            apply(MetadataCommandFixture.registerBroker(
                    id, new UUID(1, id.value()), "cluster", new BrokerAddress("host" + id, 1, ""), List.of(), true));
            apply(new MetadataCommand.UnfenceBroker(new BrokerRef(id, image.index()), List.of()));
        }
        apply(new MetadataCommand.CreateTopic(
                new TopicId(1, 1), "orders", 1, 2, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false));
    }

    private void apply(MetadataCommand command) {
        MetadataCommandResult result = MetadataCommandDispatcher.decide(image, image.index() + 1, command);
        assertThat(result.reply().isOk()).as("%s", result.reply()).isTrue();
        image = image.apply(image.index() + 1, result.records());
    }

    private void tick() {
        tracker.next(image, List.of(ONE, TWO), sessions).ifPresent(this::apply);
    }

    private void resumeDeletions() {
        apply(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(), new TreeSet<>(Set.of("deletions.paused")), false));
    }

    private void restore() {
        image = MetadataBackupRestorer.of(MetadataRevision.of(image).markUnconfirmed(image), 1_800_000_000_000L);
    }

    private void report(BrokerId broker, boolean hasNewerMetadata) {
        tracker.logsReported(
                broker,
                new MetadataConflictTracker.LogsReport(
                        MetadataRevision.of(image).index(), hasNewerMetadata, false));
        tick();
    }

    @Test
    void deletionsArePausedAgainForAsLongAsAVoterDiffers() {
        tracker.voterCompared(TWO, ImageDigest.Comparison.DIFFERENT);
        tick();
        resumeDeletions();
        tracker.voterCompared(TWO, ImageDigest.Comparison.UNKNOWN);
        tick();
        assertThat(image.areDeletionsPaused()).isTrue();
        assertThat(tracker.conflicts().differingVoters()).containsExactly(TWO);

        tracker.voterCompared(TWO, ImageDigest.Comparison.SAME);
        tick();
        assertThat(image.areDeletionsPaused())
                .as("only the operator resumes them")
                .isTrue();
        resumeDeletions();
        tick();
        assertThat(image.areDeletionsPaused()).isFalse();
    }

    @Test
    void restoredMetadataIsConfirmedOnlyByAllBrokersAndDeletionsStayPaused() {
        restore();
        sessions.remove(TWO);
        report(ONE, false);
        assertThat(image.isUnconfirmed()).isTrue();

        report(TWO, false);

        assertThat(List.of(image.isUnconfirmed(), image.areDeletionsPaused())).containsExactly(false, true);
    }

    @Test
    void newerMetadataKeepsItUnconfirmedUntilTheOperatorResumesDeletions() {
        restore();
        report(TWO, true);
        sessions.remove(TWO);
        report(ONE, false);
        assertThat(image.isUnconfirmed()).isTrue();
        assertThat(tracker.conflicts().withNewerMetadata()).containsExactly(TWO);

        tracker.clear();
        report(ONE, false);
        report(TWO, false);
        assertThat(image.isUnconfirmed()).as("under the next controller").isTrue();

        resumeDeletions();
        tick();

        assertThat(image.settings(SettingsOwner.ALL_BROKERS))
                .containsOnlyKeys(
                        GroupSettingTable.EARLIEST_RESET.key(), OperationsSettingTable.SCHEMA_IDS_PAUSED.key());
        assertThat(tracker.conflicts()).isEqualTo(MetadataConflicts.NONE);
    }
}
