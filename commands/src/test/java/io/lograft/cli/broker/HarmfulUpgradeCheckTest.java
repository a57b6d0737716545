package io.lograft.cli.broker;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.host.MetadataCopyFile;
import io.lograft.client.fake.FakeCluster;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumRestore;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HarmfulUpgradeCheckTest {
    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final String QUEUES = InternalTopic.QUEUES.topicName();

    @Test
    void aStandbyWithQueuesOfItsOwnMustPauseItsMirror() throws ConfigException {
        assertThatThrownBy(standby(6, Mirror.State.RUNNING, QUEUES)::checkQueues)
                .hasMessageContaining("lograft mirror pause east");

        assertThatCode(standby(6, Mirror.State.PAUSED, QUEUES)::checkQueues).doesNotThrowAnyException();
        assertThatCode(standby(7, Mirror.State.RUNNING, QUEUES)::checkQueues).doesNotThrowAnyException();
        assertThatCode(standby(6, Mirror.State.RUNNING, InternalTopic.TRANSACTIONS.topicName())::checkQueues)
                .doesNotThrowAnyException();
    }

    @Test
    void aLaggingBrokerMayJoinAClusterThatIsRaisedAlready(@TempDir Path root) throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.clusterId = "west";
            OldClusterGuard guard = new OldClusterGuard(configOfOldStandby(root, cluster));

            cluster.metadataVersion = 6;
            assertThatThrownBy(guard::check).hasMessageContaining("lograft mirror pause east");
            cluster.metadataVersion = MetadataVersion.OLDEST_SERVED;
            assertThatCode(guard::check).doesNotThrowAnyException();
        }
    }

    @Test
    void theCopyIsJudgedIfTheMetadataDirectoryCannotBeRead(@TempDir Path root) throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            BrokerConfig config = configOfOldStandby(root, cluster);
            QuorumConfig quorum = BrokerDirectoryLayout.quorum(config);
            Files.createDirectories(quorum.dir().resolve("raft/" + new UUID(1, 1) + "/current/log_0-1"));
            assertThatThrownBy(() -> QuorumRestore.salvage(quorum)).isInstanceOf(IOException.class);

            assertThatThrownBy(new OldClusterGuard(config)::check).hasMessageContaining("lograft mirror pause east");
        }
    }

    private static BrokerConfig configOfOldStandby(Path root, FakeCluster voter) throws IOException, ConfigException {
        Path logs = Files.createDirectory(root.resolve("logs"));
        Files.writeString(logs.resolve("meta.properties"), "broker.epoch=1\n");
        Files.write(
                logs.resolve(MetadataCopyFile.NAME),
                new MetadataBackup(image(6, Mirror.State.RUNNING, QUEUES), 0).toBytes());
        return ConfigLoader.load(
                Optional.empty(),
                Map.of(),
                List.of(
                        "broker.id=2",
                        "log.dirs=" + logs,
                        "metadata.dir=" + root.resolve("metadata"),
                        "metadata.voters=1@" + voter.bootstrap().replace(":", ":7401/")));
    }

    private static HarmfulUpgradeCheck standby(int metadataVersion, Mirror.State state, String internalTopic)
            throws ConfigException {
        return new HarmfulUpgradeCheck(
                ConfigLoader.load(Optional.empty(), Map.of(), List.of()), image(metadataVersion, state, internalTopic));
    }

    private static ClusterImage image(int metadataVersion, Mirror.State state, String internalTopic) {
        Mirror mirror = new Mirror(
                "east",
                new Mirror.Source("east:9092", "", "source", ""),
                new Mirror.Selection(List.of(".*"), List.of(), List.of()),
                0,
                false,
                state);
        return ClusterImage.empty()
                .apply(
                        1,
                        List.of(
                                new MetadataRecord.ClusterRecord("west", metadataVersion, false, false),
                                topic(ORDERS, "orders", false),
                                topic(new TopicId(2, 2), internalTopic, true),
                                new MetadataRecord.MirrorRecord(mirror),
                                new MetadataRecord.LinkRecord(TopicLink.of(
                                        ORDERS, "east", new TopicLink.Origin(ORDERS, List.of("source"))))));
    }

    private static MetadataRecord topic(TopicId id, String name, boolean isInternal) {
        return new MetadataRecord.TopicRecord(
                id, name, 1, FlushMode.COMMIT, new TreeMap<>(), isInternal, TopicGrowth.NONE, 0, 0);
    }
}
