package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** {@code apply} and {@code export} on a real, secure broker. Each test has names of its own. */
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApplyTest {
    private static final String TEAM = """
            owns: {topics: [shop.*], queues: [shop.*], subjects: [shop.*], roles: [shop], users: [shop-*]}
            settings: {log.retention.ms: 30d}
            topics:
              - {name: shop.orders, partitions: 2, config: {retention.ms: 7d, flush.ms: 1s}}
              - {name: shop.prices, config: {cleanup.policy: compact}}
              - {name: dlq.shop.mail, config: {errors.deadletterqueue.group.enable: true, retention.ms: 1d}}
            queues:
              - {name: shop.mail, topics: [shop.orders], config: {share.order: key}}
            subjects:
              - name: shop.orders-value
                config: {compatibility: FULL}
                type: protobuf
                schema: |
                  syntax = "proto3";
                  import "money.proto";
                  message Order { Money total = 1; }
                references: [{name: money.proto, subject: shop.money}]
              - name: shop.money
                versions:
                  - {type: protobuf, schema: 'syntax = "proto3"; message Money { int64 cents = 1; }'}
                  - {type: protobuf, schema: 'syntax = "proto3"; message Money { int64 cents = 1; string unit = 2; }'}
            roles:
              - {name: shop, members: [shop-app, Group:/shop]}
            acls:
              - {principal: Role:shop, allow: [read, write], resources: [topic:shop.*, group:shop.*]}
              - {principal: Role:shop, deny: write, resources: topic:shop.prices}
            quotas:
              - {user: shop-app, config: {producer_byte_rate: 10MB}}
            """;

    private Path root;
    private SecureCluster cluster;
    private Operator admin;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        root = directory;
        cluster = new SecureCluster(directory, 1);
        cluster.start();
        admin = cluster.operator;
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void aTeamIsCreatedExportedPrunedAndRebuilt() throws IOException {
        String file = file(TEAM);
        assertThat(admin.tries("apply --dry-run", file).status()).isEqualTo(3);
        assertThat(admin.runs("topic list")).doesNotContain("shop.");
        assertThat(admin.runs("apply", file)).contains("create topic shop.orders\n", "create queue shop.mail\n");
        assertThat(admin.runs("apply --dry-run --prune --delete-topics", file)).isEqualTo("nothing to change\n");
        assertThat(admin.runs("security explain shop-app write topic:shop.orders"))
                .startsWith("allowed");
        assertThat(admin.runs("security explain shop-app write topic:shop.prices"))
                .startsWith("denied");

        admin.runs("security user add shop-app --password-file", file(SecureCluster.PASSWORD));
        String export = admin.runs("export");
        assertThat(export).contains("retention.ms: 7d\n", "Group:/shop").doesNotContain("password", "chosen.by");
        assertThat(admin.runs("apply --prune", file(admin.runs("export -o json"))))
                .endsWith("nothing to change\n");

        String changed = file(TEAM.replace(
                        "partitions: 2, config: {retention.ms: 7d", "partitions: 3, config: {retention.ms: 2d")
                .replace("topics: [shop.orders], config: {share.order: key}", "topics: [shop.orders, shop.prices]"));
        assertThat(admin.runs("apply --prune", changed))
                .contains("CAN DELETE RECORDS: records older than 2d", "share.order: key -> the default");
        assertThat(admin.runs("apply --prune", changed)).isEqualTo("nothing to change\n");

        String empty = file(TEAM.lines().findFirst().orElseThrow()
                + "\ntopics: []\nqueues: []\nsubjects: []\nroles: []\nacls: []\nquotas: []\n");
        assertThat(admin.runs("apply --prune", empty)).contains("delete queue shop.mail\n");
        assertThat(admin.runs("topic list")).contains("shop.orders");
        assertThat(admin.runs("apply --prune --delete-topics", empty)).contains("delete topic shop.orders\n");
        assertThat(admin.runs("export")).contains("dlq.shop.mail").doesNotContain(" shop.", "Role:shop", "shop-app");

        admin.runs("apply", file(export));
        assertThat(admin.runs("export")).isEqualTo(export);
    }

    @Test
    void aFileThatABrokerWouldRefuseChangesNothing() throws IOException {
        admin.runs("broker config --set topic.policy.partitions.max=8");
        for (String refused : List.of("{name: late, replicas: 2}", "{name: late, partitions: 9}")) {
            String file = file("topics:\n- name: early\n- " + refused);
            Shell.Result result = admin.tries("apply", file);
            assertThat(result.status()).isEqualTo(1);
            assertThat(result.err()).contains(file + ":3: cannot create topic late", "nothing was changed");
        }
        assertThat(admin.runs("topic list")).doesNotContain("early");
    }

    @Test
    void aPlanKnowsTheSettingsOfSingleBrokers() throws IOException {
        admin.runs("topic create single -c retention.bytes=1GB");
        admin.runs("broker config 1 --set log.retention.bytes=1MB");
        try {
            String file = file("{settings: {log.retention.bytes: -1}, topics: [{name: single}]}");
            assertThat(admin.tries("apply --prune --dry-run", file).out())
                    .contains("CAN DELETE RECORDS: a partition's oldest records beyond 1MB")
                    .contains("note: broker 1 has its own log.retention.bytes");
        } finally {
            admin.runs("broker config 1 --remove log.retention.bytes");
        }
    }

    @Test
    void theNextPipelineTakesOverTheDeadLettersOfTheFormerOne() throws IOException {
        String file = file("{topics: [{name: taken}], queues: [{name: taken, topics: [taken]}]}");
        admin.runs("security grant former all topic:*");
        admin.runs("security grant former all group:*");
        user("former").runs("apply", file);
        admin.runs("security user remove former");

        assertThat(admin.runs("apply", file)).contains("let queue taken write dead letters again");
        assertThat(admin.runs("apply", file)).isEqualTo("nothing to change\n");
    }

    @Test
    @Tag("long")
    void aPipelineWithoutTheRightsToDeadLettersIsToldSo() throws IOException {
        String file = file("{topics: [{name: weak}], queues: [{name: weak, topics: [weak]}]}");
        admin.runs("security role add admin strong");
        admin.runs("security role add operator weak");
        user("strong").runs("apply", file);
        admin.runs("security user remove strong");

        assertThat(user("weak").tries("apply", file).err()).contains("you need the rights to read the queue's topics");
        admin.runs("apply", file);
    }

    @Test
    void commandsRefuseWhatCanNeverMatchAndWarnOfWhatMatchesNobody() {
        assertThat(admin.tries("security block Role:crew").err()).contains("can never match");
        assertThat(admin.tries("security grant Role:crw read topic:crew --deny").err())
                .contains("warning: role crw has no members");
        assertThat(user("curious").runs("security explain curious read topic:crew"))
                .isEqualTo("denied: no ACL allows it\n");
    }

    @Test
    void aUserAppliesAndExportsOnlyWithinTheirRights() throws IOException {
        Operator lead = user("lead");
        admin.runs("security grant lead all topic:lead.*");
        admin.runs("topic create hidden");
        lead.runs("apply", file("topics: [{name: lead.a}]"));
        assertThat(lead.tries("apply", file("topics: [{name: lead.b}, {name: other}]"))
                        .err())
                .contains("TOPIC_AUTHORIZATION_FAILED");
        assertThat(lead.tries("export --only topics").err()).contains("may lack some topics", "--partial");
        assertThat(lead.runs("export --partial"))
                .contains("# the export lacks the acls", "lead.a")
                .doesNotContain("hidden", "lead.b");

        admin.runs("security role add viewer lead");
        assertThat(lead.runs("export")).isEqualTo(admin.runs("export"));
        String rights = file("{topics: [{name: lead.c}], roles: [{name: admin, members: [lead]}]}");
        assertThat(lead.tries("apply", rights).err()).contains("CLUSTER_AUTHORIZATION_FAILED");
        assertThat(admin.runs("topic list")).doesNotContain("lead.c");
        Shell.Result review = lead.tries("apply --dry-run", file("topics: [{name: other}]"));
        assertThat(review.status()).isEqualTo(3);
        assertThat(review.out()).contains("have not validated 1 step");

        for (String resources : List.of("topic:hid*", "group:secret", "subject:secret*")) {
            admin.runs("security grant lead describe " + resources + " --deny");
            assertThat(lead.tries("export").err()).as(resources).contains("the export may lack some");
            admin.runs("security revoke lead describe " + resources + " --deny");
        }
    }

    @Test
    void anAdministratorCanHandOverInOneRun() throws IOException {
        Operator leaving = user("leaving");
        admin.runs("security role add admin leaving");
        JsonNode result = JsonTrees.parse(leaving.runs("apply --prune -o json", file("""
                        owns: {roles: [admin]}
                        roles: [{name: admin, members: [coming]}]
                        topics: [{name: handed-over}]
                        """)));
        assertThat(result.get("steps"))
                .extracting(step -> JsonTrees.text(step.get("action")) + " " + step.get("done"))
                .containsExactly("create-topic true", "alter-access true");
        assertThat(leaving.tries("topic delete handed-over").err()).contains("AUTHORIZATION_FAILED");
    }

    @Test
    @Tag("long")
    void twoRunsOfTheSameFileBothSucceed() throws Exception {
        String file = file(IntStream.range(0, 20)
                .mapToObj(number -> "- {name: both." + number + ", config: {retention.ms: 1d}}\n")
                .collect(Collectors.joining(
                        "",
                        "topics:\n",
                        "queues: [{name: both, topics: [both.0]}]\nsubjects: [{name: both, schema: '\"int\"'}]")));
        CompletableFuture<String> other = CompletableFuture.supplyAsync(() -> admin.runs("apply", file));
        admin.runs("apply", file);
        assertThat(other.get()).containsAnyOf("applied", "nothing to change");
        assertThat(admin.runs("apply", file)).isEqualTo("nothing to change\n");
    }

    @Test
    @Tag("long")
    void moreAclsThanOneRequestHoldsAreAppliedAndPruned() throws IOException {
        String owns = "owns: {users: [many]}\n";
        String file = file(IntStream.range(0, 3_000)
                .mapToObj(number -> "group:" + "g".repeat(200) + number)
                .collect(Collectors.joining(", ", owns + "acls: [{principal: many, allow: read, resources: [", "]}]")));
        assertThat(admin.runs("apply", file)).endsWith("applied 2 steps\n");
        assertThat(admin.runs("apply", file)).isEqualTo("nothing to change\n");
        assertThat(admin.runs("apply --prune", file(owns + "acls: []"))).endsWith("applied 2 steps\n");
    }

    private Operator user(String name) {
        return new Operator(cluster.brokers, cluster.certified(name).toString());
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(root, "apply", ".yaml"), text)
                .toString();
    }
}
