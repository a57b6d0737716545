package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import java.util.Comparator;

/**
 * The owner of settings that are changed while brokers run. A topic's settings are stored with the topic.
 *
 * @param name a broker id or a group id; empty for all brokers
 */
public record SettingsOwner(Kind kind, String name) implements Comparable<SettingsOwner> {
    /** Holds for each broker that has no setting of its own. */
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
