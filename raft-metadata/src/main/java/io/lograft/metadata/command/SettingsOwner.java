package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import java.util.Comparator;

/**
 * The entity that dynamic settings apply to: all brokers, one broker or one group, like Kafka's {@code ConfigResource}.
 * A topic's settings are stored with the topic instead.
 *
 * @param name a broker id or a group id; empty for all brokers
 */
public record SettingsOwner(Kind kind, String name) implements Comparable<SettingsOwner> {
    /** The owner of the cluster-wide defaults, which apply unless a broker has its own value. */
    public static final SettingsOwner ALL_BROKERS = new SettingsOwner(Kind.ALL_BROKERS, "");

    private static final Comparator<SettingsOwner> ORDER =
            Comparator.comparing(SettingsOwner::kind).thenComparing(SettingsOwner::name);

    /** The kinds of owner. */
    public enum Kind {
        ALL_BROKERS,
        BROKER,
        GROUP
    }

    public static SettingsOwner broker(BrokerId broker) {
        return new SettingsOwner(Kind.BROKER, broker.toString());
    }

    public static SettingsOwner group(String groupId) {
        return new SettingsOwner(Kind.GROUP, groupId);
    }

    @Override
    public int compareTo(SettingsOwner other) {
        return ORDER.compare(this, other);
    }
}
