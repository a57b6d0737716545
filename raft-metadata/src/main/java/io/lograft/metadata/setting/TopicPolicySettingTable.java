package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.list;
import static io.lograft.metadata.setting.AllowedSettingValues.text;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME;

/**
 * Defines the {@code topic.policy.*} settings, which restrict the topics that clients may create or change.
 *
 * <p>Some values are regular expressions or lists of rules, which are parsed by the broker that receives a client's
 * request. The metadata quorum stores them as unparsed text, so that its decisions do not depend on a parsing library.
 */
public final class TopicPolicySettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.POLICIES);

    private static final String PATTERN = "a regular expression in RE2's syntax";

    public static final Setting<String> NAME_PATTERN = ROWS.broker("topic.policy.name.pattern", text(PATTERN))
            .changes(AT_RUN_TIME)
            .described("The whole name of a new topic must match this pattern.");

    public static final Setting<Integer> PARTITIONS_MIN = ROWS.broker("topic.policy.partitions.min", ints(1, 10_000))
            .changes(AT_RUN_TIME)
            .described("A new topic must have at least this many partitions.");

    public static final Setting<Integer> PARTITIONS_MAX = ROWS.broker("topic.policy.partitions.max", ints(1, 10_000))
            .changes(AT_RUN_TIME)
            .described("A topic may be created with, or grow to, at most this many partitions.");

    public static final Setting<Integer> REPLICAS_MIN = ROWS.broker("topic.policy.replicas.min", ints(1, 64))
            .changes(AT_RUN_TIME)
            .described("A new topic must have at least this many replicas, and no reassignment may lower their number"
                    + " below it.");

    public static final Setting<Integer> REPLICAS_MAX = ROWS.broker("topic.policy.replicas.max", ints(1, 64))
            .changes(AT_RUN_TIME)
            .described("A new topic may have at most this many replicas, and no reassignment may raise their number"
                    + " above it.");

    public static final Setting<String> SETTINGS = ROWS.broker(
                    "topic.policy.settings",
                    list("rules with commas between them, each KEY=MIN..MAX, KEY=MIN.., KEY=..MAX or KEY=VALUE|VALUE"))
            .changes(AT_RUN_TIME)
            .described("The values that topic settings may have, such as retention.ms=1h..30d,flush.mode=commit. A"
                    + " value that a topic takes from the broker counts too.");

    public static final Setting<String> RESERVE_DELETED_PATTERN = ROWS.broker(
                    "topic.policy.reserve.deleted.pattern", text(PATTERN))
            .changes(AT_RUN_TIME)
            .described("If a deleted topic's whole name matches this pattern, even a request to create that name is"
                    + " refused while the deleted one can be restored. Automatic creation never takes such a name.");

    public static final Setting<String> EXEMPT_PATTERN = ROWS.broker("topic.policy.exempt.pattern", text(PATTERN))
            .changes(AT_RUN_TIME)
            .described("No policy applies to a topic whose whole name matches this pattern.");

    private TopicPolicySettingTable() {}

    /** Returns true if this is the broker-level key of a topic policy setting. */
    public static boolean has(String key) {
        return ROWS.stream().anyMatch(setting -> setting.key().equals(key));
    }
}
