package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedValues.anyOf;
import static io.lograft.metadata.setting.AllowedValues.flag;
import static io.lograft.metadata.setting.AllowedValues.list;
import static io.lograft.metadata.setting.AllowedValues.matching;
import static io.lograft.metadata.setting.AllowedValues.oneOf;
import static io.lograft.metadata.setting.AllowedValues.only;
import static io.lograft.metadata.setting.AllowedValues.ratio;
import static io.lograft.metadata.setting.AllowedValues.text;
import static io.lograft.metadata.setting.NumberRange.ints;
import static io.lograft.metadata.setting.NumberRange.intsFrom;
import static io.lograft.metadata.setting.NumberRange.longsFrom;
import static io.lograft.metadata.setting.NumberRange.millis;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME_WITH_KAFKA_PARITY;
import static io.lograft.metadata.setting.Setting.Change.AT_START_AND_ANNOUNCED;
import static io.lograft.metadata.setting.Setting.Change.ONLY_AT_RUN_TIME;
import static io.lograft.metadata.setting.SettingSection.COMPATIBILITY;
import static io.lograft.metadata.setting.SettingSection.GROUPS;
import static io.lograft.metadata.setting.SettingSection.MIRRORS;
import static io.lograft.metadata.setting.SettingSection.NETWORK;
import static io.lograft.metadata.setting.SettingSection.OPERATIONS;
import static io.lograft.metadata.setting.SettingSection.QUEUES;
import static io.lograft.metadata.setting.SettingSection.QUORUM;
import static io.lograft.metadata.setting.SettingSection.RECORDS;
import static io.lograft.metadata.setting.SettingSection.REMOTE;
import static io.lograft.metadata.setting.SettingSection.REPLICATION;
import static io.lograft.metadata.setting.SettingSection.RETENTION;
import static io.lograft.metadata.setting.SettingSection.SECURITY;
import static io.lograft.metadata.setting.SettingSection.STORAGE;
import static io.lograft.metadata.setting.SettingSection.TOPICS;
import static io.lograft.metadata.setting.SettingSection.TRANSACTIONS;
import static io.lograft.metadata.setting.SettingType.BOOLEAN;
import static io.lograft.metadata.setting.SettingType.LONG;

import io.lograft.record.RecordBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Every setting of brokers, topics and groups, in the order of the reference.
 *
 * <p>Voters of different builds must decide a command alike. So a new topic key, group key or run-time change, and a
 * wider range for one, needs a new metadata version. {@code StoredSettingsTest} holds what the released versions accept.
 */
public final class SettingTable {
    /** A word of {@link #CLEANUP_POLICY}. */
    public static final String DELETE = "delete";

    /** A word of {@link #CLEANUP_POLICY}. */
    public static final String COMPACT = "compact";

    /** A value of {@link #TIMESTAMP_TYPE}. */
    public static final String LOG_APPEND_TIME = "LogAppendTime";

    /** No batch is larger: with its envelope it must fit a message of 16 MiB to every replica and reader. */
    public static final int BATCH_BYTES_LIMIT = RecordBatch.SIZE_BYTES_LIMIT;

    /** The value of {@link #ROLES} for a node without replicas. */
    public static final String CONTROLLER_ONLY = "controller";

    private static final int DAY_MS = 86_400_000;
    private static final String LEVEL = "([\\w.$]+=)?(?i:trace|debug|info|warn|error|off)";
    private static final List<Setting<?>> TABLE = new ArrayList<>();

    // ---- Identity and network

    public static final Setting<Integer> BROKER_ID = broker(NETWORK, "broker.id", intsFrom(0))
            .kafkaKey("node.id")
            .byDefault(1)
            .described("The number of this broker. It must be unique in the cluster, and must never change.");

    public static final Setting<String> ROLES = broker(
                    NETWORK,
                    "process.roles",
                    matching(
                            "(?i)(broker|controller)( *, *(broker|controller))?",
                            "broker, controller, or both with a comma between"))
            .byDefault("broker,controller")
            .changes(AT_START_AND_ANNOUNCED)
            .newInMetadata()
            .described("If the value is controller, this node gets no replicas and only serves the metadata"
                    + " quorum. The other values make no difference, because metadata.voters decides which"
                    + " brokers vote.");

    public static final Setting<String> LISTENERS = broker(
                    NETWORK,
                    "listeners",
                    list(
                            "grpc://HOST:PORT,raft://HOST:PORT,http://HOST:PORT, each once, and kafka://HOST:PORT as often as needed; an"
                                    + " empty HOST means all interfaces"))
            .byDefault("grpc://localhost:7400,raft://localhost:7401,http://localhost:7402,kafka://localhost:9092")
            .described("Where the broker listens. gRPC serves clients, other brokers and administration. Raft connects"
                    + " the voters of the metadata quorum. HTTP serves the console, /metrics, /healthz and /readyz."
                    + " Kafka clients connect to a kafka:// listener. A listener that other machines can reach needs"
                    + " security.dir, or security.mode=open.");

    public static final Setting<String> ADVERTISED_ADDRESS = broker(NETWORK, "advertised.address", text("HOST:PORT"))
            .described("The address at which others reach the gRPC listener. The default is the address of that"
                    + " listener, with the host name of this machine if it listens on all interfaces.");

    public static final Setting<String> EXTERNAL_ADDRESSES = broker(
                    NETWORK, "advertised.external.addresses", list("ID@HOST:PORT for each broker, with commas between"))
            .described("The addresses at which clients outside the brokers' network reach the gRPC listeners, such as"
                    + " the ports that containers publish. Give each broker the same list. An SDK or command that"
                    + " bootstraps from one of them uses all of them.");

    public static final Setting<String> ADVERTISED_LISTENERS = broker(
                    NETWORK,
                    "advertised.listeners",
                    list(
                            "kafka://HOST:PORT for each kafka:// listener, in the same order; an empty HOST means this machine"))
            .described("The addresses at which Kafka clients reach this broker, one for each kafka:// listener. The"
                    + " default is the address of the listener, with the host name of this machine if it listens on all"
                    + " interfaces.");

    public static final Setting<String> LISTENER_NAMES = broker(
                    NETWORK,
                    "kafka.listener.names",
                    matching(
                            "[^,\\p{Cc}]{1,100}(,[^,\\p{Cc}]{1,100}){0,49}",
                            "a name for each kafka:// listener, in the same order, with commas between"))
            .changes(AT_START_AND_ANNOUNCED)
            .newInMetadata()
            .described("The names of the kafka:// listeners. A client that connects to a listener gets the"
                    + " addresses of the other brokers' listeners with the same name. Without names, listeners"
                    + " match by their order.");

    public static final Setting<Duration> GATHER_MAX = broker(NETWORK, "kafka.produce.gather.ms", millis(0, 1_000))
            .byDefault(50)
            .described("It has no effect, and is accepted so that files for version 0.2.0 keep working.");

    public static final Setting<Integer> CONNECTIONS_MAX = broker(NETWORK, "max.connections", intsFrom(0))
            .described("How many connections clients may have to the gRPC and Kafka listeners together. Connections of"
                    + " brokers and to the HTTP listener do not count. The default is one for each 64 KiB of heap. The"
                    + " broker lowers the value if it does not fit the limit on open files (ulimit -n).");

