package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueKeys;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Every Kafka request that is served, in every announced version. Requests that are let in change nothing, mostly by being invalid. */
abstract class KafkaMatrix {
    private static final List<Matrix.Row> ROWS = Matrix.Row.of("""
            ApiVersions SaslHandshake SaslAuthenticate | anybody
            DescribeCluster InitProducerId ListTransactions
            DescribeProducers | read matrix
            InitProducerId EndTxn | write transactional-id:tx | transactional_id=tx
            AddPartitionsToTxn | write transactional-id:tx, write matrix | v3_and_below_transactional_id=tx
            AddOffsetsToTxn | write transactional-id:tx, read group:g | transactional_id=tx
            TxnOffsetCommit | write transactional-id:tx, read group:g, read matrix | transactional_id=tx
            FindCoordinator | describe transactional-id:tx | *=tx key_type=1 from=1
            DescribeTransactions | describe transactional-id:tx | *=tx
            WriteTxnMarkers | alter cluster
            Produce | write matrix | acks=1
            Fetch | read matrix | session_epoch=-1 forgotten_topics_data=none
            Metadata DescribeTopicPartitions ListOffsets OffsetForLeaderEpoch | describe matrix
            Metadata DescribeTopicPartitions | describe matrix | topics=none response_partition_limit=999 | 'matrix'
            CreateTopics | create absent | *=absent
            CreateTopics | create cluster | *=absent
            DeleteTopics DeleteRecords | delete absent | *=absent
            CreatePartitions | alter absent | *=absent
            DescribeConfigs | describe-configs matrix | resource_type=2
            DescribeConfigs | describe-configs group:matrix | resource_type=32
            DescribeConfigs | describe-configs cluster | resource_type=4
            AlterConfigs IncrementalAlterConfigs | alter-configs matrix | resource_type=2
            AlterConfigs IncrementalAlterConfigs | alter-configs group:matrix | resource_type=32
            AlterConfigs IncrementalAlterConfigs | alter-configs cluster | resource_type=4
            FindCoordinator DescribeGroups ConsumerGroupDescribe | describe group:g | *=g
            JoinGroup SyncGroup Heartbeat LeaveGroup | read group:g
            ConsumerGroupHeartbeat | read group:g, describe matrix
            ShareGroupHeartbeat | read group:q, describe matrix | group_id=q member_epoch=9
            ShareFetch | read group:q, read matrix | group_id=q max_records=1 acknowledgement_batches=none forgotten_topics_data=none
            ShareAcknowledge | read group:q | group_id=q
            ShareGroupDescribe | describe group:q | *=q
            DescribeShareGroupOffsets | describe group:q, describe matrix | group_id=q
            AlterShareGroupOffsets | read group:q, read matrix | group_id=q partition_index=9
            DeleteShareGroupOffsets | delete group:q, read matrix | group_id=q
            OffsetCommit | read group:g, read matrix
            OffsetFetch | describe group:g, describe matrix
            OffsetFetch | describe group:matrix-group, describe matrix | group_id=matrix-group | committedOffset=1
            OffsetFetch | describe group:matrix-group, describe matrix | group_id=matrix-group topics=none from=2 | committedOffset=1
            OffsetDelete | delete group:g, read matrix
            DeleteGroups | delete group:g | *=g
            ListGroups | describe group:matrix-group | states_filter=none types_filter=none | matrix-group
            DescribeQuorum ListPartitionReassignments DescribeAcls DescribeUserScramCredentials | describe cluster
            DescribeLogDirs | describe cluster | | logDir=
            UnregisterBroker ElectLeaders AlterPartitionReassignments AlterReplicaLogDirs AlterUserScramCredentials | alter cluster | *=absent
            CreateAcls DeleteAcls | alter cluster
            DescribeClientQuotas ListConfigResources | describe-configs cluster
            AlterClientQuotas | alter-configs cluster
            """);
    private static final String USUAL =
            "*=matrix group_id=g transactional_id=none cursor=none from=0 resource_type=2 resource_type_filter=2"
                    + " resource_pattern_type=3 pattern_type_filter=3 operation=3 permission_type=3";

    private final SecureCluster cluster = SecureClusterTest.cluster();
    private final Map<Matrix.Who, KafkaWire> wires = new EnumMap<>(Matrix.Who.class);
    private Map<Matrix.Who, Path> holders;

    @AfterEach
    void closeConnections() throws IOException {
        for (KafkaWire wire : wires.values()) {
            wire.close();
        }
    }

