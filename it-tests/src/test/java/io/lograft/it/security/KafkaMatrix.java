package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Every Kafka request that is served, in every version. Requests that are let in change nothing, mostly by being invalid. */
abstract class KafkaMatrix {
    private static final List<Matrix.Row> ROWS = Matrix.Row.of("""
            ApiVersions SaslHandshake SaslAuthenticate | anybody
            DescribeCluster InitProducerId ListTransactions
            DescribeProducers | read matrix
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
            OffsetCommit | read group:g, read matrix
            OffsetFetch | describe group:g, describe matrix
            OffsetFetch | describe group:matrix-group, describe matrix | group_id=matrix-group | committedOffset=1
            OffsetFetch | describe group:matrix-group, describe matrix | group_id=matrix-group topics=none from=2 | committedOffset=1
            OffsetDelete | delete group:g, read matrix
            DeleteGroups | delete group:g | *=g
            ListGroups | describe group:matrix-group | states_filter=none types_filter=none | matrix-group
            DescribeQuorum ListPartitionReassignments DescribeAcls DescribeUserScramCredentials | describe cluster
            DescribeLogDirs | describe cluster | | logDir=
            ElectLeaders AlterPartitionReassignments AlterReplicaLogDirs AlterUserScramCredentials | alter cluster | *=absent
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
    void eachRequestLetsInWhoBelongsAndNobodyElse() throws Exception {
        TopicId id = Matrix.prepare(cluster);
        holders = Matrix.holders(cluster);
        ApiVersionsResponseData told =
                (ApiVersionsResponseData) ask(Matrix.Who.STRANGER, ApiKeys.API_VERSIONS, (short) 0, Map.of())
                        .orElseThrow();
        Map<String, ApiKeys> served = told.apiKeys().stream()
                .map(each -> ApiKeys.forId(each.apiKey()))
                .collect(Collectors.toMap(api -> api.name, api -> api));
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

    private Map<String, String> answers(Matrix.Who who, ApiKeys api, Map<String, String> fields) throws Exception {
        // A stranger is turned away before the version matters, and each time costs a handshake.
        int oldest = who == Matrix.Who.STRANGER
                ? api.latestVersion(false)
                : Math.max(api.oldestVersion(), Integer.parseInt(fields.get("from")));
        Map<String, String> answers = new TreeMap<>();
        for (int version = oldest; version <= api.latestVersion(false); version++) {
            Optional<ApiMessage> answer = ask(who, api, (short) version, fields);
            assertThat(answer.isPresent() || who == Matrix.Who.STRANGER || who == Matrix.Who.PLAINTEXT)
                    .as(() -> api + " of " + who + " is answered; the broker said\n" + cluster.brokers.tail(1))
                    .isTrue();
            answers.put(
                    "v" + version,
                    answer.map(told -> told.toString().replaceAll("errorCode=(29|30|31)\\b", "AUTHORIZATION_FAILED"))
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