    public static final Setting<Integer> CONNECTIONS_PER_IP = broker(NETWORK, "max.connections.per.ip", intsFrom(0))
            .byDefault(Integer.MAX_VALUE)
            .described("How many connections the clients at one IP address may have.");

    public static final Setting<String> CONNECTIONS_PER_IP_OVERRIDES = broker(
                    NETWORK, "max.connections.per.ip.overrides", text("HOST:COUNT, with commas between them"))
            .described("Overrides max.connections.per.ip for single hosts. Names are resolved when the broker"
                    + " starts.");

    public static final Setting<Integer> CONNECTION_RATE_MAX = broker(
                    NETWORK, "max.connection.creation.rate", intsFrom(0).adjustedTo(1, Integer.MAX_VALUE))
            .byDefault(Integer.MAX_VALUE)
            .described("How many connections the Kafka listeners accept in a second. Further connections wait.");

    public static final Setting<Duration> CONNECTION_IDLE_MAX = broker(
                    NETWORK, "connections.max.idle.ms", millis(-1, Long.MAX_VALUE))
            .byDefault(600_000)
            .described(
                    "The broker closes a Kafka connection without traffic, and a gRPC connection without calls, after"
                            + " this time. -1 keeps them open.");

    public static final Setting<Duration> FAILED_SIGN_IN_DELAY = broker(
                    NETWORK, "connection.failed.authentication.delay.ms", millis(0, Integer.MAX_VALUE))
            .byDefault(100)
            .described("How long the broker waits before it refuses a wrong password or token, at every listener.");

    // ---- Metadata quorum

    public static final Setting<String> METADATA_VOTERS = broker(
                    QUORUM,
                    "metadata.voters",
                    list("ID@HOST:PORT[/GRPC_PORT],… for up to 7 brokers, best an odd number"))
            .described("The brokers that store the metadata, with their Raft addresses, such as"
                    + " 1@host1:7401,2@host2:7401,3@host3:7401. Give every broker the same list. If a gRPC port"
                    + " is not the one before the Raft port, add it after a slash: 1@host1:9001/9500. The"
                    + " default is this broker alone. A new quorum forms when all these voters are up. To change"
                    + " the voters later, run \"lograft metadata add-voter\" or \"remove-voter\", and set this"
                    + " key to the list that the command prints.");

    public static final Setting<String> BOOTSTRAP_SERVERS = broker(
                    QUORUM,
                    "metadata.bootstrap.servers",
                    list("HOST:RAFT_PORT[/GRPC_PORT], several with commas between"))
            .described("Further addresses at which a broker without metadata looks for its cluster. A broker"
                    + " that finds a cluster there joins it, and does not create a new one. If the gRPC port is"
                    + " left out, 7400, 7410 and so on are tried. In a Kafka file,"
                    + " controller.quorum.bootstrap.servers sets this key.");

    public static final Setting<String> METADATA_DIR = broker(QUORUM, "metadata.dir", text("a directory"))
            .kafkaKey("metadata.log.dir")
            .byDefault("./data/metadata")
            .described("Where a voter keeps the Raft log and the metadata store. Do not use a temporary directory.");

    public static final Setting<Integer> ELECTION_TIMEOUT_MIN = broker(
                    QUORUM, "metadata.election.timeout.min.ms", ints(50, 60_000))
            .described("The shortest time that a voter waits for the Raft leader before it starts an election. A short"
                    + " time speeds up failover, but causes needless elections on a busy machine. Give all voters the"
                    + " same value. The default is 400.");

    public static final Setting<Integer> ELECTION_TIMEOUT_MAX = broker(
                    QUORUM, "metadata.election.timeout.max.ms", ints(100, 120_000))
            .described("The longest time that a voter waits for the Raft leader before it starts an election. The"
                    + " default is 800, or twice the shortest time if that is more.");

    // ---- Topics

    public static final Setting<Boolean> CREATES_TOPICS = broker(TOPICS, "auto.create.topics.enable", flag())
            .byDefault(true)
            .described("If true, the broker creates a topic that does not exist when a Kafka client uses it.");

    public static final Setting<Boolean> DELETES_TOPICS = broker(TOPICS, "delete.topic.enable", flag())
            .byDefault(true)
            .changes(AT_START_AND_ANNOUNCED)
            .newInMetadata()
            .described("If false on any broker, no topic can be deleted.");

    public static final Setting<Boolean> READ_ONLY = withoutBrokerKey(TOPICS, flag())
            .topicKey("read.only")
            .byDefault(false)
            .newInMetadata()
            .described("If true, producers are refused. \"lograft mirror promote\" sets it in the cluster that it"
                    + " copies from.");

    public static final Setting<Integer> NUM_PARTITIONS = broker(TOPICS, "num.partitions", ints(1, 10_000))
            .byDefault(1)
            .described("The default number of partitions of a new topic.");

    public static final Setting<Integer> REPLICATION_FACTOR = broker(TOPICS, "default.replication.factor", ints(1, 15))
            .byDefault(3)
            .described("The default number of replicas of a new topic. The topic gets fewer if fewer brokers are"
                    + " live.");

    public static final Setting<Integer> MIN_INSYNC_REPLICAS = broker(
                    TOPICS, "min.insync.replicas", ints(1, Short.MAX_VALUE))
            .sameTopicKey()
            .byDefault(2)
            .described(
                    "A write with acks=all succeeds only while this many replicas are in sync, or all replicas if the"
                            + " topic has fewer. A topic gets the broker's value when it is created.");

    public static final Setting<String> FLUSH_MODE = broker(TOPICS, "flush.mode", oneOf("commit", "os"))
            .sameTopicKey()
            .byDefault("commit")
            .described("With commit, an acknowledged record is on the disk of every in-sync replica. With os, it is in"
                    + " their page caches. A topic gets the broker's value when it is created.");

    // ---- Logs on disk

    public static final Setting<String> LOG_DIRS = broker(STORAGE, "log.dirs", list("directories, separated by commas"))
            .byDefault("./data/log")
            .described("The directories for the logs. Do not use temporary directories.");

    public static final Setting<Integer> RECOVERY_THREADS = broker(
                    STORAGE, "num.recovery.threads.per.data.dir", intsFrom(1).adjustedTo(1, 256))
            .described("How many logs of one directory the broker opens at a time when it starts, and closes at a time"
                    + " when it stops. The default is the number of cores.");

    public static final Setting<Integer> OPEN_FILES_MAX = broker(STORAGE, "log.open.files.max", intsFrom(64))
            .described("How many log files may be open at a time. The broker opens other files when it needs them. The"
                    + " default is half of the limit of the process (ulimit -n), less 512 for connections and metadata,"
                    + " and at most 4096.");

    public static final Setting<Long> MOVE_BYTES_PER_SECOND = broker(
                    STORAGE,
                    "replica.alter.log.dirs.io.max.bytes.per.second",
                    longsFrom(1).adjustedTo(1 << 20, Long.MAX_VALUE).orNoLimit())
            .byDefault(100 << 20)
            .described("How fast \"lograft partition move-dir\" copies a replica to another log directory.");

