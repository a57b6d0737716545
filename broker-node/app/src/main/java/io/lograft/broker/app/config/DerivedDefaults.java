package io.lograft.broker.app.config;

import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads back the values of the settings whose defaults follow from other settings or from the machine. Pure. */
final class DerivedDefaults {
    private DerivedDefaults() {}

    /** By key. */
    static Map<String, String> of(BrokerConfig config) {
        List<String> advertised = config.network().kafka().listeners().stream()
                .map(listener -> "kafka://" + listener.advertised())
                .toList();
        Map<Setting<?>, Object> values = Map.of(
                SettingTable.ADVERTISED_ADDRESS, config.network().advertised(),
                SettingTable.ADVERTISED_LISTENERS, String.join(",", advertised),
                SettingTable.METADATA_VOTERS, config.quorum().self(),
                SettingTable.ELECTION_TIMEOUT_MIN, config.metadata().timings().electionMinMs(),
                SettingTable.ELECTION_TIMEOUT_MAX, config.metadata().timings().electionMaxMs(),
                SettingTable.RECOVERY_THREADS, config.storage().recoveryThreads(),
                SettingTable.SESSION_TIMEOUT, config.liveness().sessionTimeout().toMillis(),
                SettingTable.CONSUMER_SESSION, config.groups().settings().consumerSessionMs(),
                SettingTable.SECURITY_MODE, config.security().mode().word());
        return values.entrySet().stream()
                .collect(Collectors.toMap(
                        value -> value.getKey().key(), value -> value.getValue().toString()));
    }
}
