package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingChangeTest {
    @ParameterizedTest
    @CsvSource({
        "retention.ms, 7d, 604800000",
        "retention.ms, 604800000, 604800000",
        "retention.ms, -1, -1",
        "retention.bytes, 10GB, 10737418240",
        "segment.ms, 1 h, 3600000",
        "segment.ms, -1, 9223372036854775807",
        "max.compaction.lag.ms, -1, 9223372036854775807",
        "max.message.bytes, 1_000_000, 1000000",
        "max.message.bytes, 52428800, 16773120",
        "flush.mode, OS, os",
        "cleanup.policy, Compact, compact",
        "cleanup.policy, ' ', ''",
        "min.insync.replicas, ' 2 ', 2",
        "min.cleanable.dirty.ratio, 0.3, 0.3",
        "min.cleanable.dirty.ratio, .5, 0.5",
        "min.cleanable.dirty.ratio, 1e-2, 0.01",
        "min.cleanable.dirty.ratio, 1.0E-4, 1.0E-4",
        "min.cleanable.dirty.ratio, 0.0012345678901234567, 0.0012345678901234567",
        "preallocate, TRUE, true",
    })
    void theQuorumGetsPlainValues(String key, String written, String plain) {
        assertThat(change(Map.of(key, written)).set()).containsExactly(Map.entry(key, plain));
        assertThat(TopicNameAndConfigValidator.checkConfigs(new TreeMap<>(Map.of(key, plain)), MetadataVersion.LATEST))
                .isEmpty();
    }

    @Test
    void unparsableValuesAndUnknownKeysArePassedOnUnchanged() {
        Map<String, String> odd = Map.of("retention.ms", "soon", "retention.bytes", "7d", "no.such.ms", "1 month");
        assertThat(change(odd).set()).isEqualTo(odd);
    }

    @Test
    void anEmptyValueIsTheDefault() {
        SettingChange change = change(Map.of("retention.ms", "", "segment.bytes", "1MB"));
        assertThat(change.set()).containsExactly(Map.entry("segment.bytes", "1048576"));
        assertThat(change.removed()).containsExactly("retention.ms");
    }

    @Test
    void settingsOfBrokersMayHaveKafkasNamesAndUnits() {
        Map<String, String> written =
                Map.of("log.message.timestamp.type", "logappendtime", "log.roll.ms", "-1", "log.retention.ms", "1d");
        assertThat(SettingChange.of(SettingsOwner.ALL_BROKERS, written, List.of("message.timestamp.type")))
                .satisfies(change -> assertThat(change.removed()).isEmpty())
                .extracting(SettingChange::set)
                .isEqualTo(Map.of(
                        "message.timestamp.type",
                        "LogAppendTime",
                        "log.roll.ms",
                        "9223372036854775807",
                        "log.retention.ms",
                        "86400000"));
    }

    private static SettingChange change(Map<String, String> written) {
        return SettingChange.ofTopic(written, List.of());
    }
}