    public static final Setting<Integer> SEGMENT_BYTES = broker(STORAGE, "log.segment.bytes", intsFrom(1024))
            .topicKey("segment.bytes")
            .byDefault(1 << 30)
            .changes(AT_RUN_TIME)
            .described("The size at which a segment file is closed and the next one begins.");

    public static final Setting<Integer> ROLL_HOURS = broker(
                    STORAGE, "log.roll.hours", intsFrom(1).orNoLimit())
            .byDefault(168)
            .described("The age at which a segment file is closed, if log.roll.ms is not set.");

    public static final Setting<Long> ROLL_MS = broker(
                    STORAGE, "log.roll.ms", longsFrom(1).orNoLimit())
            .topicKey("segment.ms")
            .orInHours(ROLL_HOURS)
            .changes(AT_RUN_TIME)
            .described(
                    "The age at which a segment file is closed and the next one begins. It overrides log.roll.hours.");

    public static final Setting<Integer> INDEX_INTERVAL_BYTES = broker(STORAGE, "log.index.interval.bytes", intsFrom(0))
            .topicKey("index.interval.bytes")
            .byDefault(4096)
            .changes(AT_RUN_TIME)
            .described("How many bytes of log lie between two entries of the offset index.");

    // ---- Retention and compaction

    public static final Setting<Set<String>> CLEANUP_POLICY = broker(
                    RETENTION, "log.cleanup.policy", anyOf(DELETE, COMPACT))
            .topicKey("cleanup.policy")
            .byDefault(DELETE)
            .changes(AT_RUN_TIME)
            .described(
                    "What happens to old records. With delete, retention deletes old segments. With compact, only the"
                            + " newest record of each key is kept. With an empty value, all records are kept.");

    public static final Setting<Integer> RETENTION_HOURS = broker(RETENTION, "log.retention.hours", intsFrom(-1))
            .byDefault(168)
            .described("The age at which records are deleted, if log.retention.ms is not set. -1 keeps them for ever.");

    public static final Setting<Long> RETENTION_MS = broker(RETENTION, "log.retention.ms", longsFrom(-1))
            .topicKey("retention.ms")
            .orInHours(RETENTION_HOURS)
            .changes(AT_RUN_TIME)
            .described(
                    "A segment is deleted when its newest record has this age, if the cleanup policy includes delete."
                            + " -1 keeps records for ever. It overrides log.retention.hours.");

    public static final Setting<Long> RETENTION_BYTES = broker(RETENTION, "log.retention.bytes", longsFrom(-1))
            .topicKey("retention.bytes")
            .byDefault(-1)
            .changes(AT_RUN_TIME)
            .described("A partition's oldest closed segments are deleted as long as the remaining ones have at"
                    + " least this size. This applies if the cleanup policy includes delete. -1 means no limit.");

    public static final Setting<Duration> RETENTION_CHECK_INTERVAL = broker(
                    RETENTION,
                    "log.retention.check.interval.ms",
                    millis(1, Long.MAX_VALUE).adjustedTo(100, DAY_MS))
            .byDefault(300_000)
            .described("How often leaders look for segments to delete.");

    public static final Setting<Boolean> CLEANER_ENABLED = broker(RETENTION, "log.cleaner.enable", flag())
            .byDefault(true)
            .described("If false, this broker compacts no topic. Compacted topics and __consumer_offsets then grow"
                    + " without limit.");

    public static final Setting<Double> CLEANER_RATIO = broker(RETENTION, "log.cleaner.min.cleanable.ratio", ratio())
            .topicKey("min.cleanable.dirty.ratio")
            .byDefault(0.5)
            .changes(AT_RUN_TIME)
            .described("A partition is compacted when this share of its bytes is new since the last compaction.");

    public static final Setting<Long> CLEANER_LAG_MIN = broker(
                    RETENTION, "log.cleaner.min.compaction.lag.ms", longsFrom(0))
            .topicKey("min.compaction.lag.ms")
            .byDefault(0)
            .changes(AT_RUN_TIME)
            .described("Compaction keeps all records that are younger than this.");

    public static final Setting<Long> CLEANER_LAG_MAX = broker(
                    RETENTION, "log.cleaner.max.compaction.lag.ms", longsFrom(1).orNoLimit())
            .topicKey("max.compaction.lag.ms")
            .byDefault(Long.MAX_VALUE)
            .changes(AT_RUN_TIME)
            .described("A partition is compacted when a new record has this age, however small the share of new records"
                    + " is.");

    public static final Setting<Long> CLEANER_TOMBSTONES = broker(
                    RETENTION, "log.cleaner.delete.retention.ms", longsFrom(0))
            .topicKey("delete.retention.ms")
            .byDefault(DAY_MS)
            .changes(AT_RUN_TIME)
            .described(
                    "How long a tombstone, a record with a key and no value, is kept after compaction has reached it."
                            + " A consumer that needs longer to read the partition from its start may miss the tombstone.");

    public static final Setting<Long> CLEANER_MAP_BYTES = broker(
                    RETENTION, "log.cleaner.dedupe.buffer.size", longsFrom(1).adjustedTo(1024, 16L << 30))
            .byDefault(32 << 20)
            .described("The memory for the keys of one compaction run. Each key takes 24 bytes. A partition with more"
                    + " keys takes several runs.");

    public static final Setting<Integer> CLEANER_BUFFER_BYTES = broker(
                    RETENTION, "log.cleaner.io.buffer.size", intsFrom(0).adjustedTo(4096, 64 << 20))
            .byDefault(512 << 10)
            .described("The size of the buffer in which compaction collects what it writes.");

    public static final Setting<Long> CLEANER_BYTES_PER_SECOND = broker(
                    RETENTION,
                    "log.cleaner.io.max.bytes.per.second",
                    longsFrom(1).adjustedTo(1024, Long.MAX_VALUE).orNoLimit().floating())
            .described("How many bytes compaction may read and write in a second. By default there is no limit.");

    public static final Setting<Duration> CLEANER_BACKOFF = broker(
                    RETENTION,
                    "log.cleaner.backoff.ms",
                    millis(0, Long.MAX_VALUE).adjustedTo(10, DAY_MS))
            .byDefault(15_000)
            .described("How long compaction waits before it looks again, if no partition needs it.");

    // ---- Remote storage

    public static final Setting<String> REMOTE_URL = broker(
                    REMOTE,
                    "remote.storage.url",
                    matching(
                            "file:///.+|s3://[A-Za-z0-9][\\w.-]*(/(?!(.*/)?\\.\\.?(/|$))[^?#\\p{Cntrl}]*)?",
                            "s3://BUCKET/PREFIX or file:///DIR"))
            .described("Where topics with remote.storage.enable=true keep their records. Give all brokers the same"
                    + " value. A directory must be one that all brokers share.");

    public static final Setting<String> REMOTE_ENDPOINT = broker(
                    REMOTE,
                    "remote.storage.endpoint",
                    matching(
                            "https?://(([A-Za-z0-9-]+\\.)*[A-Za-z0-9-]+|\\[[0-9A-Fa-f:.]+])(:\\d{1,5})?(/[\\w./-]*)?",
                            "https://HOST[:PORT] or http://HOST[:PORT], with no underscore in HOST"))
            .described("The address of a store other than Amazon S3.");

