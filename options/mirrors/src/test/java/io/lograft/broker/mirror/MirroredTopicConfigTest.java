package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataVersion;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MirroredTopicConfigTest {
    @Test
    void flushModeQuorumIsNeitherCopiedNorMissed() {
        SourceClusterClient.Settings source =
                new SourceClusterClient.Settings(Map.of("flush.mode", "quorum"), Set.of(), "");

        MirroredTopicConfig copied = MirroredTopicConfig.of(source, MetadataVersion.LATEST);

        assertThat(copied.values()).isEmpty();
        assertThat(copied.note()).isEmpty();
    }

    /** The quorum would refuse the whole topic with it. */
    @Test
    void aValueThatThisClusterDoesNotAllowIsLeftOutAndNamed() {
        SourceClusterClient.Settings source = new SourceClusterClient.Settings(
                Map.of("max.decompressed.message.bytes", "many", "retention.ms", "5"), Set.of(), "");

        MirroredTopicConfig copied = MirroredTopicConfig.of(source, MetadataVersion.LATEST);

        assertThat(copied.values()).containsOnlyKeys("retention.ms");
        assertThat(copied.note()).contains("max.decompressed.message.bytes=many");
    }
}
