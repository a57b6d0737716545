package io.lograft.broker.app.config;

import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Maps each Kafka broker setting to its treatment in Lograft: renamed, unsupported or ignored. Settings with the same
 * name in both are not listed.
 *
 * <p>In a Lograft file, a renamed setting is rejected with its new name, and an unsupported one with the reason. A
 * tuning setting that Lograft does not need is ignored. {@link KafkaServerProperties} uses the same table to translate.
 *
 * <p>Pure. A test checks the table against Kafka's list of settings.
 */
final class KafkaSettingMappings {
    private static final String VOTERS = "metadata.voters=1@HOST1:7401,2@HOST2:7401,3@HOST3:7401, the same line in each"
            + " broker; a broker without it is a cluster of its own";
    private static final String LISTENERS =
            "listeners=grpc://HOST:7400,raft://HOST:7401,http://HOST:7402; an empty HOST"
                    + " means all interfaces, and without this line only this machine can connect";

    private static final String NO_SECURITY =
            "security.dir turns on TLS, SASL and ACLs for all listeners; see docs/book/security.md";

    private static final String NO_STORAGE_PLUGINS =
            "tiered storage needs no plugin, and does not read a plugin's objects;"
                    + " remote.storage.url=s3://BUCKET/PREFIX turns it on; see docs/remote-storage/README.md";

    private static final String SELECTOR_CLASS = "replica.selector.class";
    private static final String RACK_SELECTOR = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    /** The placeholder in an advice for the setting's numeric value. */
    private static final String NUMBER = "<N>";

    /**
     * A group of Kafka settings that are treated alike.
     *
     * @param names exact names, or prefixes that end with {@code .*}
     * @param key the setting that replaces them; empty for none
     * @param advice what to write instead, or why there is no equivalent; empty if they are ignored
     * @param compatibleValues lower-case values that match Lograft's behaviour anyway, with which the setting is
     *     ignored
     */
    record Row(List<String> names, String key, String advice, Set<String> compatibleValues) {
        boolean isIgnored() {
            return advice.isEmpty();
        }

        /** Returns the advice for the operator. It quotes the value only if that is a number. */
        String advice(String value) {
            String number = value.strip().matches("[0-9]{1,18}") ? value.strip() : "N";
            return (key.isEmpty() ? "leave it out: " : "write ") + advice.replace(NUMBER, number);
        }

        private boolean covers(String name) {
            return names.stream()
                    .anyMatch(known -> known.endsWith(".*")
                            ? name.startsWith(known.substring(0, known.length() - 1))
                            : name.equals(known));
        }
    }

    /** The other names that the table of settings has for a broker key: Kafka's, and the topic's. */
    private static final List<Row> RENAMED = BrokerConfigKeys.ALL.values().stream()
            .filter(setting -> !setting.key().equals(NetworkSettingTable.BROKER_ID.key()))
            .flatMap(setting -> Stream.of(setting.keys().kafka(), setting.topicKey())
                    .filter(name -> !name.isEmpty())
                    .map(name -> renamed(name, setting.key())))
            .toList();

