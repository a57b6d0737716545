package io.lograft.metadata.setting;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The definitions of all broker, topic and group settings, like Kafka's {@code ConfigDef}, in the order in which the
 * documentation lists them.
 *
 * <p>Each {@link SettingSection} has its own table, such as {@link QueueSettingTable}. This class joins those tables,
 * and finds a setting by its key.
 *
 * <p>All voters of the metadata quorum must accept or refuse a change of settings identically, even if they run
 * different releases. So adding a topic key, a group key or a dynamic setting, or widening the range of one, needs a
 * new metadata version. {@code StoredSettingsTest} records what the released versions accept.
 */
public final class SettingTable {
    private static final List<Setting<?>> TABLE = Stream.of(SettingSection.values())
            .flatMap(section -> rowsOf(section).stream())
            .toList();

    private static final SortedMap<String, Setting<?>> BY_BROKER_KEY = index(Setting.Keys::broker);
    private static final SortedMap<String, Setting<?>> BY_TOPIC_KEY = index(Setting.Keys::topic);
    private static final SortedMap<String, Setting<?>> BY_GROUP_KEY = index(Setting.Keys::group);
    private static final Map<String, Setting<?>> BY_KAFKA_KEY = index(Setting.Keys::kafka);

    private SettingTable() {}

    public static List<Setting<?>> all() {
        return TABLE;
    }

    /** The settings of brokers, by their broker keys. */
    public static SortedMap<String, Setting<?>> ofBrokers() {
        return BY_BROKER_KEY;
    }

    /** The settings of topics, by their topic keys. */
    public static SortedMap<String, Setting<?>> ofTopics() {
        return BY_TOPIC_KEY;
    }

    /** The settings of groups, by their group keys. */
    public static SortedMap<String, Setting<?>> ofGroups() {
        return BY_GROUP_KEY;
    }

    /** The broker key for a name that may be Kafka's. */
    public static String brokerKey(String name) {
        return Optional.ofNullable(BY_KAFKA_KEY.get(name)).map(Setting::key).orElse(name);
    }

    private static SettingSectionBuilder rowsOf(SettingSection section) {
        return switch (section) {
            case NETWORK -> NetworkSettingTable.ROWS;
            case QUORUM -> QuorumSettingTable.ROWS;
            case TOPICS -> TopicSettingTable.ROWS;
            case POLICIES -> TopicPolicySettingTable.ROWS;
            case STORAGE -> StorageSettingTable.ROWS;
            case RETENTION -> RetentionSettingTable.ROWS;
            case REMOTE -> RemoteStorageSettingTable.ROWS;
            case RECORDS -> ProducedRecordSettingTable.ROWS;
            case SCHEMAS -> SchemaValidationSettingTable.ROWS;
            case REPLICATION -> ReplicationSettingTable.ROWS;
            case HEALTH -> HealthSettingTable.ROWS;
            case BALANCE -> BalanceSettingTable.ROWS;
            case GROUPS -> GroupSettingTable.ROWS;
            case TRANSACTIONS -> TransactionSettingTable.ROWS;
            case QUEUES -> QueueSettingTable.ROWS;
            case MIRRORS -> MirrorSettingTable.ROWS;
            case OPERATIONS -> OperationsSettingTable.ROWS;
            case SECURITY -> SecuritySettingTable.ROWS;
            case COMPATIBILITY -> KafkaCompatibilitySettingTable.ROWS;
        };
    }

    private static SortedMap<String, Setting<?>> index(Function<Setting.Keys, String> key) {
        SortedMap<String, Setting<?>> index = new TreeMap<>();
        TABLE.forEach(setting -> index.put(key.apply(setting.keys()), setting));
        index.remove("");
        return Collections.unmodifiableSortedMap(index);
    }
}