    public static final Setting<String> REMOTE_ADDRESSING = broker(
                    REMOTE, "remote.storage.addressing", matching("path|virtual", "path or virtual"))
            .described(
                    "Where requests to remote.storage.endpoint name the bucket: in the path, which is the default, or"
                            + " in the host name (virtual).");

    public static final Setting<String> REMOTE_REGION = broker(
                    REMOTE,
                    "remote.storage.region",
                    matching("[A-Za-z0-9][A-Za-z0-9-]{0,62}", "a name such as eu-west-1"))
            .described(
                    "The bucket's region. Amazon S3 needs it. With remote.storage.endpoint, the default is us-east-1.");

    public static final Setting<String> REMOTE_CREDENTIALS = broker(
                    REMOTE,
                    "remote.storage.credentials",
                    matching(
                            "file:\\P{Cntrl}+|environment|web-identity|container|instance",
                            "file:PATH, environment, web-identity, container or instance"))
            .described("Where the keys for an s3:// URL come from. No other source is tried. Changes to a file take"
                    + " effect at once.");

    public static final Setting<Long> REMOTE_CACHE_BYTES = broker(
                    REMOTE, "remote.storage.cache.bytes", longsFrom(1 << 20))
            .described(
                    "The heap for what readers download from remote storage. The default is 5 % of the heap beyond 256 MiB,"
                            + " and at least 16 MiB.");

    public static final Setting<Long> REMOTE_UPLOAD_RATE = broker(
                    REMOTE,
                    "remote.storage.upload.max.bytes.per.second",
                    longsFrom(1024).orNoLimit())
            .described("How fast this broker uploads records. By default there is no limit.");

    public static final Setting<Duration> REMOTE_DELETE_DELAY = broker(
                    REMOTE, "remote.storage.delete.delay.ms", millis(0, Long.MAX_VALUE))
            .byDefault(DAY_MS)
            .described("How long the objects of a deleted topic are kept. Give all brokers the same value.");

    public static final Setting<Duration> REMOTE_BACKUP_INTERVAL = broker(
                    REMOTE, "remote.storage.backup.interval.ms", millis(1_000, DAY_MS))
            .byDefault(60_000)
            .described(
                    "How often the offsets of groups and queues are backed up in remote storage, if they have changed.");

    public static final Setting<Boolean> REMOTE_STORAGE = ofRemoteTopics("remote.storage.enable", flag())
            .byDefault(false)
            .described("If true, leaders upload the topic's records to remote.storage.url. A compacted topic is"
                    + " uploaded as a backup, and keeps all its records on the brokers too.");

    public static final Setting<Boolean> TIERS_NEW_TOPICS = broker(REMOTE, "log.remote.storage.enable", flag())
            .byDefault(false)
            .described(
                    "If true, a topic that a client or a mirror creates gets remote.storage.enable=true, unless the request sets"
                            + " that itself. Existing topics do not change. Give all brokers the same value.");

    public static final Setting<Long> LOCAL_RETENTION_MS = broker(REMOTE, "log.local.retention.ms", longsFrom(-2))
            .topicKey("local.retention.ms")
            .newInMetadata()
            .changes(AT_RUN_TIME_WITH_KAFKA_PARITY)
            .byDefault(-2)
            .described("An uploaded segment is deleted from the brokers when its newest record has this age. -1 means"
                    + " no limit, and -2 the value of retention.ms.");

    public static final Setting<Long> LOCAL_RETENTION_BYTES = broker(REMOTE, "log.local.retention.bytes", longsFrom(-2))
            .topicKey("local.retention.bytes")
            .newInMetadata()
            .changes(AT_RUN_TIME_WITH_KAFKA_PARITY)
            .byDefault(-2)
            .described("A partition's oldest uploaded segments are deleted from the brokers as long as the remaining"
                    + " ones have at least this size. -1 means no limit, and -2 the value of retention.bytes.");

    public static final Setting<Long> REMOTE_UPLOAD_INTERVAL = ofRemoteTopics(
                    "remote.upload.interval.ms", longsFrom(1_000))
            .byDefault(900_000)
            .described("How long committed records wait for their upload if they do not fill an object.");

    public static final Setting<Boolean> REMOTE_COPY_DISABLED = ofRemoteTopics("remote.log.copy.disable", flag())
            .byDefault(false)
            .described("If true, nothing more is uploaded. Uploaded records can be read until retention deletes them.");

    public static final Setting<Boolean> REMOTE_DELETE_ON_DISABLE = ofRemoteTopics(
                    "remote.log.delete.on.disable", flag())
            .byDefault(false)
            .described("If true, remote.storage.enable=false deletes the topic's objects, and the topic then starts"
                    + " with its oldest local record. Otherwise they are kept as with remote.log.copy.disable.");

    // ---- Records

    public static final Setting<Integer> MESSAGE_BYTES_MAX = broker(
                    RECORDS, "message.max.bytes", intsFrom(1).adjustedTo(1, BATCH_BYTES_LIMIT))
            .topicKey("max.message.bytes")
            .byDefault(1_048_588)
            .changes(AT_RUN_TIME)
            .described("The greatest size of a record batch, after compression. No batch can be larger than 16 MiB less"
                    + " 4 KiB. A request that sets more is refused. A greater value in a broker's file or in a mirror's"
                    + " source is lowered, with a warning.");

    public static final Setting<String> TIMESTAMP_TYPE = broker(
                    RECORDS, "message.timestamp.type", oneOf("CreateTime", LOG_APPEND_TIME))
            .sameTopicKey()
            .kafkaKey("log.message.timestamp.type")
            .byDefault("CreateTime")
            .changes(AT_RUN_TIME)
            .described(
                    "With CreateTime, records keep the producer's timestamp. With LogAppendTime, they get the time at"
                            + " which the leader appends them.");

    public static final Setting<Long> TIMESTAMP_BEFORE_MAX = broker(
                    RECORDS, "message.timestamp.before.max.ms", longsFrom(0).orNoLimit())
            .sameTopicKey()
            .kafkaKey("log.message.timestamp.before.max.ms")
            .byDefault(Long.MAX_VALUE)
            .changes(AT_RUN_TIME_WITH_KAFKA_PARITY)
            .described("With CreateTime, a record is refused if its timestamp is further behind the broker's clock than"
                    + " this.");

    public static final Setting<Long> TIMESTAMP_AFTER_MAX = broker(
                    RECORDS, "message.timestamp.after.max.ms", longsFrom(0).orNoLimit())
            .sameTopicKey()
            .kafkaKey("log.message.timestamp.after.max.ms")
            .byDefault(3_600_000)
            .changes(AT_RUN_TIME_WITH_KAFKA_PARITY)
            .described("With CreateTime, a record is refused if its timestamp is further ahead of the broker's clock"
                    + " than this.");

    public static final Setting<String> COMPRESSION_TYPE = broker(
                    RECORDS,
                    "compression.type",
                    oneOf("producer", "uncompressed", "none", "gzip", "snappy", "lz4", "zstd"))
            .sameTopicKey()
            .byDefault("producer")
            .changes(AT_RUN_TIME)
            .described("The codec of the batches on disk. With producer, each batch keeps its codec. Otherwise the"
                    + " leader recompresses batches that arrive with another codec. The values uncompressed and none"
                    + " mean the same.");

