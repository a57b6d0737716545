package io.lograft.metadata.setting;

/** The sections of the settings reference, in the order in which they appear. */
public enum SettingSection {
    NETWORK("Identity and network"),
    QUORUM("Metadata quorum"),
    TOPICS("Topics"),
    POLICIES("Topic policies"),
    STORAGE("Logs on disk"),
    RETENTION("Retention and compaction"),
    REMOTE("Remote storage"),
    RECORDS("Records"),
    SCHEMAS("Schema validation"),
    REPLICATION("Replication"),
    HEALTH("Sick brokers"),
    BALANCE("Healing and balancing"),
    GROUPS("Consumer groups"),
    TRANSACTIONS("Transactions"),
    QUEUES("Queues"),
    MIRRORS("Mirrors"),
    OPERATIONS("Operations"),
    SECURITY("Security"),
    COMPATIBILITY("Settings for compatibility with Kafka");

    private final String title;

    SettingSection(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }
}
