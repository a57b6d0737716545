package io.lograft.broker.app.config;

import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.metadata.setting.SecuritySettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.StorageSettingTable;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reports the effective values of the broker settings whose defaults depend on other settings or on the machine. Pure.
 */
final class DerivedSettingDefaults {
    private DerivedSettingDefaults() {}

    /** Returns the values by key. */
    static Map<String, String> of(BrokerConfig config) {
        List<String> advertised = config.network().kafka().listeners().stream()
                .map(listener -> "kafka://" + listener.advertised())
                .toList();
        Map<Setting<?>, Object> values = Map.of(
                NetworkSettingTable.ADVERTISED_ADDRESS, config.network().advertised(),
                NetworkSettingTable.ADVERTISED_LISTENERS, String.join(",", advertised),
                QuorumSettingTable.METADATA_VOTERS, config.quorum().self(),
                QuorumSettingTable.ELECTION_TIMEOUT_MIN,
                        config.metadata().timings().electionMinMs(),
                QuorumSettingTable.ELECTION_TIMEOUT_MAX,
                        config.metadata().timings().electionMaxMs(),
                StorageSettingTable.RECOVERY_THREADS, config.storage().recoveryThreads(),
                ReplicationSettingTable.SESSION_TIMEOUT, config.sessionTimeout().toMillis(),
                GroupSettingTable.CONSUMER_SESSION, config.groups().settings().consumerSessionMs(),
                SecuritySettingTable.SECURITY_MODE, config.security().mode().word());
        return values.entrySet().stream()
                .collect(Collectors.toMap(
                        value -> value.getKey().key(), value -> value.getValue().toString()));
    }
}
