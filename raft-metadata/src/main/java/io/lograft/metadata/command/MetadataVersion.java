package io.lograft.metadata.command;

import io.lograft.metadata.setting.OperationsSettingTable;
import java.util.Set;

/**
 * Versions of what the metadata log may hold, and of what clients may ask of every broker. The cluster's version is in
 * its metadata; a command or record of a later one is written only once it was raised, which is possible when all
 * voters and all live brokers know that version.
 *
 * <table>
 *   <caption>Additions by version</caption>
 *   <tr><td>1</td><td>the first one</td></tr>
 *   <tr><td>2</td><td>{@link MetadataCommand.RaiseMetadataVersion}, {@link MetadataCommand.ForgetBroker}, {@link
 *       MetadataCommand.AnnounceKafkaAddresses}, {@link MetadataCommand.PlaceTopic}, {@link
 *       MetadataCommand.PlacePartitions}, {@link MetadataCommand.AlterSettings}, gaps within the batches of producers
 *       with names, batches of other logs</td></tr>
 *   <tr><td>3</td><td>{@link TopicGrowth}, {@link MetadataCommand.AddMissingReplicas}, racks, settings of
 *       logging</td></tr>
 *   <tr><td>4</td><td>{@link MetadataCommand.AlterAccess}, readers of patterns in the groups' log</td></tr>
 *   <tr><td>5</td><td>negative offsets, their retention times and groups with members of both protocols in the groups' log, a group's heartbeat interval, {@link MetadataCommand.ChangeTopics},
 *       Kafka's further topic settings, an empty cleanup policy, topic defaults of one running broker,
 *       the roles, listener names and {@code delete.topic.enable} that brokers announce,
 *       named producers' sequences by user, ACLs that reserve producers' names by prefix,
 *       the topic {@code __transaction_state}, transactional batches and markers,
 *       the topic {@code __share_group_state}, the settings of queues,
 *       {@link MetadataCommand.CommitRemoteLog}, {@link MetadataCommand.AdvanceDeletedTopic},
 *       {@link MetadataCommand.RestoreFromStorage},
 *       share groups and offsets pending in a transaction in the groups' log,
 *       whole subjects as the names of users of an operator's own CA,
 *       {@link MetadataCommand.AlterMirror} with its records, the topic setting {@code read.only}, and
 *       what else refers to {@link #KAFKA_PARITY}</td></tr>
 *   <tr><td>6</td><td>a new name and the epoch of a restored topic, the topics that a group writes to in
 *       transactions, the topic {@code __schemas}, ACLs on subjects, the schema registry of a mirror's source,
 *       {@link MetadataCommand.OfHealing} with {@link HealingState}, {@link MoveReason} and pinned
 *       partitions, the settings of balancing, and what else refers to {@link #STORED_PROCEDURES}</td></tr>
 *   <tr><td>7</td><td>{@link MetadataCommand.JudgeBroker} with {@link HealthVerdict}, the settings for sick
 *       brokers, topic policies, {@link TopicGrowth#offsetGaps}, {@link TopicGrowth#renamedEpochs},
 *       sealed topics with {@link MetadataCommand.ConfirmTail},
 *       and what else refers to {@link #BROKER_HEALTH}</td></tr>
 *   <tr><td>8</td><td>subnets as the hosts of new ACLs</td></tr>
 * </table>
 */
public final class MetadataVersion {
    /** Every cluster is formed with this one, since a voter of any build can take part then. */
    public static final int FIRST = 1;

    /** From this one on a broker can be forgotten. */
    public static final int FORGETS_BROKERS = 2;

    /** From this one on each broker understands batches of producers with names that leave sequences out. */
    public static final int NAMED_GAPS = 2;

    /** From this one on the metadata tell where Kafka clients reach each broker. */
    public static final int KAFKA_ADDRESSES = 2;

    /** From this one on a client may choose where the replicas of new partitions are. */
    public static final int PLACEMENTS = 2;

    /** From this one on brokers and groups have settings that are changed while they run. */
    public static final int SETTINGS = 2;

    /** From this one on topics have a {@link TopicGrowth}. */
    public static final int TOPIC_GROWTH = 3;

    /** From this one on the metadata have racks, and how brokers log. */
    public static final int OPERATIONS = 3;

    /** From this one on the metadata have users, rights and quotas. */
    public static final int ACCESS = 4;

    /** From this one on the metadata and the groups' log may hold the settings and values that Kafka accepts. */
    public static final int KAFKA_PARITY = 5;

    /** From this one on restores, redrives and the change-over of a mirror store each of their steps. */
    public static final int STORED_PROCEDURES = 6;

    /** From this one on the metadata say which brokers and log directories are sick. */
    public static final int BROKER_HEALTH = 7;

    /** From this one on every broker matches the subnets of ACLs. */
    public static final int SUBNET_ACLS = 8;

    static final Set<String> OPERATIONS_KEYS = Set.of(
            OperationsSettingTable.RACK.key(),
            OperationsSettingTable.LOGGING_LEVEL.key(),
            OperationsSettingTable.LOGGING_FORMAT.key());

    /** The last one that this build knows. */
    public static final int LATEST = 8;

    private MetadataVersion() {}
}
