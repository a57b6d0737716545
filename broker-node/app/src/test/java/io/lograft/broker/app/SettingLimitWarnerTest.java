package io.lograft.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class SettingLimitWarnerTest {
    @Test
    void aStoredValueBeyondTheLimitIsNamedWhenItArrivesAndAtEachStart() {
        FuzzedMetadata metadata = new FuzzedMetadata();
        metadata.topic(FuzzedBroker.TOPIC, "scans", 1);
        List<String> warnings = new ArrayList<>();
        SettingLimitWarner excesses = new SettingLimitWarner(warnings::add);
        for (Map<String, String> change :
                List.of(Map.of("max.message.bytes", "52428800"), Map.of("retention.ms", "\uff18\uff16"))) {
            ClusterImage before = metadata.image();
            metadata.tell((index, records, now) -> excesses.imageChanged(before, now, Optional.of(records)));
            metadata.submit(new MetadataCommand.AlterTopic("scans", new TreeMap<>(change), new TreeSet<>(), false));
        }
        excesses.imageChanged(ClusterImage.empty(), metadata.image(), Optional.empty());

        assertThat(warnings)
                .hasSize(2)
                .containsOnly(
                        "topic scans: max.message.bytes=52428800 is beyond what Lograft supports, so 16773120 applies");
    }
}
