package io.lograft.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The topic of transactions, whose name users could take before metadata version 5. */
final class CoordinatorTopicTest {
    private static final String NAME = "__transaction_state";

    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final CoordinatorTopic topic = new CoordinatorTopic(
            InternalTopic.TRANSACTIONS,
            metadata::image,
            metadata::submit,
            new CoordinatorTopic.Settings(4, 3, 1 << 20, ConfiguredTopicDefaults.STANDARD));

    @Test
    void aBrokerWithoutMetadataAsksClientsToTryAgain() {
        for (InternalTopic kind : InternalTopic.values()) {
            CoordinatorTopic starting = new CoordinatorTopic(
                    kind,
                    ClusterImage::empty,
                    metadata::submit,
                    new CoordinatorTopic.Settings(4, 3, 1 << 20, ConfiguredTopicDefaults.STANDARD));

            assertThat(starting.find("payments").join())
                    .isEqualTo(new LeaderLookupResult.Missing(
                            ErrorCode.COORDINATOR_NOT_AVAILABLE, CoordinatorTopic.NOT_JOINED));
        }
    }

    @Test
    void onlyBrokersCreateItAndUsersCannotDeleteOrExtendIt() {
        assertThat(createAsUser(1).error()).isEqualTo(ErrorCode.INVALID_TOPIC_NAME);

        assertThat(topic.find("payments").join()).isInstanceOf(LeaderLookupResult.Found.class);

        assertThat(createAsUser(2).error()).isEqualTo(ErrorCode.INVALID_TOPIC_NAME);
        assertThat(delete().error()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(submit(new MetadataCommand.AddPartitions(NAME, 9, 7, 0)).message())
                .contains("transactional ids would move");
    }

    @Test
    void aUsersTopicOfThatNameStaysOrdinaryAndBlocksTransactionsUntilItIsDeleted() {

        metadata.apply(List.of(MetadataRecord.TopicRecord.neverRestored(
                new TopicId(1, 1), NAME, 1, FlushMode.COMMIT, new TreeMap<>(), false)));

        assertThat(CoordinatorTopic.in(metadata.image(), InternalTopic.TRANSACTIONS))
                .isEmpty();
        assertThat(createAsUser(2).error()).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        assertThat(refusal().code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(refusal().message()).contains("a user's topic is named '" + NAME + "'");

        assertThat(delete().isOk()).isTrue();
        assertThat(topic.find("payments").join()).isInstanceOf(LeaderLookupResult.Found.class);
    }

    private LeaderLookupResult.Missing refusal() {
        return (LeaderLookupResult.Missing) topic.find("payments").join();
    }

    private MetadataCommandReply createAsUser(long id) {
        return submit(new MetadataCommand.CreateTopic(
                new TopicId(id, id), NAME, 1, 1, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false));
    }

    private MetadataCommandReply submit(MetadataCommand command) {
        return metadata.submit(command).join();
    }

    private MetadataCommandReply delete() {
        return submit(new MetadataCommand.DeleteTopic(NAME, Optional.empty()));
    }
}
