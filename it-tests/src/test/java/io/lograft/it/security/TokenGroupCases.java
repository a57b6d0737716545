package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.RoleMember;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.Curl;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.wire.CallHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;

/** The roles that users have through the groups of their tokens. */
abstract class TokenGroupCases {
    private static final Duration LIFE = Duration.ofMinutes(10);

    private final SecureCluster cluster = SecureClusterTest.cluster();

    @Test
    void aGroupsRoleHoldsAtEveryListenerAndOnlyForTheTokenThatListsIt() throws Exception {
        team("tax", "/tax, Zürich");
        // As many as Entra ID sends, since they travel between the brokers in a header.
        String[] groups = Stream.concat(
                        Stream.of("/tax, Zürich"), IntStream.range(0, 199).mapToObj("%036d"::formatted))
                .toArray(String[]::new);
        String member = cluster.token("tina", LIFE, groups);
        String former = cluster.token("tina", LIFE, "/other");
        String write = "/topics/tax-a/records?producer=p&sequence=1";
        String schema = "{\"schema\":\"\\\"string\\\"\"}";
        String register = "/subjects/tax-a-value/versions";
        String json = "Content-Type: application/json";

        try (Lograft allowed = connect(member);
                Lograft denied = connect(former)) {
            allowed.admin().createTopic(NewTopic.of("tax-b"));
            assertThatThrownBy(() -> denied.admin().createTopic(NewTopic.of("tax-c")))
                    .hasMessageContaining("may not create");
        }
        cluster.settle();
        try (Admin allowed = Admin.create(kafkaSettings(() -> member));
                Admin denied = Admin.create(kafkaSettings(() -> former))) {
            assertThat(allowed.listTopics().names().get()).containsExactlyInAnyOrder("tax-a", "tax-b");
            assertThat(denied.listTopics().names().get()).isEmpty();
        }
        for (int broker : cluster.brokers.ids()) {
            curl(cluster.brokers.restAddress(broker), member).post(write, "x").assertIs(200);
            curl(cluster.brokers.restAddress(broker), former).post(write, "x").assertIs(403);
            String registry = cluster.brokers.registryAddress(broker);
            curl(registry, member).with("-H", json).post(register, schema).assertIs(200);
            curl(registry, former).with("-H", json).post(register, schema).assertIs(403);
            String console = cluster.brokers.httpAddress(broker);
            curl(console, member).get("/api/records?topic=tax-a").assertIs(200);
            curl(console, former).get("/api/records?topic=tax-a").assertIs(403);
        }
        cluster.awaitSaid("through Group:/tax, Zürich");
    }

    @Test
    void aGroupsDenialWinsAndIsExplained() throws Exception {
        team("audit", "/audit");
        cluster.operator.runs("security role add audit-barred Group:/temps");
        cluster.put(AccessRule.allow("Role:audit-barred", Operation.WRITE, "topic:audit-*")
                .denying());

        curl(cluster.brokers.restAddress(2), cluster.token("tom", LIFE, "/audit", "/temps"))
                .post("/topics/audit-a/records", "x")
                .assertIs(403, "an ACL denies it");
        assertThat(cluster.operator.runs(
                        "security explain tom write topic:audit-a --token-group /audit --token-group /temps"))
                .startsWith("denied")
                .contains("audit-barred (through Group:/temps)");
        assertThat(cluster.operator.runs("security explain Group:/audit write topic:audit-a"))
                .startsWith("allowed");
        assertThat(cluster.operator.runs("security explain tom write topic:audit-a --token-group audit"))
                .startsWith("denied")
                .contains("a token with Group:/audit has it");
    }

