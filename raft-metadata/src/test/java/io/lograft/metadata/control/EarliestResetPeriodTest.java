package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a restore makes groups without an offset start at the first record. */
final class EarliestResetPeriodTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final MetadataWorld world = MetadataWorld.withBrokers(3);

    @Test
    void aRestoredTopicHasItForADay() {
        restore("orders", NOW_MS);

        assertThat(world.image().earliestReset(NOW_MS + DAY_MS - 1))
                .contains(EarliestResetPeriod.from(NOW_MS, List.of("orders")));
        assertThat(world.image().earliestReset(NOW_MS + DAY_MS)).isEmpty();
    }

    @Test
    void aRestoreKeepsThePeriodThatStillRuns() {
        restore("old", NOW_MS - DAY_MS);
        restore("orders", NOW_MS);
        restore("invoices", NOW_MS + 5_000);
        assertThat(world.image().earliestReset(NOW_MS))
                .contains(EarliestResetPeriod.from(NOW_MS + 5_000, List.of("invoices", "orders")));

        EarliestResetPeriod prolonged = EarliestResetPeriod.from(NOW_MS + 7 * DAY_MS);
        set(prolonged.toString());
        restore("clicks", NOW_MS + 9_000);
        assertThat(world.image().earliestReset(NOW_MS)).contains(prolonged);
    }

    @Test
    void tooManyTopicsBecomeAll() {
        List<String> names = IntStream.range(0, 101).mapToObj(n -> "t" + n).toList();

        assertThat(EarliestResetPeriod.from(NOW_MS, names)).isEqualTo(EarliestResetPeriod.from(NOW_MS));
    }

    @Test
    void restoredMetadataOfAnOlderVersionHasItForAllTopics() {
        world.useVersion(Feature.EARLIEST_RESET.version() - 1);

        assertThat(MetadataBackupRestorer.of(world.image(), NOW_MS).earliestReset(NOW_MS))
                .contains(EarliestResetPeriod.from(NOW_MS));
    }

    @Test
    void restoredMetadataKeepsAProlongedPeriod() {
        EarliestResetPeriod prolonged = EarliestResetPeriod.from(NOW_MS + 7 * DAY_MS);
        set(prolonged.toString());

        assertThat(MetadataBackupRestorer.of(world.image(), NOW_MS).earliestReset(NOW_MS))
                .contains(prolonged);
    }

    @Test
    void votersOfAnOlderVersionDecideAsBefore() {
        world.useVersion(Feature.EARLIEST_RESET.version() - 1);

        restore("orders", NOW_MS);

        assertThat(world.image().earliestReset(NOW_MS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"tomorrow", "1800000000000", "2027-01-31T12:00:00Z orders,invoices", "2027-01-31T12:00:00Z "})
    void aValueThatIsNoTimeWithTopicsIsRefused(String value) {
        assertThat(set(value).error()).isEqualTo(ErrorCode.INVALID_CONFIG);
    }

    private MetadataCommandReply set(String value) {
        return world.submit(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS,
                new TreeMap<>(Map.of(GroupSettingTable.EARLIEST_RESET.key(), value)),
                new TreeSet<>(),
                false));
    }

    private void restore(String name, long wallMs) {
        PartitionId id = world.topic(name, 1, 3, Map.of("remote.storage.enable", "true"));
        world.submit(new MetadataCommand.DeleteTopic(name, Optional.empty()));
        world.submit(
                new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(id.topic(), 0, "", wallMs, false)));
        assertThat(world.image().topic(name)).isPresent();
    }
}
