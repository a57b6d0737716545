package io.lograft.broker.queue.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class QueueSettingsResolverTest {
    private static final long NOW_MS = 1_800_000_000_000L;

    @Test
    void aQueueWithoutStateStartsAtTheFirstRecordForADayAfterARestore() {
        TopicId jobs = new TopicId(1, 1);
        FuzzedMetadata metadata = new FuzzedMetadata();
        metadata.topic(jobs, "jobs", 1);
        ClusterImage restored = MetadataBackupRestorer.of(metadata.image(), NOW_MS);
        QueueSettingsResolver settings = new QueueSettingsResolver(BrokerSettings.DEFAULTS);

        assertThat(settings.start(restored, "mail", jobs, NOW_MS)).isEqualTo(new Position.Earliest());
        assertThat(settings.start(
                        restored, "mail", jobs, NOW_MS + Duration.ofDays(1).toMillis()))
                .isEqualTo(new Position.Latest());
    }
}