    @Test
    void eachRequestAdmitsExactlyTheAuthorizedCallers() throws Exception {
        TopicId id = Matrix.prepare(cluster);
        holders = Matrix.holders(cluster);
        ApiVersionsResponseData told =
                (ApiVersionsResponseData) ask(Matrix.Who.STRANGER, ApiKeys.API_VERSIONS, (short) 0, Map.of())
                        .orElseThrow();
        Map<String, ApiVersionsResponseData.ApiVersion> served = told.apiKeys().stream()
                .collect(Collectors.toMap(each -> ApiKeys.forId(each.apiKey()).name, each -> each));
        assertThat(served.keySet())
                .hasSameElementsAs(ROWS.stream().map(Matrix.Row::name).toList());

        new Matrix(cluster, (who, row) -> {
                    Map<String, String> fields =
                            new HashMap<>(Map.of("topic_id", new Uuid(id.high(), id.low()).toString()));
                    Stream.of((USUAL + " " + row.request()).strip().split(" ", -1))
                            .map(pair -> pair.split("=", 2))
                            .forEach(pair -> fields.put(pair[0], pair[1]));
                    return answers(who, served.get(row.name()), fields);
                })
                .run(ROWS);
    }

    private Map<String, String> answers(
            Matrix.Who who, ApiVersionsResponseData.ApiVersion announced, Map<String, String> fields) throws Exception {
        ApiKeys api = ApiKeys.forId(announced.apiKey());
        // A stranger is turned away before the version matters, and each time costs a handshake.
        int latest = announced.maxVersion();
        int oldest = who == Matrix.Who.STRANGER
                ? latest
                : Math.max(api.oldestVersion(), Integer.parseInt(fields.get("from")));
        Map<String, String> answers = new TreeMap<>();
        for (int version = oldest; version <= latest; version++) {
            Optional<ApiMessage> answer = ask(who, api, (short) version, fields);
            assertThat(answer.isPresent() || who == Matrix.Who.STRANGER || who == Matrix.Who.PLAINTEXT)
                    .as(() -> api + " of " + who + " is answered; the broker said\n" + cluster.brokers.tail(1))
                    .isTrue();
            answers.put(
                    "v" + version,
                    answer.map(told ->
                                    told.toString().replaceAll("[eE]rrorCode=(29|30|31|53)\\b", "AUTHORIZATION_FAILED"))
                            .orElse("UNAUTHENTICATED"));
        }
        return answers;
    }

    private Optional<ApiMessage> ask(Matrix.Who who, ApiKeys api, short version, Map<String, String> fields)
            throws Exception {
        if (!wires.containsKey(who)) {
            wires.put(who, new KafkaWire(cluster.brokers.grpcPort(1) + 3, holders.get(who)));
        }
        Optional<ApiMessage> answer = wires.get(who).ask(api, version, fields);
        if (answer.isEmpty() || api.name.startsWith("Sasl")) {
            wires.remove(who).close();
        }
        return answer;
    }