    @Test
    void aNewTokenRenewsASessionWithItsGroupsButNoPasswordRevivesOne() throws Exception {
        cluster.userWithTopic("renate");
        String console = "https://" + cluster.brokers.httpAddress(1);
        Path jar = cluster.root.resolve("cookies-of-renate");
        Path copy = cluster.root.resolve("copied-cookies");
        Curl browser = new Curl(console, List.of("--cacert", cluster.files.root() + "/ca.crt"));
        Curl signIn =
                browser.with("--cookie", jar.toString(), "--cookie-jar", jar.toString(), "-H", "Origin: " + console);

        signIn.with("--oauth2-bearer", cluster.token("renate", LIFE, "/first"))
                .post("/api/sign-in", "")
                .assertIs(200);
        Files.copy(jar, copy);
        signIn.with("--oauth2-bearer", cluster.token("renate", LIFE, "/second"))
                .post("/api/sign-in", "")
                .assertIs(200);
        browser.with("--cookie", copy.toString()).get("/api/access").assertIs(200, "[\"/second\"]");

        signIn.with("-H", "Authorization: " + SecureCluster.basic("renate"))
                .post("/api/sign-in", "")
                .assertIs(200);
        browser.with("--cookie", copy.toString()).get("/api/access").assertIs(401);
    }

    @Test
    void aClientCannotNameItsOwnGroups() throws Exception {
        team("forged", "forged");
        try (Lograft client = cluster.connect(
                credentials(cluster.token("fred", LIFE)).withHeader(CallHeaders.CALLERS_GROUPS.name(), "forged"))) {
            assertThatThrownBy(() -> client.admin().createTopic(NewTopic.of("forged-b")))
                    .hasMessageContaining("may not create");
        }
    }

    @Test
    void aPatternFollowsTheGroupsOfTheMembersNewestToken() throws Exception {
        team("north", "/north");
        team("south", "/south");
        cluster.put(AccessRule.allow("nora", Operation.READ, "group:compass"));
        Duration brief = Duration.ofSeconds(10);
        AtomicReference<String[]> groups = new AtomicReference<>(new String[] {"/north"});
        Map<String, Object> settings = kafkaSettings(() -> cluster.token("nora", brief, groups.get()));
        settings.putAll(Map.of("group.id", "compass", "group.protocol", "consumer", "enable.auto.commit", "false"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(new SubscriptionPattern("(north|south)-.*"));
            awaitAssignment(consumer, Set.of("north-a"));

            groups.set(new String[] {"/north", "/south"});

            awaitAssignment(consumer, Set.of("north-a", "south-a"));
        }
    }

    @Test
    void aQueueThatAMemberCreatesWritesItsDeadLetters() throws Exception {
        team("mail", "/mail");
        cluster.put(AccessRule.allow("Role:mail", Operation.ALL, "topic:dlq.mail-*"));
        try (Lograft client = connect(cluster.token("mia", LIFE, "/mail"))) {
            client.queues().create(NewQueue.of("mail-jobs", "mail-a"));
            cluster.settle();
            client.producer().send(ProducerRecord.of("mail-a", "undeliverable")).join();
            try (QueueConsumer worker = client.queue("mail-jobs").subscribe()) {
                worker.receive(Operator.WAIT).getFirst().reject("no address").join();
            }
            cluster.operator.sees("consume dlq.mail-jobs --from-beginning --until-end", "undeliverable");
        }
    }

    /** Creates a role for the names that begin with the team's, and the topic TEAM-a. */
    private void team(String name, String group) {
        cluster.admin().admin().createTopic(NewTopic.of(name + "-a").withReplication(2));
        cluster.put(
                AccessRule.allow("Role:" + name, Operation.ALL, "topic:" + name + "-*"),
                AccessRule.allow("Role:" + name, Operation.ALL, "group:" + name + "-*"),
                RoleMember.ofGroup(name, group));
    }

    private static void awaitAssignment(KafkaConsumer<String, String> consumer, Set<String> topics) {
        Eventually.holds(Operator.WAIT, "the consumer has " + topics, () -> {
            consumer.poll(Duration.ofMillis(100));
            return topics.equals(
                    consumer.assignment().stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        });
    }

    private Credentials credentials(String token) throws Exception {
        return Credentials.of(cluster.stranger()).withToken(() -> token);
    }

    private Lograft connect(String token) throws Exception {
        return cluster.connect(credentials(token));
    }

    private Map<String, Object> kafkaSettings(Callable<String> tokens) {
        return KafkaTokenSource.settings(cluster.brokers, cluster.files.root(), tokens);
    }

    private Curl curl(String address, String token) {
        return new Curl(
                "https://" + address,
                List.of("--cacert", cluster.files.root() + "/ca.crt", "-H", "Authorization: Bearer " + token));
    }
}
