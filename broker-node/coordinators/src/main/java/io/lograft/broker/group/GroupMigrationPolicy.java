package io.lograft.broker.group;

/** The values of {@code group.consumer.migration.policy}: how a group with members may change its protocol. */
public enum GroupMigrationPolicy {
    BIDIRECTIONAL,
    /** Only from the classic protocol to the consumer protocol. */
    UPGRADE,
    /** Only from the consumer protocol to the classic protocol. */
    DOWNGRADE,
    DISABLED;

    boolean allowsUpgrade() {
        return this == BIDIRECTIONAL || this == UPGRADE;
    }

    boolean allowsDowngrade() {
        return this == BIDIRECTIONAL || this == DOWNGRADE;
    }
}