    @Test
    void aTransactionalIdIsOnlyForTheUsersThatAnAclAllows() throws Exception {
        cluster.operator.runs("topic create paid");
        cluster.operator.runs("security grant teller write topic:paid --transactional-id till-*");
        cluster.put(AccessRule.allow("clerk", Operation.WRITE, "paid"));
        Path clerk = cluster.certified("clerk");

        try (KafkaProducer<String, String> teller = transactional(cluster.certified("teller"), "till-1");
                KafkaProducer<String, String> other = transactional(clerk, "till-1");
                KafkaProducer<String, String> unnamed = transactional(clerk, "no-acl-names-this");
                Admin admin = Admin.create(cluster.kafkaSettings(clerk));
                KafkaWire wire = new KafkaWire(cluster.brokers.grpcPort(1) + 3, clerk)) {
            teller.initTransactions();
            teller.beginTransaction();
            teller.send(new ProducerRecord<>("paid", "a")).get();
            assertThatThrownBy(other::initTransactions).isInstanceOf(TransactionalIdAuthorizationException.class);
            assertThatThrownBy(unnamed::initTransactions).isInstanceOf(TransactionalIdAuthorizationException.class);
            assertThat(admin.listTransactions().all().get()).isEmpty();
            BatchBuilder batch = new BatchBuilder(1_000);
            batch.append(System.currentTimeMillis(), null, new byte[1]);
            String records = HexFormat.of()
                    .formatHex(batch.build(BatchOptions.idempotent(Compression.NONE, 1, (short) 0, 0)
                            .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE)));
            assertThat(wire.ask(
                                    ApiKeys.PRODUCE,
                                    (short) 12,
                                    Map.of("*", "paid", "transactional_id", "till-1", "acks", "-1", "records", records))
                            .toString())
                    .contains("errorCode=53");
            teller.commitTransaction();
        }
        assertThat(cluster.operator.runs("security explain clerk write transactional-id:no-acl-names-this"))
                .startsWith("denied: no ACL allows");
    }

    private KafkaProducer<String, String> transactional(Path user, String id) throws Exception {
        Map<String, Object> settings = new HashMap<>(cluster.kafkaSettings(user));
        settings.put("transactional.id", id);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /** The leases last an hour, so only the denial can return the first record. */
    @Test
    void aShareConsumerThatLosesItsRightGetsNoMoreRecordsAndItsLeasesReturn() throws Exception {
        TopicId id = Matrix.prepare(cluster);
        AccessRule read = AccessRule.allow("worker", Operation.READ, Matrix.TOPIC);
        cluster.put(read, AccessRule.allow("worker", Operation.READ, "group:jobs"));
        Map<String, String> fetch = shareFetch("jobs", id);
        cluster.admin().queues().create(NewQueue.of("jobs", Matrix.TOPIC).withSetting(QueueKeys.LEASE, "3600000"));
        cluster.settle();

        try (KafkaWire worker = new KafkaWire(cluster.brokers.grpcPort(1) + 3, cluster.certified("worker"));
                KafkaWire other = new KafkaWire(cluster.brokers.grpcPort(1) + 3, cluster.files.root())) {
            fetchUntil(worker, fetch, "firstOffset=0");

            cluster.admin().admin().access().alter(List.of(), List.of(read));
            assertThat(fetchUntil(worker, fetch, "errorCode=29")).doesNotContain("firstOffset");

            fetch.put("member_id", "other");
            assertThat(fetchUntil(other, fetch, "firstOffset=0")).contains("deliveryCount=2");
        }
    }

    @Test
    void aShareFetchStartsNoQueueUnderTheNameOfAConsumerGroup() throws Exception {
        TopicId id = Matrix.prepare(cluster);
        cluster.admin().admin().groups().alter("readers", Map.of(new TopicPartition(Matrix.TOPIC, 0), 0L));

        try (KafkaWire wire = new KafkaWire(cluster.brokers.grpcPort(1) + 3, cluster.files.root())) {
            assertThat(fetchUntil(wire, shareFetch("readers", id), "errorCode=3,"))
                    .doesNotContain("firstOffset");
        }
    }

    private static Map<String, String> shareFetch(String group, TopicId topic) {
        return new HashMap<>(Map.of(
                "*", group,
                "topic_id", new Uuid(topic.high(), topic.low()).toString(),
                "max_records", "1",
                "max_bytes", "1000000",
                "max_wait_ms", "200",
                "acknowledgement_batches", "none",
                "forgotten_topics_data", "none"));
    }

    private static String fetchUntil(KafkaWire wire, Map<String, String> fields, String text) {
        AtomicReference<String> answer = new AtomicReference<>();
        Eventually.holds(Operator.WAIT, "a share fetch is answered with " + text, () -> {
            answer.set(wire.ask(ApiKeys.SHARE_FETCH, (short) 2, fields).toString());
            return answer.get().contains(text);
        });
        return answer.get();
    }

    @Test
    void aBatchIsJudgedItemByItem() throws Exception {
        Stream.of("items-a", "items-b").forEach(topic -> cluster.operator.runs("topic create " + topic));
        cluster.put(
                AccessRule.allow("items", Operation.DELETE, "items-b"),
                AccessRule.allow("items", Operation.WRITE, "items-new"));
        Path user = cluster.certified("items");

        try (Admin admin = Admin.create(cluster.kafkaSettings(user));
                KafkaWire wire = new KafkaWire(cluster.brokers.grpcPort(1) + 3, user)) {
            var results = admin.deleteTopics(List.of("items-a", "items-b")).topicNameValues();
            results.get("items-b").get();
            assertThatThrownBy(results.get("items-a")::get)
                    .hasMessageContaining("User:items from 127.0.0.1 may not delete topic:items-a");
            assertThat(wire.ask(ApiKeys.METADATA, (short) 1, Map.of("*", "items-new"))
                            .toString())
                    .contains("errorCode=29");
        }
        assertThat(cluster.operator.runs("topic list")).contains("items-a").doesNotContain("items-b", "items-new");
    }
}
