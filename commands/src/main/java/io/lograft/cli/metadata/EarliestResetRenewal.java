package io.lograft.cli.metadata;

import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Operations;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Begins the {@link EarliestResetPeriod} of restored metadata again when its groups can start. A recovery may take longer
 * than that period.
 */
record EarliestResetRenewal(Admin admin) {
    /** Renews it if partitions wait for their elections, and returns the note on it. */
    Optional<String> beforeElections() {
        ClusterDescription cluster = admin.describeCluster();
        return cluster.gaps().awaitsResume() ? renew(cluster) : Optional.empty();
    }

    /** Renews it if groups wait for the operator, and returns the note on it. */
    Optional<String> beforeConfirmation() {
        ClusterDescription cluster = admin.describeCluster();
        return setting(cluster, RetentionSettingTable.UNCONFIRMED_METADATA.key())
                .flatMap(_ -> renew(cluster));
    }

    /** Older voters refuse the setting, so the time that the restore has set stays. */
    private Optional<String> renew(ClusterDescription cluster) {
        String key = GroupSettingTable.EARLIEST_RESET.key();
        if (!Feature.EARLIEST_RESET.isSupportedAt(cluster.metadataVersion())) {
            return setting(cluster, key)
                    .map(GroupSettingTable.EARLIEST_RESET::read)
                    .map(EarliestResetPeriod::note);
        }
        EarliestResetPeriod period = renewed(setting(cluster, key), System.currentTimeMillis());
        admin.operations().alterBrokers(Map.of(key, period.toString()), List.of());
        return Optional.of(period.note());
    }

    /** Returns the period that begins now, and does not end before the one that is set. */
    static EarliestResetPeriod renewed(Optional<String> setting, long wallMs) {
        return EarliestResetPeriod.from(wallMs).including(setting.map(GroupSettingTable.EARLIEST_RESET::read));
    }

    private Optional<String> setting(ClusterDescription cluster, String key) {
        return cluster.brokers().stream()
                .filter(broker -> !broker.isFenced())
                .limit(1)
                .flatMap(broker -> admin.operations().brokerSettings(broker.id()).stream())
                .filter(setting ->
                        setting.name().equals(key) && !setting.value().isEmpty())
                .map(Operations.Setting::value)
                .findFirst();
    }
}
