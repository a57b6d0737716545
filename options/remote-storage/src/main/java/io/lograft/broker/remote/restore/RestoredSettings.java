package io.lograft.broker.remote.restore;

import io.lograft.access.AccessEntry;
import io.lograft.access.StoredPassword;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.remote.format.BackedUpRetentionSettings;
import io.lograft.metadata.codec.MetadataCommandSplitter;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.control.SettingLayers;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The settings, users, ACLs and quotas that a restore adds to a cluster from a backup. Entries that the cluster already
 * has are not overwritten. Pure.
 */
record RestoredSettings(ClusterImage saved, ClusterImage present) {
    /** These fit the former machines and network. In another, they could lock out every client, and the operator too. */
    private static final Set<String> CONNECTION_LIMITS = Set.of(
            NetworkSettingTable.CONNECTIONS_MAX.key(),
            NetworkSettingTable.CONNECTIONS_PER_IP.key(),
            NetworkSettingTable.CONNECTIONS_PER_IP_OVERRIDES.key(),
            NetworkSettingTable.CONNECTION_RATE_MAX.key());

    /** Returns the connection limits that were set for all brokers at run time, which a restore leaves out. */
    static SortedMap<String, String> connectionLimits(ClusterImage saved) {
        SortedMap<String, String> limits = new TreeMap<>(saved.settings(SettingsOwner.ALL_BROKERS));
        limits.keySet().retainAll(CONNECTION_LIMITS);
        return limits;
    }

    /**
     * Returns the commands that add the missing settings. Per-broker settings are skipped, because the ids may now
     * belong to other machines.
     */
    List<MetadataCommand> settings() {
        List<MetadataCommand> commands = new ArrayList<>();
        for (SettingsOwner owner : saved.settingsOwners()) {
            SortedMap<String, String> missing = new TreeMap<>(saved.settings(owner));
            missing.keySet().removeAll(present.settings(owner).keySet());
            // The files of this cluster's brokers apply, not those of the lost ones.
            missing.keySet().removeIf(key -> DurabilityDefaults.ofFileKey(key).isPresent());
            missing.keySet().removeAll(CONNECTION_LIMITS);
            missing.remove(RetentionSettingTable.UNCONFIRMED_METADATA.key());
            missing.remove(GroupSettingTable.EARLIEST_RESET.key());
            if (owner.kind() != SettingsOwner.Kind.BROKER && !missing.isEmpty()) {
                commands.add(new MetadataCommand.AlterSettings(owner, missing, new TreeSet<>(), false));
            }
        }
        return commands;
    }

    /**
     * Returns the topic defaults that will apply once the backup's settings are restored, on brokers with the given
     * cleanup configuration.
     */
    Map<String, String> topicDefaults(CleanupConfig configured) {
        Map<String, String> defaults = SettingLayers.topicDefaults(saved);
        defaults.putAll(SettingLayers.topicDefaults(present));
        return BackedUpRetentionSettings.withDefaults(defaults, configured);
    }

    /** Returns the missing users, ACLs and quotas, in parts that each fit into a command. */
    List<List<AccessEntry>> access() {
        Map<String, List<AccessEntry>> missing = units(saved);
        missing.keySet().removeAll(units(present).keySet());
        return MetadataCommandSplitter.of(
                        List.copyOf(missing.values()), part -> new MetadataCommand.AlterAccess(joined(part), List.of()))
                .stream()
                .map(RestoredSettings::joined)
                .filter(part -> !part.isEmpty())
                .toList();
    }

    /** A user's hashes count as one, or a new password would get an old one beside it. */
    private static Map<String, List<AccessEntry>> units(ClusterImage image) {
        return image.access().values().stream()
                .collect(Collectors.groupingBy(
                        entry -> entry instanceof StoredPassword password
                                ? "password of " + password.user()
                                : entry.key(),
                        TreeMap::new,
                        Collectors.toList()));
    }

    private static List<AccessEntry> joined(Collection<List<AccessEntry>> units) {
        return units.stream().flatMap(List::stream).toList();
    }
}
