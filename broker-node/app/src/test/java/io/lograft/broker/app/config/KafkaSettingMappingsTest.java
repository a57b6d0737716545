package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.lograft.metadata.setting.Setting;
import io.lograft.model.SettingUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds the table, and the suggestions for unknown keys, to every setting that a broker of Kafka has. */
class KafkaSettingMappingsTest {
    private static final List<String> KEYS = List.copyOf(BrokerConfigKeys.ALL.keySet());

    private static final List<ConfigDef.ConfigKey> KAFKA =
            List.copyOf(new TreeMap<>(KafkaConfig.configDef().configKeys()).values());

    @Test
    void everySettingOfKafkaHasOneFate() {
        assertThat(KAFKA).hasSizeGreaterThan(300);
        for (ConfigDef.ConfigKey kafka : KAFKA) {
            boolean isInTable = KafkaSettingMappings.find(kafka.name, "x").isPresent();
            assertThat(isInTable).as(kafka.name).isNotEqualTo(KEYS.contains(kafka.name));
        }
    }

    @Test
    void whatReplacesASettingHasItsUnitAndTakesItsDefault() throws Exception {
        for (ConfigDef.ConfigKey kafka : KAFKA) {
            Optional<KafkaSettingMappings.Row> row = KafkaSettingMappings.find(kafka.name, "60")
                    .filter(found -> !found.key().isEmpty());
            if (row.isEmpty()) {
                continue;
            }
            Setting<?> own = BrokerConfigKeys.ALL.get(row.get().key());
            String advice = row.get().advice("60");
            if (advice.matches(".*=60[a-z]+")) {
                String converted = advice.substring(advice.indexOf('=') + 1);
                assertThat(SettingUnit.of(own.key()).parse(converted))
                        .as(kafka.name)
                        .isEqualTo(SettingUnit.MILLISECONDS.parse(60 + "min"));
                assertThat(SettingUnit.of(kafka.name)).isEqualTo(SettingUnit.MINUTES);
                continue;
            }
            assertThat(SettingUnit.of(own.key())).as(kafka.name).isEqualTo(SettingUnit.of(kafka.name));
            if (advice.equals("write " + own.key()) && kafka.hasDefault() && kafka.defaultValue != null) {
                own.read(ConfigDef.convertToString(kafka.defaultValue, kafka.type));
            }
        }
    }

    @Test
    void eachDefaultOfKafkaIsAllowedByItself() throws Exception {
        // These have another form here, or a default that stands for "not set".
        Set<String> different = Set.of("listeners", "broker.id", "process.roles");
        for (ConfigDef.ConfigKey kafka : KAFKA) {
            if (KEYS.contains(kafka.name)
                    && !different.contains(kafka.name)
                    && kafka.hasDefault()
                    && kafka.defaultValue != null) {
                String set = kafka.name + "=" + ConfigDef.convertToString(kafka.defaultValue, kafka.type);
                assertThatCode(() -> ConfigLoader.load(Optional.empty(), Map.of(), List.of(set)))
                        .doesNotThrowAnyException();
            }
        }
    }

    @Test
    void noSettingOfKafkaIsTakenForASlipOfAnother() {
        for (ConfigDef.ConfigKey kafka : KAFKA) {
            Optional<String> near = ConfigKeySuggester.nearest(kafka.name, KEYS);
            if (KEYS.contains(kafka.name)) {
                assertThat(near).contains(kafka.name);
            } else if (near.isPresent()) {
                assertThat(KafkaSettingMappings.find(kafka.name, "x")
                                .orElseThrow()
                                .key())
                        .as(kafka.name + " is near " + near.get())
                        .isEqualTo(near.get());
            }
        }
    }

    @Test
    @Tag("slow")
    void aSlipInASettingOfKafkaChangesNeitherUnitNorMeaning() {
        for (ConfigDef.ConfigKey kafka : KAFKA) {
            String replacement = KafkaSettingMappings.find(kafka.name, "x")
                    .map(KafkaSettingMappings.Row::key)
                    .orElse(kafka.name);
            for (int i = 0; i < kafka.name.length(); i++) {
                String slip = kafka.name.substring(0, i) + kafka.name.substring(i + 1);
                ConfigKeySuggester.nearest(slip, KEYS)
                        .ifPresent(near -> assertThat(near).as(slip).isEqualTo(replacement));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "brokr.id, broker.id",
        "BROKER.ID, broker.id",
        "broker_id, broker.id",
        "brokerId, broker.id",
        "num.partition, num.partitions",
        "log.rentention.ms, log.retention.ms",
        "log.retenion.hours, log.retention.hours",
        "log.dris, log.dirs",
        "metadata.voter, metadata.voters",
        "listener, listeners",
        "log.retention.minutes, ",
        "log.retention.days, ",
        "group.mid.session.timeout.ms, ",
        "x, ",
    })
    void onlyASlipIsCorrected(String written, String meant) {
        assertThat(ConfigKeySuggester.nearest(written, KEYS)).isEqualTo(Optional.ofNullable(meant));
    }

    @Test
    void settingsThatAskForWhatIsSoAnywayArePassedOver() {
        assertThat(KafkaSettingMappings.find("unclean.leader.election.enable", "false"))
                .get()
                .matches(KafkaSettingMappings.Row::isIgnored);
        assertThat(KafkaSettingMappings.find("unclean.leader.election.enable", "true"))
                .get()
                .matches(row -> !row.isIgnored());
        assertThat(KafkaSettingMappings.find("node.id", "a:b").orElseThrow().advice("a:b"))
                .contains("broker.id=N");
    }
}
