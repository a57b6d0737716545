package io.lograft.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.BlockedUser;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupOffsetsSummary;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.SettingValue;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a broker works out of its images, for a cluster of two brokers with one partition. */
class InsightTest {
    private static final PartitionId ORDERS = new PartitionId(new TopicId(1, 1), 0);

    private final EventLog eventLog = new EventLog();
    private ClusterImage image = ClusterImage.empty();

    @BeforeEach
    void form() {
        Founding.commands("cluster").forEach(this::submit);
        for (int id : List.of(1, 2)) {
            submit(MetadataCommandFixture.registerBroker(
                    new BrokerId(id),
                    new UUID(1, id),
                    "",
                    new BrokerAddress("host", id, ""),
                    List.of(new DirectoryId(new UUID(2, id))),
                    false));
            submit(new MetadataCommand.UnfenceBroker(ref(id), List.of()));
        }
        submit(new MetadataCommand.CreateTopic(
                ORDERS.topic(), "orders", 1, 2, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false));
    }

    @Test
    void eventsShowSettingsAndQuotasOnlyToReadersWhoMayDescribeThem() {
        long start = image.index() + 1;
        setRetention(7_654);
        submit(new MetadataCommand.AlterAccess(
                List.of(
                        new Quota(new Quota.Owner("alice", ""), Quota.Kind.PRODUCER_BYTE_RATE, 7_654),
                        new BlockedUser("bob")),
                List.of()));

        assertThat(eventLog.from(start, Resource.CLUSTER::equals)).hasSize(3);
        assertThat(eventLog.from(start, resource -> false))
                .singleElement()
                .satisfies(entry -> assertThat(entry.text()).contains("bob"));
    }

    @Test
    void anEventSaysWhenAllFilesHaveANewDefault() {
        long start = image.index() + 1;
        for (String mode : List.of("commit", "os")) {
            for (int id : List.of(1, 2)) {
                submit(new MetadataCommand.AlterSettings(
                        SettingsOwner.broker(new BrokerId(id)),
                        new TreeMap<>(Map.of("file.flush.mode", mode, "file.min.insync.replicas", "2")),
                        new TreeSet<>(),
                        false));
            }
        }

        assertThat(eventLog.from(start, resource -> true))
                .extracting(entry -> entry.text())
                .containsExactly("all brokers: their files now have flush.mode=os", "topic orders: flush.mode=os");
    }

    private BrokerRef ref(int id) {
        return image.brokers().get(new BrokerId(id)).ref();
    }

    private void submit(MetadataCommand command) {
        ClusterImage before = image;
        List<MetadataRecord> records = MetadataCommandDispatcher.decide(before, before.index() + 1, command)
                .records();
        image = before.apply(before.index() + 1, records);
        eventLog.changed(before, image, Optional.of(records), 0);
    }

