package io.lograft.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.migration.ImportedTopicRetention.Layer;
import io.lograft.cli.migration.ImportedTopicRetention.Origin;
import io.lograft.client.Operations.Setting;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportedTopicRetentionTest {
    private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");

    /** The partition has 1,000 bytes, and its oldest records are 30 days old. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "KAFKA   | segment.ms      | 1       | retention.ms=604800000 (from this cluster's default) deletes its oldest records, which are 30 days old",
                "KAFKA   | retention.ms    | 1000    | retention.ms=1000 (from Kafka) deletes",
                "KAFKA   | retention.ms    | -1      |",
                "KAFKA   | cleanup.policy  | compact |",
                "KAFKA   | cleanup.policy  | ''      |",
                "TOPIC   | retention.ms    | 31d     |",
                "OPTION  | retention.ms    | 1d      |",
                "OPTION  | retention.bytes | 10      | retention.ms=604800000",
                "CLUSTER | cleanup.policy  | compact | keeps only the last record of each key",
            })
    void aLossIsNamedUnlessAnOptionAsksForIt(Origin origin, String key, String value, String loss) {
        Optional<String> found = lossOf(new Layer(origin, Map.of(key, value)));
        if (loss == null) {
            assertThat(found).isEmpty();
        } else {
            assertThat(found).get().asString().contains(loss);
        }
    }

    @Test
    void aLimitOfSizeIsALossToo() {
        assertThat(lossOf(new Layer(Origin.KAFKA, Map.of("retention.ms", "-1", "retention.bytes", "999"))))
                .contains("retention.bytes=999 (from Kafka) deletes the oldest records of its 1000 bytes");
    }

    private static Optional<String> lossOf(Layer layer) {
        return ImportedTopicRetention.of(layer, new Layer(Origin.CLUSTER, ImportedTopicRetention.STANDARD))
                .unintendedLoss(Optional.of(NOW.minus(Duration.ofDays(30))), 1_000, NOW);
    }

    @Test
    void millisecondsCountBeforeHours() {
        Setting hours = new Setting("log.retention.hours", "2", "default");
        assertThat(ImportedTopicRetention.defaults(List.of(hours, new Setting("log.retention.ms", "", "default"))))
                .containsEntry("retention.ms", "7200000");
        assertThat(ImportedTopicRetention.defaults(
                        List.of(hours, new Setting("log.retention.ms", "-1", "all brokers"))))
                .containsEntry("retention.ms", "-1");
    }
}
