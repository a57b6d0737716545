package io.lograft.cli.broker;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HarmfulUpgradeCheckTest {
    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final String QUEUES = InternalTopic.QUEUES.topicName();

    @Test
    void aStandbyWithQueuesOfItsOwnMustPauseItsMirror() throws ConfigException {
        assertThatThrownBy(standby(6, Mirror.State.RUNNING, QUEUES)::check)
                .hasMessageContaining("lograft mirror pause east");

        assertThatCode(standby(6, Mirror.State.PAUSED, QUEUES)::check).doesNotThrowAnyException();
        assertThatCode(standby(7, Mirror.State.RUNNING, QUEUES)::check).doesNotThrowAnyException();
        assertThatCode(standby(6, Mirror.State.RUNNING, InternalTopic.TRANSACTIONS.topicName())::check)
                .doesNotThrowAnyException();
    }

    private static HarmfulUpgradeCheck standby(int metadataVersion, Mirror.State state, String internalTopic)
            throws ConfigException {
        Mirror mirror = new Mirror(
                "east",
                new Mirror.Source("east:9092", "", "source", ""),
                new Mirror.Selection(List.of(".*"), List.of(), List.of()),
                0,
                false,
                state);
        ClusterImage image = ClusterImage.empty()
                .apply(
                        1,
                        List.of(
                                new MetadataRecord.ClusterRecord("west", metadataVersion, false, false),
                                topic(ORDERS, "orders", false),
                                topic(new TopicId(2, 2), internalTopic, true),
                                new MetadataRecord.MirrorRecord(mirror),
                                new MetadataRecord.LinkRecord(TopicLink.of(
                                        ORDERS, "east", new TopicLink.Origin(ORDERS, List.of("source"))))));
        return new HarmfulUpgradeCheck(ConfigLoader.load(Optional.empty(), Map.of(), List.of()), image);
    }

    private static MetadataRecord topic(TopicId id, String name, boolean isInternal) {
        return new MetadataRecord.TopicRecord(
                id, name, 1, FlushMode.COMMIT, new TreeMap<>(), isInternal, TopicGrowth.NONE, 0, 0);
    }
}