    private void setRetention(long ms) {
        submit(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS,
                new TreeMap<>(Map.of("log.retention.ms", Long.toString(ms))),
                new TreeSet<>(),
                false));
    }

    @Test
    void aFailoverReadsTheSameFromItsRecordsAndFromWholeImages() {
        ClusterImage before = image;
        submit(new MetadataCommand.FenceBrokers(List.of(ref(1))));

        List<String> expected = List.of(
                "broker 1 is fenced, because its heartbeats stopped",
                "orders-0: led by broker 2",
                "orders-0: broker 1 is out of sync",
                "orders-0: below min.insync.replicas, records with acks=all are refused");
        assertThat(eventLog.from(image.index()))
                .extracting(EventLog.Entry::text)
                .isEqualTo(expected);
        assertThat(MetadataChangeDescriber.between(before, image, Optional.empty()))
                .extracting(MetadataChangeDescriber.EventText::text)
                .isEqualTo(expected);
    }

    @Test
    void aRestartedReplicaIsLoggedAsDoubtful() {
        submit(new MetadataCommand.FenceBrokers(List.of(ref(1), ref(2))));
        submit(new MetadataCommand.UnfenceBroker(
                ref(1), List.of(LostReplica.withoutMissingLog(ORDERS, LostReplica.Cause.RESTART, 0, 5))));

        assertThat(eventLog.from(image.index()))
                .extracting(EventLog.Entry::text)
                .contains("orders-0: broker 1 is doubtful, because it has restarted");
    }

    @Test
    void anUncleanEpochIsLoggedEvenIfTheLeaderStays() {
        submit(new MetadataCommand.FenceBrokers(List.of(ref(1))));
        submit(new MetadataCommand.UnfenceBroker(
                ref(1), List.of(LostReplica.withoutMissingLog(ORDERS, LostReplica.Cause.DISK, 0, 5))));
        submit(new MetadataCommand.ReportMissingRecords(
                ORDERS, ref(1), image.partition(ORDERS).orElseThrow().leaderEpoch(), 5));

        assertThat(eventLog.from(image.index()))
                .extracting(EventLog.Entry::text)
                .containsExactly("orders-0: an unclean epoch has begun, and committed records may be lost");
    }

    @Test
    void theOldestEventsAreForgotten() {
        IntStream.rangeClosed(1, EventLog.EVENTS_MAX).forEach(this::setRetention);

        assertThat(eventLog.from(0)).hasSize(EventLog.EVENTS_MAX);
        assertThat(eventLog.from(0).getFirst().text()).isEqualTo("all brokers: log.retention.ms=1");
    }

    @Test
    void aTopicsRetentionIsTracedToTheKeyThatSetsIt() {
        EffectiveSettingResolver sources = new EffectiveSettingResolver(
                new BrokerId(1),
                Map.of(
                        "log.retention.ms",
                        new SettingValue("", "default"),
                        "log.retention.hours",
                        new SettingValue("1", "--set")));
        TopicImage topic = image.topic("orders").orElseThrow();

        assertThat(sources.ofTopic(image, topic)).containsEntry("retention.ms", new SettingValue("3600000", "--set"));
        setRetention(5);
        assertThat(sources.ofTopic(image, topic)).containsEntry("retention.ms", new SettingValue("5", "all brokers"));
    }

    @Test
    void lagLeavesDeletedRecordsOutAndTakesAnyName() {
        GroupOffsetsSummary group = new GroupOffsetsSummary(
                "a\"\\\n", 2, Map.of(ORDERS, new CommittedOffset(10, -1, "", 0, 0, -1)), List.of());
        GroupLagCalculator.Leaders leaders = new GroupLagCalculator.Leaders() {
            @Override
            public Map<PartitionId, GroupLagCalculator.Ends> ends(Set<PartitionId> partitions) {
                return Map.of(ORDERS, new GroupLagCalculator.Ends(100, 125));
            }

            @Override
            public Map<GroupLagCalculator.OffsetInPartition, GroupLagCalculator.Unread> unread(
                    Set<GroupLagCalculator.OffsetInPartition> spots) {
                return Map.of(spots.iterator().next(), new GroupLagCalculator.Unread(70, 1_500));
            }
        };

        String labels = "{group=\"a\\\"\\\\\\n\",topic=\"orders\"}";
        assertThat(GroupLagCalculator.metrics(List.of(group), image, leaders).lines())
                .contains(
                        "lograft_group_lag_records" + labels + " 30",
                        "lograft_group_total_lag_records" + labels + " 55",
                        "lograft_group_lag_seconds" + labels + " 1.5");
    }

    @Test
    void eventsFollowAVerdictToItsEnd() {
        long start = image.index() + 1;
        HealthVerdict verdict = new HealthVerdict(
                DirectoryId.UNASSIGNED,
                HealthVerdict.Kind.STALLED_LOOP,
                "it stalls",
                HealthVerdict.Stage.ADVISED,
                1,
                15_000);
        for (HealthVerdict.Stage stage : HealthVerdict.Stage.values()) {
            submit(new MetadataCommand.JudgeBroker(ref(1), List.of(verdict.withStage(stage))));
        }
        submit(new MetadataCommand.JudgeBroker(ref(1), List.of()));

        assertThat(eventLog.from(start))
                .extracting(EventLog.Entry::text)
                .containsExactly(
                        "broker 1 is sick: it stalls (nothing moves, because health.mode is advise)",
                        "broker 1 is sick: it stalls (nothing moves, because too few brokers are better off)",
                        "broker 1 is sick: it stalls",
                        "orders-0: led by broker 2",
                        "broker 1 has recovered, and is on a probation of 15 s (the verdict was: it stalls)",
                        "broker 1 is healthy again");
    }
}
