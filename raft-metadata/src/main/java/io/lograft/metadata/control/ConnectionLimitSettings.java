package io.lograft.metadata.control;

import io.lograft.metadata.access.Subnet;
import io.lograft.metadata.setting.NetworkSettingTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Parses the connection limits of single hosts, and checks the limits that are changed at run time. Pure. */
public final class ConnectionLimitSettings {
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
        String lockOut = "=0 would lock out every client, so that you could not change it back";
        String total = NetworkSettingTable.CONNECTIONS_MAX.key();
        if (isZero(settings, total)) {
            return Optional.of(total + lockOut);
        }
        String perAddress = NetworkSettingTable.CONNECTIONS_PER_IP.key();
        return isZero(settings, perAddress) && overrides.values().stream().allMatch(count -> count == 0)
                ? Optional.of(perAddress + lockOut + "; admit your own address with " + overridesKey)
                : Optional.empty();
    }

    private static boolean isZero(Map<String, String> settings, String key) {
        return settings.containsKey(key) && Long.parseLong(settings.get(key)) == 0;
    }
}