    public static final Setting<Integer> GZIP_LEVEL = broker(RECORDS, "compression.gzip.level", ints(-1, 9))
            .sameTopicKey()
            .byDefault(-1)
            .changes(AT_RUN_TIME_WITH_KAFKA_PARITY)
            .described("The level at which the leader compresses with gzip. -1 is the codec's default.");

    public static final Setting<Integer> LZ4_LEVEL = broker(RECORDS, "compression.lz4.level", ints(1, 17))
            .sameTopicKey()
            .byDefault(9)
            .changes(AT_RUN_TIME_WITH_KAFKA_PARITY)
            .described("The level at which the leader compresses with lz4.");

    public static final Setting<Integer> ZSTD_LEVEL = broker(RECORDS, "compression.zstd.level", ints(-131_072, 22))
            .sameTopicKey()
            .byDefault(3)
            .changes(AT_RUN_TIME_WITH_KAFKA_PARITY)
            .described("The level at which the leader compresses with zstd.");

    public static final Setting<Duration> PRODUCER_EXPIRY = broker(
                    RECORDS,
                    "producer.id.expiration.ms",
                    millis(1, Long.MAX_VALUE).adjustedTo(1_000, Long.MAX_VALUE).orNoLimit())
            .byDefault(DAY_MS)
            .described("A partition forgets an idempotent producer that has not written to it for this long.");

    // ---- Replication

    public static final Setting<Duration> REPLICA_LAG_MAX = broker(
                    REPLICATION,
                    "replica.lag.time.max.ms",
                    millis(100, Long.MAX_VALUE).adjustedTo(100, 3_600_000))
            .byDefault(5_000)
            .described("A follower that is behind its leader for this long leaves the ISR.");

    public static final Setting<String> REPLICA_SELECTOR = broker(
                    REPLICATION, "replica.selector", oneOf("rack", "leader"))
            .byDefault("rack")
            .described("With rack, a consumer that names its rack reads from an in-sync replica with that broker.rack."
                    + " With leader, this broker serves consumers only as a leader. In a Kafka file,"
                    + " replica.selector.class sets this key.");

    public static final Setting<Duration> SESSION_TIMEOUT = broker(
                    REPLICATION,
                    "broker.session.timeout.ms",
                    millis(200, Integer.MAX_VALUE).adjustedTo(200, 600_000))
            .byDefault(3_000)
            .described("The controller fences a broker that sends no heartbeat for this long. A fenced broker"
                    + " leads no partition. If you leave this unset and the default is shorter than two"
                    + " heartbeat intervals, the timeout is 4.5 intervals.");

    public static final Setting<Duration> HEARTBEAT_INTERVAL = broker(
                    REPLICATION,
                    "broker.heartbeat.interval.ms",
                    millis(1, 60_000).adjustedTo(50, 60_000))
            .byDefault(500)
            .described("How often a broker sends a heartbeat to the controller. It may be at most half of"
                    + " broker.session.timeout.ms.");

    public static final Setting<Duration> DISCONNECT_GRACE = broker(
                    REPLICATION, "broker.disconnect.grace.ms", millis(0, 60_000))
            .byDefault(300)
            .described("If the connection of a broker to the controller breaks, the broker has this long to reconnect"
                    + " before it is fenced.");

    public static final Setting<Boolean> RETURNS_LEADERS = broker(REPLICATION, "auto.leader.rebalance.enable", flag())
            .byDefault(true)
            .described(
                    "Whether leadership returns to the preferred replicas by itself. The controller's value applies.");

    public static final Setting<Long> LEADER_CHECK_SECONDS = broker(
                    REPLICATION, "leader.imbalance.check.interval.seconds", longsFrom(1))
            .byDefault(5)
            .described("How often the controller looks for partitions that their preferred replica could lead. It then"
                    + " moves a few of them each second, until none is left.");

    public static final Setting<Duration> LEADER_RETURN_DELAY = broker(
                    REPLICATION, "leader.rebalance.delay.ms", millis(0, Integer.MAX_VALUE))
            .byDefault(30_000)
            .described("How long a restarted broker stays a follower before it gets its leaderships back. The"
                    + " time starts when the broker is in sync, and lets it warm up. The controller's value"
                    + " applies.");

    public static final Setting<Long> LEADER_RATE = broker(
                    REPLICATION, "leader.replication.throttled.rate", longsFrom(1))
            .changes(ONLY_AT_RUN_TIME)
            .described(
                    "How many bytes a second a leader sends to the new replicas of a reassignment that a Kafka client"
                            + " starts. The lowest rate that is set for any broker applies.");

    public static final Setting<Long> FOLLOWER_RATE = broker(
                    REPLICATION, "follower.replication.throttled.rate", longsFrom(1))
            .changes(ONLY_AT_RUN_TIME)
            .described("This rate has the same effect as leader.replication.throttled.rate. The lower of the two"
                    + " applies.");

    // ---- Consumer groups

    public static final Setting<Integer> OFFSETS_PARTITIONS = broker(
                    GROUPS, "offsets.topic.num.partitions", ints(1, 10_000))
            .byDefault(16)
            .described("The number of partitions of __consumer_offsets, the topic that stores groups and their offsets."
                    + " It is created with the first group.");

    public static final Setting<Integer> OFFSETS_REPLICATION = broker(
                    GROUPS, "offsets.topic.replication.factor", ints(1, 15))
            .byDefault(3)
            .described("The number of replicas of __consumer_offsets. It gets fewer if the cluster has fewer brokers.");

    public static final Setting<Integer> OFFSETS_SEGMENT_BYTES = broker(
                    GROUPS, "offsets.topic.segment.bytes", intsFrom(1).adjustedTo(4096, Integer.MAX_VALUE))
            .byDefault(100 << 20)
            .described("The size of the segments of __consumer_offsets.");

    public static final Setting<Integer> OFFSETS_RETENTION_MINUTES = broker(
                    GROUPS, "offsets.retention.minutes", intsFrom(1).orNoLimit())
            .byDefault(10_080)
            .described("A group's offsets are deleted when it has had no member for this long. In a group with"
                    + " members, offsets of this age are deleted if no member subscribes to their topic.");

    public static final Setting<Integer> OFFSET_METADATA_BYTES_MAX = broker(
                    GROUPS, "offset.metadata.max.bytes", intsFrom(0).adjustedTo(0, 1 << 20))
            .byDefault(4096)
            .described("The greatest size of the text that a client may commit with an offset.");

    public static final Setting<Integer> GROUP_SESSION_MIN = broker(
                    GROUPS, "group.min.session.timeout.ms", ints(0, 3_600_000).adjustedTo(100, 3_600_000))
            .byDefault(1_000)
            .described("The shortest session timeout that a member may ask for.");

    public static final Setting<Integer> GROUP_SESSION_MAX = broker(
                    GROUPS, "group.max.session.timeout.ms", intsFrom(1_000).adjustedTo(1_000, DAY_MS))
            .byDefault(1_800_000)
            .described("The longest session timeout that a member may ask for.");

    public static final Setting<Integer> GROUP_INITIAL_DELAY = broker(
                    GROUPS, "group.initial.rebalance.delay.ms", ints(0, 600_000))
            .byDefault(50)
            .described("How long the first rebalance of a classic group waits for more members.");

