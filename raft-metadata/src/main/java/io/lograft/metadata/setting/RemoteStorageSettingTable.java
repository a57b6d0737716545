package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.flag;
import static io.lograft.metadata.setting.AllowedSettingValues.matching;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.NumericSettingRange.longsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.millis;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME;
import static io.lograft.metadata.setting.SettingSectionBuilder.DAY_MS;

import java.time.Duration;

/** The settings of remote storage. */
public final class RemoteStorageSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.REMOTE);

    /** Four times the default age of a restore point. */
    public static final long RESTORE_HOLD_DEFAULT_MS = 3_600_000;

    public static final Setting<String> REMOTE_URL = ROWS.broker(
                    "remote.storage.url",
                    matching(
                            "file:///.+|s3://[A-Za-z0-9][\\w.-]*(/(?!(.*/)?\\.\\.?(/|$))[^?#\\p{Cntrl}]*)?"
                                    // Azure drops a dot at the end of a folder, and reads a backslash as a slash.
                                    + "|azure://[a-z0-9]{3,24}/[a-z0-9][a-z0-9-]{1,61}[a-z0-9]"
                                    + "(/(?!.*\\.(/|$))[^?#\\\\\\p{Cntrl}]*)?",
                            "s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX or file:///DIR"))
            .described("Where topics with remote.storage.enable=true keep their records. Give all brokers the same"
                    + " value. A directory must be one that all brokers share.");

    public static final Setting<String> REMOTE_ENDPOINT = ROWS.broker(
                    "remote.storage.endpoint",
                    matching(
                            "https?://(([A-Za-z0-9-]+\\.)*[A-Za-z0-9-]+|\\[[0-9A-Fa-f:.]+])(:\\d{1,5})?(/[\\w./-]*)?",
                            "https://HOST[:PORT] or http://HOST[:PORT], with no underscore in HOST"))
            .described("The address of a store other than Amazon S3 or Azure's public cloud.");

    public static final Setting<String> REMOTE_PROXY = ROWS.broker(
                    "remote.storage.proxy",
                    matching(
                            "http://(([A-Za-z0-9-]+\\.)*[A-Za-z0-9-]+|\\[[0-9A-Fa-f:.]+]):\\d{1,5}",
                            "http://HOST:PORT"))
            .described("The HTTP proxy for requests to the store, STS and Entra ID. HTTPS_PROXY is not read.");
    public static final Setting<String> REMOTE_ADDRESSING = ROWS.broker(
                    "remote.storage.addressing", matching("path|virtual", "path or virtual"))
            .described(
                    "Where requests to remote.storage.endpoint name the bucket: in the path, which is the default, or"
                            + " in the host name (virtual).");

    public static final Setting<String> REMOTE_REGION = ROWS.broker(
                    "remote.storage.region", matching("[A-Za-z0-9][A-Za-z0-9-]{0,62}", "a name such as eu-west-1"))
            .described(
                    "The bucket's region. Amazon S3 needs it. With remote.storage.endpoint, the default is us-east-1.");

    public static final Setting<String> REMOTE_CREDENTIALS = ROWS.broker(
                    "remote.storage.credentials",
                    matching(
                            "file:\\P{Cntrl}+|environment|web-identity|container|instance",
                            "file:PATH, environment, web-identity, container or instance"))
            .described("Where the keys for an s3:// or azure:// URL come from. No other source is tried. Changes to a"
                    + " file take effect at once.");

    public static final Setting<Long> REMOTE_CACHE_BYTES = ROWS.broker("remote.storage.cache.bytes", longsFrom(1 << 20))
            .described(
                    "The heap for what readers download from remote storage. The default is 5 % of the heap beyond 256 MiB,"
                            + " and at least 16 MiB. Unless you set it, manifests and indexes get 4 to 160 MiB more.");

    public static final Setting<Long> REMOTE_UPLOAD_RATE = ROWS.broker(
                    "remote.storage.upload.max.bytes.per.second",
                    longsFrom(1024).orNoLimit())
            .changes(AT_RUN_TIME)
            .described("How fast this broker uploads records. By default there is no limit.");

    public static final Setting<Integer> REMOTE_UPLOAD_CONCURRENCY = ROWS.broker(
                    "remote.storage.upload.concurrency", ints(1, 16))
            .byDefault(4)
            .described(
                    "How many objects this broker uploads at a time, of one partition or of several. They share the memory for"
                            + " uploads, so more of them are smaller.");

    public static final Setting<Long> REMOTE_DOWNLOAD_RATE = ROWS.broker(
                    "remote.log.manager.fetch.max.bytes.per.second",
                    longsFrom(1).orNoLimit())
            .changes(AT_RUN_TIME)
            .described(
                    "How fast this broker downloads records from remote storage, for all its readers together. Reads of"
                            + " local records do not wait. By default there is no limit.");

    public static final Setting<Duration> REMOTE_DELETE_DELAY = ROWS.broker(
                    "remote.storage.delete.delay.ms", millis(0, Long.MAX_VALUE))
            .byDefault(DAY_MS)
            .described("How long the objects of a deleted topic are kept. Give all brokers the same value.");

    public static final Setting<Duration> REMOTE_BACKUP_INTERVAL = ROWS.broker(
                    "remote.storage.backup.interval.ms", millis(1_000, DAY_MS))
            .byDefault(60_000)
            .described(
                    "How often a restore point is tried. One that needs uploads is taken only once in remote.upload.interval.ms.");

    public static final Setting<Boolean> REMOTE_STORAGE = ofRemoteTopics("remote.storage.enable", flag())
            .byDefault(false)
            .described("If true, leaders upload the topic's records to remote.storage.url. A compacted topic is"
                    + " uploaded as a backup, and keeps all its records on the brokers too.");

    public static final Setting<Boolean> TIERS_NEW_TOPICS = ROWS.broker("log.remote.storage.enable", flag())
            .byDefault(false)
            .described(
                    "If true, a topic that a client or a mirror creates gets remote.storage.enable=true, unless the request sets"
                            + " that itself. Existing topics do not change. Give all brokers the same value.");

    public static final Setting<Long> LOCAL_RETENTION_MS = ROWS.broker("log.local.retention.ms", longsFrom(-2))
            .topicKey("local.retention.ms")
            .changes(AT_RUN_TIME)
            .byDefault(-2)
            .described("An uploaded segment is deleted from the brokers when its newest record has this age. -1 means"
                    + " no limit, and -2 the value of retention.ms.");

    public static final Setting<Long> LOCAL_RETENTION_BYTES = ROWS.broker("log.local.retention.bytes", longsFrom(-2))
            .topicKey("local.retention.bytes")
            .changes(AT_RUN_TIME)
            .byDefault(-2)
            .described("A partition's oldest uploaded segments are deleted from the brokers as long as the remaining"
                    + " ones have at least this size. -1 means no limit, and -2 the value of retention.bytes.");

    public static final Setting<Long> REMOTE_UPLOAD_INTERVAL = ofRemoteTopics(
                    "remote.upload.interval.ms", longsFrom(1_000))
            .byDefault(900_000)
            .described("How long committed records wait for their upload if they do not fill an object.");

    public static final Setting<Long> RESTORE_HOLD = ofRemoteTopics("remote.restore.hold.ms", longsFrom(0))
            .byDefault(RESTORE_HOLD_DEFAULT_MS)
            .described("Deleted records stay in remote storage until the next restore point is saved, but at most this"
                    + " long. With 0, no deletion waits for a restore point or after a restore, and a restored group"
                    + " may skip records.");
    public static final Setting<Boolean> REMOTE_COPY_DISABLED = ofRemoteTopics("remote.log.copy.disable", flag())
            .byDefault(false)
            .described("If true, nothing more is uploaded. Uploaded records can be read until retention deletes them.");

    public static final Setting<Boolean> REMOTE_DELETE_ON_DISABLE = ofRemoteTopics(
                    "remote.log.delete.on.disable", flag())
            .byDefault(false)
            .described("If true, remote.storage.enable=false deletes the topic's objects, and the topic then starts"
                    + " with its oldest local record. Otherwise they are kept as with remote.log.copy.disable.");

    private RemoteStorageSettingTable() {}

    private static <T> SettingBuilder<T> ofRemoteTopics(String key, AllowedSettingValues<T> values) {
        return ROWS.withoutBrokerKey(values).topicKey(key);
    }
}