    /** The first row that covers a name counts. */
    private static final List<Row> ROWS = List.of(
            replaced(
                    QuorumSettingTable.METADATA_VOTERS.key(),
                    VOTERS,
                    "zookeeper.connect",
                    "controller.quorum.voters",
                    "controller.quorum.bootstrap.servers"),
            replaced(
                    NetworkSettingTable.BROKER_ID.key(),
                    "broker.id=" + NUMBER + ", a different number for each broker",
                    NetworkSettingTable.BROKER_ID.keys().kafka()),
            replaced(NetworkSettingTable.LISTENERS.key(), LISTENERS, "host.name", "port"),
            replaced(
                    NetworkSettingTable.ADVERTISED_ADDRESS.key(),
                    "advertised.address=HOST:7400, where others reach the grpc:// listener",
                    "advertised.host.name",
                    "advertised.port"),
            renamed("log.dir", StorageSettingTable.LOG_DIRS.key()),
            replaced(
                    RetentionSettingTable.RETENTION_MS.key(),
                    "log.retention.ms=" + NUMBER + "min",
                    "log.retention.minutes"),
            replaced(
                    ProducedRecordSettingTable.TIMESTAMP_BEFORE_MAX.key(),
                    "message.timestamp.before.max.ms and message.timestamp.after.max.ms",
                    "log.message.timestamp.difference.max.ms",
                    "message.timestamp.difference.max.ms"),
            missing(
                    "\"lograft topic elect-leader TOPIC:PARTITION --unclean\" does that as a last resort",
                    Set.of("false"),
                    "unclean.leader.election.enable"),
            missing(
                    "broker.id is always given, a different number for each broker",
                    Set.of("false"),
                    "broker.id.generation.enable"),
            missing(NO_STORAGE_PLUGINS, Set.of("false"), "remote.log.storage.system.enable"),
            missing(NO_STORAGE_PLUGINS, Set.of(), "rlmm.config.*", "rsm.config.*"),
            missing(
                    "it is a topic's setting; log.remote.storage.enable=true gives it to new topics",
                    Set.of("false"),
                    RemoteStorageSettingTable.REMOTE_STORAGE.topicKey()),
            missing(
                    "sasl.kerberos.keytab turns on Kerberos, \"lograft security user import\" takes the users of a JAAS"
                            + " entry, sasl.tls.mechanisms limits the mechanisms, and sasl.plaintext.listeners allows SASL"
                            + " without TLS; see docs/sign-in/sasl.md",
                    Set.of(),
                    "sasl.enabled.mechanisms",
                    "sasl.jaas.config",
                    "sasl.kerberos.*"),
            missing(
                    "the issuer and the audience of a token are always checked; set sasl.oauthbearer.expected.issuer and"
                            + " sasl.oauthbearer.expected.audience",
                    Set.of("false"),
                    "sasl.oauthbearer.allow.unverified.*"),
            missing(
                    "a dead-letter topic may have any name, but must have errors.deadletterqueue.group.enable=true",
                    Set.of(""),
                    "errors.deadletterqueue.topic.name.prefix"),
            missing(NO_SECURITY, Set.of("plaintext"), "security.inter.broker.protocol"),
            missing(NO_SECURITY, Set.of("true"), "allow.everyone.if.no.acl.found"),
            missing(
                    NO_SECURITY,
                    Set.of(),
                    "authorizer.class.name",
                    "delegation.token.*",
                    "listener.name.*",
                    "password.encoder.*",
                    "principal.builder.class",
                    "sasl.*",
                    "security.*",
                    "ssl.*"),
            missing(
                    "there are no plug-ins; with replica.selector=rack, the default, consumers read in their rack",
                    Set.of(),
                    SELECTOR_CLASS),
            missing(
                    "quotas are set by \"lograft security quota\"",
                    Set.of(),
                    "client.quota.callback.class",
                    "quota.consumer.default",
                    "quota.producer.default"),
            missing(
                    "there are no plug-ins; the environment can set every key (LOGRAFT_BROKER_ID for broker.id)",
                    Set.of(),
                    "config.providers",
                    "config.providers.*"),
            missing(
                    "there are no plug-ins; write the rules as topic.policy.* settings",
                    Set.of(),
                    "alter.config.policy.class.name",
                    "create.topic.policy.class.name"),
            missing("\"lograft partition move-dir\" empties a directory", Set.of(), "cordoned.log.dirs"),
            new Row(
                    List.of(
                            "add.partitions.to.txn.*",
                            "alter.log.dirs.replication.quota.*",
                            "background.threads",
                            "confluent.*",
                            "connections.max.reauth.ms",
                            "control.plane.listener.name",
                            "controlled.shutdown.*",
                            "controller.*",
                            "delete.records.purgatory.purge.interval.requests",
                            "early.start.listeners",
                            "errors.deadletterqueue.auto.create.topics.enable",
                            "fetch.*",
                            "follower.fetch.last.tiered.offset.enable",
                            "group.consumer.*",
                            "group.coordinator.*",
                            "group.share.*",
                            "group.streams.*",
                            "initial.broker.registration.timeout.ms",
                            "inter.broker.listener.name",
                            "inter.broker.protocol.version",
                            "internal.metadata.*",
                            "kafka.metrics.*",
                            "leader.imbalance.per.broker.percentage",
                            "listener.security.protocol.map",
                            "log.cleaner.enable",
                            "log.cleaner.io.buffer.load.factor",
                            "log.cleaner.threads",
                            "log.dir.failure.timeout.ms",
                            "log.flush.*",
                            "log.index.size.max.bytes",
                            "log.initial.task.delay.ms",
                            "log.message.downconversion.enable",
                            "log.message.format.version",
                            "log.preallocate",
                            "log.remote.copy.lag.*",
                            "log.roll.jitter.*",
                            "log.segment.delete.delay.ms",
                            "max.incremental.fetch.session.cache.slots",
                            "max.request.partition.size.limit",
                            "metadata.log.*",
                            "metadata.max.*",
                            "metric.reporters",
                            "metrics.*",
                            "num.io.threads",
                            "num.network.threads",
                            "num.replica.*",
                            "offsets.commit.*",
                            "offsets.load.buffer.size",
                            "offsets.retention.check.interval.ms",
                            "offsets.topic.compression.codec",
                            "producer.id.expiration.check.interval.ms",
                            "producer.purgatory.purge.interval.requests",
                            "queued.max.*",
                            "quota.window.*",
                            "remote.fetch.*",
                            "remote.list.*",
                            "remote.log.*",
                            "replica.fetch.*",
                            "replica.high.watermark.checkpoint.interval.ms",
                            "replica.socket.*",
                            "replication.quota.*",
                            "request.timeout.ms",
                            "reserved.broker.max.id",
                            "server.max.startup.time.ms",
                            "share.*",
                            "socket.*",
                            "telemetry.*",
                            "transaction.abort.timed.out.transaction.cleanup.interval.ms",
                            "transaction.partition.verification.enable",
                            "transaction.remove.expired.transaction.cleanup.interval.ms",
                            "transaction.state.log.load.buffer.size",
                            "transaction.state.log.min.isr",
                            "transaction.two.phase.commit.enable",
                            "unclean.leader.election.interval.ms",
                            "unstable.*",
                            "zookeeper.*"),
                    "",
                    "",
                    Set.of()));

    private KafkaSettingMappings() {}

    /** The row for a setting with this value; empty where Kafka has no such setting. */
    static Optional<Row> find(String name, String value) {
        if (name.equals(SELECTOR_CLASS) && value.strip().equals(RACK_SELECTOR)) {
            String key = ReplicationSettingTable.REPLICA_SELECTOR.key();
            return Optional.of(replaced(key, key + "=rack", name));
        }
        String requested = value.replace(" ", "").toLowerCase(Locale.ROOT);
        return Stream.of(RENAMED, ROWS)
                .flatMap(List::stream)
                .filter(row -> row.covers(name) && !BrokerConfigKeys.ALL.containsKey(name))
                .findFirst()
                .map(row ->
                        row.compatibleValues().contains(requested) ? new Row(List.of(name), "", "", Set.of()) : row);
    }

    private static Row renamed(String name, String key) {
        return replaced(key, key, name);
    }

    private static Row replaced(String key, String advice, String... names) {
        return new Row(List.of(names), key, advice, Set.of());
    }

    private static Row missing(String why, Set<String> held, String... names) {
        return new Row(Stream.of(names).sorted().toList(), "", why, held);
    }
}