    public static final Setting<Integer> GROUP_MEMBERS_MAX = broker(GROUPS, "group.max.size", intsFrom(1))
            .byDefault(1_000)
            .described("The greatest number of members in a group.");

    public static final Setting<Integer> CONSUMER_SESSION = broker(
                    GROUPS, "group.consumer.session.timeout.ms", intsFrom(1))
            .groupKey("consumer.session.timeout.ms")
            .byDefault(45_000)
            .described(
                    "A Kafka consumer with group.protocol=consumer is removed from its group if it sends no heartbeat"
                            + " for this long. It must be between group.min.session.timeout.ms and group.max.session.timeout.ms.");

    public static final Setting<Integer> CONSUMER_HEARTBEAT = broker(
                    GROUPS, "group.consumer.heartbeat.interval.ms", intsFrom(1))
            .groupKey("consumer.heartbeat.interval.ms")
            .newInMetadata()
            .byDefault(3_000)
            .described(
                    "How often a Kafka consumer with group.protocol=consumer sends a heartbeat. It sends at least three in a session timeout.");

    public static final Setting<String> CONSUMER_MIGRATION = broker(
                    GROUPS,
                    "group.consumer.migration.policy",
                    oneOf("bidirectional", "upgrade", "downgrade", "disabled"))
            .byDefault("bidirectional")
            .described("In which directions a running group may change its protocol. An upgrade goes from the"
                    + " classic protocol to the consumer protocol, and a downgrade goes back.");

    // ---- Transactions

    public static final Setting<Integer> TRANSACTION_TIMEOUT_MAX = broker(
                    TRANSACTIONS, "transaction.max.timeout.ms", intsFrom(1))
            .byDefault(3_600_000)
            .described("The longest timeout that a producer may ask for. Kafka's default is 15 minutes, which is too"
                    + " short for Flink's default of one hour.");

    public static final Setting<Duration> TRANSACTIONAL_ID_EXPIRATION = broker(
                    TRANSACTIONS,
                    "transactional.id.expiration.ms",
                    millis(1, Long.MAX_VALUE).orNoLimit())
            .byDefault(7 * DAY_MS)
            .described("The coordinator forgets a transactional id that has not been used for this long.");

    public static final Setting<Integer> TRANSACTION_STATE_PARTITIONS = broker(
                    TRANSACTIONS, "transaction.state.log.num.partitions", ints(1, 10_000))
            .byDefault(16)
            .described("The number of partitions of __transaction_state, the topic that stores transactional ids."
                    + " It is created for the first transactional producer.");

    public static final Setting<Integer> TRANSACTION_STATE_REPLICATION = broker(
                    TRANSACTIONS, "transaction.state.log.replication.factor", ints(1, 15))
            .byDefault(3)
            .described(
                    "The number of replicas of __transaction_state. It gets fewer if the cluster has fewer brokers.");

    public static final Setting<Integer> TRANSACTION_STATE_SEGMENT_BYTES = broker(
                    TRANSACTIONS,
                    "transaction.state.log.segment.bytes",
                    intsFrom(1).adjustedTo(4096, Integer.MAX_VALUE))
            .byDefault(100 << 20)
            .described("The size of the segments of __transaction_state.");

    // ---- Queues

    public static final Setting<String> SHARE_OFFSET_RESET = ofQueues(
                    "share.auto.offset.reset",
                    matching(
                            "latest|earliest|by_duration:P(?=.)([0-9]{1,5}D)?"
                                    + "(T(?=.)([0-9]{1,7}H)?([0-9]{1,9}M)?([0-9]{1,11}([.][0-9]{1,9})?S)?)?",
                            "latest, earliest, or by_duration: with a duration such as PT1H"))
            .byDefault("latest")
            .described("Where a queue starts in a topic. Partitions that are added later start at their first record.");

    public static final Setting<String> SHARE_ISOLATION = ofQueues(
                    "share.isolation.level", oneOf("read_uncommitted", "read_committed"))
            .byDefault("read_uncommitted")
            .described("With read_committed, a queue waits for open transactions and skips aborted ones.");

    public static final Setting<String> SHARE_ORDER = ofQueues("share.order", oneOf("none", "key"))
            .byDefault("none")
            .described("With key, the records of a key are delivered in order, to one worker at a time.");

    public static final Setting<Boolean> SHARE_DELAYS = ofQueues("share.delay.enable", flag())
            .byDefault(false)
            .described("Whether a record waits for the time in its header lograft-deliver-at.");

    public static final Setting<Integer> SHARE_LEASE = ofQueuesAndBrokers(
                    "group.share.record.lock.duration.ms", "share.record.lock.duration.ms", ints(100, DAY_MS))
            .byDefault(30_000)
            .described("A record goes to another worker if it is neither settled nor renewed for this long.");

    public static final Setting<Boolean> SHARE_RENEWAL = ofQueues("share.renew.acknowledge.enable", flag())
            .byDefault(true)
            .described("Whether workers may renew their leases.");

    public static final Setting<Integer> SHARE_ATTEMPTS = ofQueuesAndBrokers(
                    "group.share.delivery.count.limit", "share.delivery.count.limit", ints(1, Short.MAX_VALUE))
            .byDefault(5)
            .described("A record is dead after this many failed attempts.");

    public static final Setting<Integer> SHARE_BACKOFF = ofQueues("share.retry.backoff.ms", intsFrom(0))
            .byDefault(0)
            .described("The pause after a record's first failed attempt. It doubles with each further one.");

    public static final Setting<Integer> SHARE_BACKOFF_MAX = ofQueues("share.retry.backoff.max.ms", intsFrom(0))
            .byDefault(300_000)
            .described("The pause stops doubling at this length. It is never shorter than share.retry.backoff.ms.");

    public static final Setting<Integer> SHARE_LEASES_MAX = ofQueuesAndBrokers(
                    "group.share.partition.max.record.locks", "share.partition.max.record.locks", ints(1, 1_000_000))
            .byDefault(2_000)
            .described("How many records of a partition may be leased at a time. Records that wait do not count.");

    public static final Setting<Integer> SHARE_OPEN_MAX = ofQueuesAndBrokers(
                    "group.share.partition.max.open.records", "share.partition.max.open.records", intsFrom(100))
            .byDefault(1_000_000)
            .described("How many unfinished records and keys a queue tracks in a partition. At the limit, later"
                    + " records wait in the log.");

    public static final Setting<String> SHARE_DEAD_LETTER_TOPIC = ofQueues(
                    "errors.deadletterqueue.topic.name", matching("[a-zA-Z0-9._-]{0,249}", "a topic's name"))
            .byDefault("")
            .described("The topic for a queue's dead records. Without one they are only counted.");

    public static final Setting<Boolean> SHARE_DEAD_LETTER_COPY = ofQueues(
                    "errors.deadletterqueue.copy.record.enable", flag())
            .byDefault(true)
            .described("Whether a dead letter has the key, value and headers of its record. Kafka's default is false.");

    public static final Setting<Boolean> TAKES_DEAD_LETTERS = withoutBrokerKey(QUEUES, flag())
            .topicKey("errors.deadletterqueue.group.enable")
            .newInMetadata()
            .byDefault(false)
            .described("Whether queues may write their dead letters to this topic.");

