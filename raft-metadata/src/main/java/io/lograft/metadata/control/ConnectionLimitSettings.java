package io.lograft.metadata.control;

import io.lograft.metadata.access.Subnet;
import io.lograft.metadata.command.MetadataCommand.AlterSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.BrokerId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Parses the connection limits of single hosts, and checks the limits that are changed at run time. Pure. */
public final class ConnectionLimitSettings {
    private static final String LOCK_OUT = "=0 would lock out every client, so that you could not change it back";
    private static final List<Setting<?>> OF_ADDRESSES =
            List.of(NetworkSettingTable.CONNECTIONS_PER_IP, NetworkSettingTable.CONNECTIONS_PER_IP_OVERRIDES);

    private ConnectionLimitSettings() {}

    /** Parses {@code max.connections.per.ip.overrides}. Throws IllegalArgumentException for a malformed value. */
    public static Map<String, Integer> countsByHost(String text) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (String part : text.isBlank() ? new String[0] : text.split(",", -1)) {
            int colon = part.lastIndexOf(':');
            String count = part.substring(colon + 1).strip();
            if (colon < 1 || !count.matches("[0-9]{1,10}")) {
                throw new IllegalArgumentException("\"" + part.strip() + "\" is not HOST:COUNT");
            }
            counts.put(part.substring(0, colon).strip(), Math.clamp(Long.parseLong(count), 0, Integer.MAX_VALUE));
        }
        return counts;
    }

    /**
     * Returns why an owner may not have these settings. A limit in the metadata survives restarts and overrides the
     * files, so one that admits no client could never be removed again.
     */
    static Optional<String> fault(Map<String, String> settings) {
        String overridesKey = NetworkSettingTable.CONNECTIONS_PER_IP_OVERRIDES.key();
        Map<String, Integer> overrides;
        try {
            overrides = countsByHost(settings.getOrDefault(overridesKey, ""));
        } catch (IllegalArgumentException malformed) {
            return Optional.of(overridesKey + ": " + malformed.getMessage());
        }
        // Each broker could resolve a name or an IPv6 zone differently, or not at all.
        Optional<String> name = overrides.keySet().stream()
                .filter(host -> host.contains("%") || Subnet.ofAddress(host).isEmpty())
                .findFirst();
        if (name.isPresent()) {
            return Optional.of(overridesKey + " takes only IP addresses while brokers run, not '"
                    + TopicNameAndConfigValidator.abbreviate(name.get()) + "'");
        }
        String total = NetworkSettingTable.CONNECTIONS_MAX.key();
        return isZero(settings, total) ? Optional.of(total + LOCK_OUT) : lockOutOfAddresses(settings);
    }

    /**
     * Returns why a change may not apply, if it would leave some broker without an address that may connect. The two
     * settings that decide this can come from different layers.
     *
     * @param after the image with the change
     * @param configured returns the values in the brokers' files, as far as the caller knows them
     */
    static Optional<String> lockOut(ClusterImage after, Function<Setting<?>, Optional<String>> configured) {
        for (BrokerId broker : after.brokers().keySet()) {
            BrokerSettings settings = new BrokerSettings(after, broker, configured);
            Map<String, String> layered = new LinkedHashMap<>();
            for (Setting<?> setting : OF_ADDRESSES) {
                settings.text(setting).ifPresent(value -> layered.put(setting.key(), value));
            }
            Optional<String> fault = lockOutOfAddresses(layered);
            if (fault.isPresent()) {
                return Optional.of(
                        "at broker " + broker + ", " + fault.get() + ", whose new list replaces the old one");
            }
        }
        return Optional.empty();
    }

    /**
     * Returns why a broker must refuse a client's change that locks out every client together with its file. The quorum
     * knows no files, and leaves that check to the broker. All other faults are left to the quorum.
     */
    public static Optional<String> lockOutWithFile(
            ClusterImage image, AlterSettings change, Function<Setting<?>, Optional<String>> configured) {
        if (!changesAddresses(change)) {
            return Optional.empty();
        }
        MetadataCommandResult result = DynamicSettings.alter(
                image,
                new AlterSettings(change.owner(), change.set(), change.remove(), false),
                PartitionChangeBuilder::new);
        return result.records().isEmpty()
                ? Optional.empty()
                : lockOut(image.apply(image.index() + 1, result.records()), configured);
    }

    static boolean changesAddresses(AlterSettings change) {
        return OF_ADDRESSES.stream()
                .map(Setting::key)
                .anyMatch(
                        key -> change.set().containsKey(key) || change.remove().contains(key));
    }

    private static Optional<String> lockOutOfAddresses(Map<String, String> settings) {
        String perAddress = NetworkSettingTable.CONNECTIONS_PER_IP.key();
        String overrides = NetworkSettingTable.CONNECTIONS_PER_IP_OVERRIDES.key();
        boolean admitsNone = isZero(settings, perAddress)
                && countsByHost(settings.getOrDefault(overrides, "")).values().stream()
                        .allMatch(count -> count == 0);
        return admitsNone
                ? Optional.of(perAddress + LOCK_OUT + "; admit your own address with " + overrides)
                : Optional.empty();
    }

    private static boolean isZero(Map<String, String> settings, String key) {
        return settings.containsKey(key) && Long.parseLong(settings.get(key)) == 0;
    }
}
