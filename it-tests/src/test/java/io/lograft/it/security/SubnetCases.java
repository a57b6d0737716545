package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.BlockedUser;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.it.fixtures.Curl;
import io.lograft.it.fixtures.Operator;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** ACLs for subnets hold at every port, and every way of adding an ACL refuses those that could never match. */
abstract class SubnetCases {
    private final SecureCluster cluster = SecureClusterTest.cluster();
    private final Operator operator = cluster.operator;

    @Test
    void aDeniedSubnetIsRefusedInBothProtocols() throws Exception {
        Path files = cluster.userWithTopic("subnet");
        try (Admin admin = Admin.create(cluster.kafkaSettings(cluster.files.root()));
                KafkaProducer<String, String> kafka = new KafkaProducer<>(
                        cluster.kafkaSettings(files), new StringSerializer(), new StringSerializer());
                Lograft sdk = new SecureUser(cluster.brokers, files).connect();
                Producer producer = sdk.producer()) {
            admin.createAcls(List.of(denial("User:subnet", "127.1.0.0/16", "subnet")))
                    .all()
                    .get();
            cluster.settle();
            kafka.send(new ProducerRecord<>("subnet", "x")).get();
            producer.send(io.lograft.client.ProducerRecord.of("subnet", "x")).join();

            admin.createAcls(List.of(denial("User:subnet", "127.0.0.0/8", "subnet")))
                    .all()
                    .get();
            cluster.settle();
            assertThatThrownBy(() ->
                            kafka.send(new ProducerRecord<>("subnet", "x")).get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> producer.send(io.lograft.client.ProducerRecord.of("subnet", "x"))
                            .join())
                    .hasMessageContaining("may not write");
        }
        String explain = "security explain subnet write topic:subnet";
        assertThat(operator.runs(explain)).startsWith("denied").contains("from 127.0.0.0/8");

        operator.runs("security revoke subnet write topic:subnet --deny --host ::ffff:7f00:0/104");
        cluster.settle();
        assertThat(operator.runs(explain)).startsWith("allowed").contains("127.1.0.0/16\" is for another host");
    }

    /** One of the two brokers passes each write on to the leader, from its own address outside the subnet. */
    @Test
    void anAllowedSubnetCountsAtEachHttpPortOfEachBroker() throws Exception {
        operator.runs("topic create office -p 1 -r 2");
        operator.runs("security grant clerk write topic:office --host 127.0.0.8/30");
        operator.runs("security grant clerk describe cluster --host 127.0.0.8/30");
        cluster.settle();
        String schema = "{\"schema\":\"\\\"string\\\"\"}";

        for (int id : cluster.brokers.ids()) {
            for (Map.Entry<String, Integer> client :
                    Map.of("127.0.0.11", 200, "127.0.0.12", 403).entrySet()) {
                List<String> options = List.of(
                        "--cacert", cluster.files.root() + "/ca.crt",
                        "-H", "Authorization: Bearer " + cluster.token("clerk", Operator.WAIT),
                        "--interface", client.getKey());
                new Curl("https://" + cluster.brokers.restAddress(id), options)
                        .post("/topics/office/records", "x")
                        .assertIs(client.getValue());
                new Curl("https://" + cluster.brokers.registryAddress(id), options)
                        .with("-H", "Content-Type: application/json")
                        .post("/subjects/office-value/versions", schema)
                        .assertIs(client.getValue());
                new Curl("https://" + cluster.brokers.httpAddress(id), options)
                        .get("/api/events")
                        .assertIs(client.getValue());
            }
        }
    }

    @Test
    void anAclThatCanNeverMatchIsRefusedInBothProtocols() throws Exception {
        AclBinding good = denial("User:vain", "127.0.0.3", "vain");
        List<AclBinding> all = List.of(
                good,
                denial("User:vain", "localhost", "vain"),
                denial("User:vain", "127.0.0.0/33", "vain"),
                denial("Group:vain", "*", "vain"),
                denial("User:vain", "*", "vain-*"));
        try (Admin admin = Admin.create(cluster.kafkaSettings(cluster.files.root()))) {
            Map<AclBinding, KafkaFuture<Void>> results = admin.createAcls(all).values();
            results.get(good).get();
            for (AclBinding bad : all.subList(1, all.size())) {
                assertThatThrownBy(results.get(bad)::get, bad.toString())
                        .hasCauseInstanceOf(InvalidRequestException.class);
            }
        }
        for (String acl :
                List.of("read topic:vain --host localhost", "read topic:a,b --deny", "write cluster --deny")) {
            assertThat(operator.tries("security grant vain " + acl).err())
                    .contains("INVALID_REQUEST", "can never match");
        }
        assertThatThrownBy(() -> cluster.put(new BlockedUser("User:vain"))).hasMessageContaining("can never match");
        assertThat(operator.runs("security rules").lines())
                .filteredOn(line -> line.contains("vain"))
                .hasSize(1);
    }

    static AclBinding denial(String principal, String host, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(principal, host, AclOperation.WRITE, AclPermissionType.DENY));
    }
}