    public static final Setting<Integer> SHARE_SESSION = ofQueuesAndBrokers(
                    "group.share.session.timeout.ms", "share.session.timeout.ms", intsFrom(1))
            .byDefault(45_000)
            .described("A member is removed from its share group if it sends no heartbeat for this long.");

    public static final Setting<Integer> SHARE_HEARTBEAT = ofQueuesAndBrokers(
                    "group.share.heartbeat.interval.ms", "share.heartbeat.interval.ms", intsFrom(1))
            .byDefault(5_000)
            .described(
                    "How often a member of a share group sends a heartbeat. It sends at least three in a session timeout.");

    public static final Setting<Integer> SHARE_MEMBERS_MAX = broker(QUEUES, "group.share.max.size", intsFrom(1))
            .byDefault(1_000)
            .described("The greatest number of members in a share group.");

    public static final Setting<Integer> SHARE_SESSIONS_MAX = broker(
                    QUEUES, "group.share.max.share.sessions", intsFrom(1))
            .byDefault(10_000)
            .described("How many of Kafka's share consumers can fetch from this broker at a time.");

    public static final Setting<Integer> SHARE_STATE_PARTITIONS = broker(
                    QUEUES, "share.coordinator.state.topic.num.partitions", ints(1, 10_000))
            .byDefault(16)
            .described("The number of partitions of __share_group_state, the topic that stores the state of queues."
                    + " It is created with the first queue.");

    public static final Setting<Integer> SHARE_STATE_REPLICATION = broker(
                    QUEUES, "share.coordinator.state.topic.replication.factor", ints(1, 15))
            .byDefault(3)
            .described(
                    "The number of replicas of __share_group_state. It gets fewer if the cluster has fewer brokers.");

    public static final Setting<Integer> SHARE_STATE_SEGMENT_BYTES = broker(
                    QUEUES,
                    "share.coordinator.state.topic.segment.bytes",
                    intsFrom(1).adjustedTo(4096, Integer.MAX_VALUE))
            .byDefault(100 << 20)
            .described("The size of the segments of __share_group_state.");
    // ---- Mirrors

    public static final Setting<String> MIRROR_CONFIG_DIR = broker(MIRRORS, "mirror.config.dir", text("a directory"))
            .described("The directory with the client.properties files that mirrors name with --from-config. Every"
                    + " broker needs the same files.");

    public static final Setting<Integer> MIRROR_OFFSETS_INTERVAL = broker(
                    MIRRORS, "mirror.offsets.interval.ms", ints(100, 3_600_000))
            .byDefault(5_000)
            .described("How often a mirror copies the committed offsets of groups.");

    public static final Setting<Integer> MIRROR_TOPICS_INTERVAL = broker(
                    MIRRORS, "mirror.topics.interval.ms", ints(100, 3_600_000))
            .byDefault(30_000)
            .described("How often a mirror looks for new topics, new partitions and changed settings.");

    // ---- Operations

    public static final Setting<String> RACK = broker(
                    OPERATIONS, "broker.rack", matching("\\P{Cc}{1,100}", "a name of up to 100 characters"))
            .changes(AT_START_AND_ANNOUNCED)
            .described("The rack, zone or room of this broker. A partition's replicas are placed in different racks.");

    public static final Setting<String> LOGGING_LEVEL = broker(
                    OPERATIONS,
                    "logging.level",
                    matching(
                            LEVEL + "(, *" + LEVEL + "){0,49}",
                            "trace, debug, info, warn, error or off, also as LOGGER=LEVEL, up to 50, separated by commas"))
            .byDefault("info")
            .changes(AT_RUN_TIME)
            .described("How much the broker logs. LOGGER=LEVEL applies to one package or class, as in"
                    + " info,io.lograft.broker.replica=debug.");

    public static final Setting<String> LOGGING_FORMAT = broker(
                    OPERATIONS, "logging.format", matching("(?i)text|json", "text or json"))
            .byDefault("text")
            .changes(AT_RUN_TIME)
            .described("With text, the broker logs lines for people. With json, it logs one JSON document a line.");

    public static final Setting<Boolean> READS_KAFKA_VARIABLES = broker(OPERATIONS, "kafka.variables.enable", flag())
            .described(
                    "If true, the broker also reads the variables of Kafka's images, such as KAFKA_NUM_PARTITIONS and"
                            + " KAFKA_CFG_NUM_PARTITIONS. Every other source overrides them. The default is true, unless"
                            + " the broker is started with a file or has data from version 0.2.0 or earlier.");

    public static final Setting<Boolean> HAS_CONSOLE = broker(OPERATIONS, "console.enable", flag())
            .byDefault(true)
            .described("If true, the HTTP listener serves the console. Without security, the console shows records to"
                    + " all who can reach it.");

    public static final Setting<String> SCHEMA_REGISTRY_URL = broker(
                    OPERATIONS, "schema.registry.url", list("http://… or https://…, several with commas"))
            .described(
                    "A schema registry with Confluent's REST API. The console and \"consume --decode\" use it to show"
                            + " Avro, Protobuf and JSON Schema records as JSON. Several URLs are tried in order.");

    public static final Setting<String> SCHEMA_REGISTRY_SECURITY_DIR = broker(
                    OPERATIONS, "schema.registry.security.dir", text("a directory"))
            .described("The files with which the broker signs in at the schema registry. Each is optional: ca.crt, user"
                    + " and password, token, tls.crt and tls.key.");

    public static final Setting<String> CONSOLE_HOSTS = broker(
                    OPERATIONS, "console.allowed.hosts", list("host names without ports, several with commas, or *"))
            .described("Further names under which browsers may open the console without TLS. Other public names are"
                    + " refused, which stops DNS rebinding.");

    public static final Setting<Boolean> CONSOLE_TAKES_REMOTE_CHANGES = broker(
                    OPERATIONS, "console.remote.changes.enable", flag())
            .byDefault(false)
            .described("If true, browsers on other machines may make changes in the console without signing in. That"
                    + " includes the host of a container. It has no effect with security.mode=required.");

    // ---- Security

    public static final Setting<String> SECURITY_DIR = broker(SECURITY, "security.dir", text("a directory"))
            .described("This broker's directory from \"lograft security init\", with ca.crt, tls.crt and tls.key. The"
                    + " broker reloads renewed files without a restart.");

    public static final Setting<String> SECURITY_MODE = broker(
                    SECURITY, "security.mode", oneOf("open", "optional", "required"))
            .described(
                    "With open, every client may do everything. With required, a client needs TLS, an identity and an"
                            + " ACL. The mode optional is the step between them: it serves both kinds of client and enforces"
                            + " nothing. The default is required if security.dir is set. Otherwise it is open, and the broker"
                            + " may listen on loopback only.");

    public static final Setting<String> SUPER_USERS = broker(
                    SECURITY, "super.users", text("User:NAME, several with semicolons"))
            .byDefault("User:admin")
            .described("The users who may do everything without an ACL.");

