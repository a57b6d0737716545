package io.lograft.broker.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.runtime.PeerLogStartLookup;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.model.TopicId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What OffsetFetch answers after a failover or a restore. The group has committed only in partition 0. */
final class MissingOffsetsTest {
    private static final long COMMITTED = 70;
    private static final long LOG_START = 40;
    private static final List<Integer> PARTITIONS = List.of(0, 1, 99);

    private final ServedBroker broker = new ServedBroker();

    @BeforeEach
    void prepare() {
        broker.findLogStartsBy((_, partitions) -> CompletableFuture.completedFuture(
                partitions.stream().collect(Collectors.toMap(id -> id, _ -> LOG_START))));
        commit(COMMITTED, -1);
    }

    private void commit(long offset, int leaderEpoch) {
        broker.ask(
                ApiKeys.OFFSET_COMMIT,
                new OffsetCommitRequestData()
                        .setGroupId("billing")
                        .setGenerationIdOrMemberEpoch(-1)
                        .setTopics(List.of(new OffsetCommitRequestTopic()
                                .setTopicId(KafkaMetadataView.uuid(FuzzedBroker.TOPIC))
                                .setPartitions(List.of(new OffsetCommitRequestPartition()
                                        .setCommittedOffset(offset)
                                        .setCommittedLeaderEpoch(leaderEpoch))))));
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMissingOffsetIsThatOfTheFirstRecord(boolean mustBeStable) {
        set(EarliestResetPeriod.from(ServedBroker.WALL_MS));

        assertThat(offsets(fetch(named(), mustBeStable))).containsExactly(COMMITTED, LOG_START, -1L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 7})
    void olderClientsGetItToo(int version) {
        set(EarliestResetPeriod.from(ServedBroker.WALL_MS, List.of(ServedBroker.TOPIC)));

        OffsetFetchResponseData response = broker.exchange(
                broker.connect(),
                version,
                new OffsetFetchRequestData()
                        .setGroupId("billing")
                        .setTopics(List.of(new OffsetFetchRequestTopic()
                                .setName(ServedBroker.TOPIC)
                                .setPartitionIndexes(PARTITIONS))));

        assertThat(response.topics().getFirst().partitions())
                .extracting(OffsetFetchResponsePartition::committedOffset)
                .containsExactly(COMMITTED, LOG_START, -1L);
    }

    @Test
    void anOffsetStaysMissingInOtherTopicsAndAfterADay() {
        set(EarliestResetPeriod.from(ServedBroker.WALL_MS, List.of("invoices")));
        assertThat(offsets(fetch(named(), true))).containsExactly(COMMITTED, -1L, -1L);

        set(EarliestResetPeriod.from(ServedBroker.WALL_MS - Duration.ofDays(1).toMillis()));
        assertThat(offsets(fetch(named(), true))).containsExactly(COMMITTED, -1L, -1L);
    }

    @Test
    void aMirrorsOffsetCountsAsMissingOnlyIfItsRecordIsDeleted() {
        set(EarliestResetPeriod.from(ServedBroker.WALL_MS));

        commit(LOG_START - 1, CommittedOffset.MIRRORED);
        assertThat(offsets(fetch(named(), true))).startsWith(LOG_START);
        commit(LOG_START + 1, CommittedOffset.MIRRORED);
        assertThat(offsets(fetch(named(), true))).startsWith(LOG_START + 1);
        commit(LOG_START - 1, 0);
        assertThat(offsets(fetch(named(), true))).startsWith(LOG_START - 1);
    }

    /** Mirrors have stored their offsets in this form below metadata version 8. */
    @Test
    void soDoesAnOffsetWithoutALeaderEpochIfItsTopicWasMirrored() {
        set(EarliestResetPeriod.from(ServedBroker.WALL_MS));
        commit(LOG_START - 1, -1);
        assertThat(offsets(fetch(named(), true))).startsWith(LOG_START - 1);

        TopicId topic = FuzzedBroker.TOPIC;
        broker.metadata()
                .apply(List.of(new MetadataRecord.LinkRecord(
                        TopicLink.of(topic, "east", new TopicLink.Origin(topic, List.of("source"))))));

        assertThat(offsets(fetch(named(), true))).startsWith(LOG_START);
    }

    /** A mirror and Kafka's tools ask for all offsets. */
    @Test
    void theListOfAllOffsetsHasOnlyCommits() {
        set(EarliestResetPeriod.from(ServedBroker.WALL_MS));

        assertThat(offsets(fetch(null, true))).containsExactly(COMMITTED);
    }

    @Test
    void theConsumerAsksAgainWhileTheFirstRecordIsUnknown() {
        set(EarliestResetPeriod.from(ServedBroker.WALL_MS));
        broker.findLogStartsBy(new PeerLogStartLookup(_ -> Optional.empty()));

        assertThat(Errors.forCode(fetch(named(), true).errorCode())).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    private void set(EarliestResetPeriod period) {
        MetadataCommand change = new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS,
                new TreeMap<>(Map.of(GroupSettingTable.EARLIEST_RESET.key(), period.toString())),
                new TreeSet<>(),
                false);
        assertThat(broker.metadata().submit(change).join().isOk()).isTrue();
    }

    private static List<OffsetFetchRequestTopics> named() {
        return List.of(new OffsetFetchRequestTopics()
                .setTopicId(KafkaMetadataView.uuid(FuzzedBroker.TOPIC))
                .setPartitionIndexes(PARTITIONS));
    }

    private OffsetFetchResponseGroup fetch(List<OffsetFetchRequestTopics> topics, boolean mustBeStable) {
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setRequireStable(mustBeStable)
                .setGroups(List.of(
                        new OffsetFetchRequestGroup().setGroupId("billing").setTopics(topics)));
        return ((OffsetFetchResponseData) broker.ask(ApiKeys.OFFSET_FETCH, request))
                .groups()
                .getFirst();
    }

    private static List<Long> offsets(OffsetFetchResponseGroup group) {
        return group.topics().getFirst().partitions().stream()
                .map(OffsetFetchResponsePartitions::committedOffset)
                .toList();
    }
}
