package io.lograft.broker.remote.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.ProbeTopicNames;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class MetadataBackupChangeFilterTest {
    @Test
    void aProbeCausesNoBackup() {
        ClusterImage before = withTopic(ClusterImage.empty(), new TopicId(1, 1), "orders", false);
        TopicId id = new TopicId(2, 2);
        String name = ProbeTopicNames.of(new BrokerId(1), id);

        assertThat(MetadataBackupChangeFilter.of(withTopic(before, id, name, true)))
                .isEqualTo(MetadataBackupChangeFilter.of(before))
                .isNotEqualTo(MetadataBackupChangeFilter.of(withTopic(before, id, name, false)));
    }

    private static ClusterImage withTopic(ClusterImage image, TopicId id, String name, boolean isInternal) {
        return image.apply(
                image.index() + 1,
                List.of(MetadataRecord.TopicRecord.neverRestored(
                        id, name, 1, FlushMode.COMMIT, new TreeMap<>(), isInternal)));
    }
}