    public static final Setting<String> PRINCIPAL_RULES = broker(
                    SECURITY,
                    "ssl.principal.mapping.rules",
                    text("RULE:PATTERN/REPLACEMENT/[LU] or DEFAULT, several with commas"))
            .described("Kafka's rules that turn the subject of a certificate into a user's name. By default the"
                    + " name is the whole subject. Certificates of the CA from \"lograft security init\" are"
                    + " always named by their common name.");

    public static final Setting<String> AUDIT_FILE = broker(SECURITY, "security.audit.file", text("a file"))
            .described("The file for the audit log. Ten files of 100 MB are kept. The default is audit.jsonl in"
                    + " the first log directory. With /dev/stdout the lines go to standard output.");

    public static final Setting<String> TOKEN_KEYS = broker(
                    SECURITY, "sasl.oauthbearer.jwks.endpoint.url", text("https://…, file:/…, or http://localhost…"))
            .described(
                    "Where the issuer of tokens publishes its keys. If it is set, clients can sign in with a token.");

    public static final Setting<String> TOKEN_ISSUER = broker(
                    SECURITY, "sasl.oauthbearer.expected.issuer", text("the iss of the tokens"))
            .described("The issuer that a token must name.");

    public static final Setting<String> TOKEN_AUDIENCES = broker(
                    SECURITY, "sasl.oauthbearer.expected.audience", list("the aud of the tokens, several with commas"))
            .described("A token must name one of these audiences.");

    public static final Setting<String> TOKEN_USER = broker(
                    SECURITY, "sasl.oauthbearer.sub.claim.name", text("the name of a claim"))
            .byDefault("sub")
            .described("The claim of a token that names the user.");

    // ---- Kafka's topic settings, which applications and tools set and expect to read back

    public static final Setting<Long> FLUSH_MESSAGES = ofKafkaTopics("flush.messages", longsFrom(1))
            .byDefault(Long.MAX_VALUE)
            .described("Any value but the default sets flush.mode=commit, which flushes each record before it is"
                    + " acknowledged. It has no effect if you also set flush.mode.");

    public static final Setting<Long> FLUSH_MS = ofKafkaTopics("flush.ms", longsFrom(0))
            .byDefault(Long.MAX_VALUE)
            .described("Any value but the default sets flush.mode=commit, which flushes each record before it is"
                    + " acknowledged. It has no effect if you also set flush.mode.");

    public static final Setting<String> UNCLEAN_ELECTION = ofKafkaTopics(
                    "unclean.leader.election.enable",
                    only(
                            BOOLEAN,
                            "false",
                            "an unclean election is a command here: lograft topic elect-leader --unclean"))
            .byDefault(false)
            .described("A replica that may lack acknowledged records never becomes the leader by itself.");

    public static final Setting<String> LEADER_THROTTLED_REPLICAS = ofKafkaTopics(
                    "leader.replication.throttled.replicas", replicaList())
            .byDefault("")
            .described("It has no effect. A reassignment throttles its new replicas by itself.");

    public static final Setting<String> FOLLOWER_THROTTLED_REPLICAS = ofKafkaTopics(
                    "follower.replication.throttled.replicas", replicaList())
            .byDefault("")
            .described("It has no effect. A reassignment throttles its new replicas by itself.");

    public static final Setting<Long> FILE_DELETE_DELAY = ofKafkaTopics("file.delete.delay.ms", longsFrom(0))
            .byDefault(60_000)
            .described("It has no effect. The files of a deleted segment are removed without a fixed delay.");

    public static final Setting<Boolean> PREALLOCATE = ofKafkaTopics("preallocate", flag())
            .byDefault(false)
            .described("It has no effect. Segment files grow as they are written.");

    public static final Setting<Integer> SEGMENT_INDEX_BYTES = ofKafkaTopics("segment.index.bytes", intsFrom(4))
            .byDefault(10 << 20)
            .described("It has no effect. An index grows with its segment.");

    public static final Setting<Long> SEGMENT_JITTER = ofKafkaTopics("segment.jitter.ms", longsFrom(0))
            .byDefault(0)
            .described("It has no effect. A segment is closed at the age of segment.ms.");

    public static final Setting<Boolean> DOWNCONVERSION = ofKafkaTopics("message.downconversion.enable", flag())
            .described("It has no effect. Kafka 4 no longer has it.");

    public static final Setting<String> FORMAT_VERSION = ofKafkaTopics(
                    "message.format.version", matching("[0-9][\\w.-]{0,30}", "a version of Kafka"))
            .described("It has no effect. Batches always have format version 2.");

    public static final Setting<String> TIMESTAMP_DIFFERENCE_MAX = ofKafkaTopics(
                    "message.timestamp.difference.max.ms",
                    only(
                            LONG,
                            Long.toString(Long.MAX_VALUE),
                            "message.timestamp.before.max.ms and message.timestamp.after.max.ms replace it"))
            .described("It has no effect. Kafka 4 no longer has it.");

    // ---- Indexes, which must follow the last row

    private static final SortedMap<String, Setting<?>> BY_BROKER_KEY = index(Setting.Keys::broker);
    private static final SortedMap<String, Setting<?>> BY_TOPIC_KEY = index(Setting.Keys::topic);
    private static final SortedMap<String, Setting<?>> BY_GROUP_KEY = index(Setting.Keys::group);
    private static final Map<String, Setting<?>> BY_KAFKA_KEY = index(Setting.Keys::kafka);

    private SettingTable() {}

    public static List<Setting<?>> all() {
        return Collections.unmodifiableList(TABLE);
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

    private static <T> SettingDraft<T> broker(SettingSection section, String key, AllowedValues<T> values) {
        return new SettingDraft<>(TABLE, section, key, values);
    }

    private static <T> SettingDraft<T> withoutBrokerKey(SettingSection section, AllowedValues<T> values) {
        return broker(section, "", values);
    }

    private static <T> SettingDraft<T> ofKafkaTopics(String key, AllowedValues<T> values) {
        return withoutBrokerKey(COMPATIBILITY, values).topicKey(key).newInMetadata();
    }

    private static <T> SettingDraft<T> ofQueues(String key, AllowedValues<T> values) {
        return withoutBrokerKey(QUEUES, values).groupKey(key).newInMetadata();
    }

    private static <T> SettingDraft<T> ofQueuesAndBrokers(String key, String groupKey, AllowedValues<T> values) {
        return broker(QUEUES, key, values).groupKey(groupKey).newInMetadata();
    }

    private static <T> SettingDraft<T> ofRemoteTopics(String key, AllowedValues<T> values) {
        return withoutBrokerKey(REMOTE, values).topicKey(key).newInMetadata();
    }

    private static AllowedValues<String> replicaList() {
        Pattern replica = Pattern.compile(" *([0-9]+:[0-9]+)? *");
        return new AllowedValues.CheckedText(
                SettingType.LIST,
                "PARTITION:BROKER, several with commas between, or *",
                text -> text.equals("*") || Stream.of(text.split(",", -1)).allMatch(replica.asMatchPredicate()));
    }

    private static SortedMap<String, Setting<?>> index(Function<Setting.Keys, String> key) {
        SortedMap<String, Setting<?>> index = new TreeMap<>();
        TABLE.forEach(setting -> index.put(key.apply(setting.keys()), setting));
        index.remove("");
        return Collections.unmodifiableSortedMap(index);
    }
}
