package io.lograft.cli.apply.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliFailure;
import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single plans: what they refuse, what they keep, and what they warn of. */
@Tag("slow")
class ApplyPlannerTest {
    private static final String INT = "'\"int\"'";
    private static final String STRING = "'\"string\"'";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retention.ms: 7d                               | retention.ms: 1d                         | records older than 1d
            retention.ms: -1                               | retention.ms: 365d                       | records older than 365d
            retention.ms: 30d                              |                                          | records older than 7d
            retention.ms: 1d                               | retention.ms: -1                         |
            retention.ms: 1d                               |                                          |
                                                           | retention.bytes: 1GB                     | a partition's oldest records beyond 1GB
                                                           | cleanup.policy: compact                  | all but the newest record of each key
            cleanup.policy: compact                        |                                          | records older than 7d
            cleanup.policy: compact                        | cleanup.policy: compact, retention.ms: 1 |
            cleanup.policy: compact                        | cleanup.policy: compact, delete.retention.ms: 1h | tombstones older than 1h
            remote.storage.enable: true                    | remote.storage.enable: false, remote.log.delete.on.disable: true | the records that are only in remote storage
            """)
    void aChangeOfATopicNamesWhatItCanDelete(String before, String after, String loss) {
        String file = "topics: [{name: t, config: {%s}}]";
        ApplyPlan plan = ModelCluster.of(file.formatted(Objects.toString(before, "")))
                .plan(file.formatted(Objects.toString(after, "")), PruneMode.ALL);
        assertThat(plan.steps()).hasSize(1);
        assertThat(plan.steps().getFirst().losses())
                .isEqualTo(Stream.ofNullable(loss).toList());
    }

    @Test
    void aLowerDefaultWaitsUntilTheTopicsHaveTheirOwnValues() {
        List<ApplyStep> steps = ModelCluster.of("topics: [{name: t}]")
                .plan(
                        "{settings: {log.retention.ms: 1h}, topics: [{name: t, config: {retention.ms: 7d}}]}",
                        PruneMode.NOTHING)
                .steps();
        assertThat(steps).hasSize(2);
        assertThat(steps.getFirst().details()).containsExactly("retention.ms: 7d, no longer inherited");
        assertThat(steps.getLast().losses())
                .containsExactly("records older than 1h, in each topic without its own retention.ms");
    }

    @Test
    void aTopicDoesNotInheritADefaultThatTheSameRunRemoves() {
        ModelCluster cluster =
                ModelCluster.of("{settings: {log.retention.ms: 1h}, topics: [{name: t, config: {retention.ms: 7d}}]}");
        cluster.isSecondDown = true;
        assertThat(cluster.plan("{owns: {settings: '*'}, settings: {}, topics: [{name: t}]}", PruneMode.ALL)
                        .steps())
                .extracting(ApplyStep::change)
                .containsExactly(
                        new ApplyChange.AlterSettings(Map.of("log.retention.ms", "-1"), Set.of()),
                        new ApplyChange.AlterTopic("t", Map.of(), Set.of("retention.ms")),
                        new ApplyChange.AlterSettings(Map.of(), Set.of("log.retention.ms")));
    }

    @Test
    void aLossAtOneBrokerNamesThatBroker() {
        ModelCluster cluster =
                ModelCluster.of("{settings: {log.retention.ms: -1}, topics: [{name: t, config: {retention.ms: 30d}}]}");
        cluster.secondOwn = Map.of("log.retention.ms", "3600000");
        assertThat(cluster.plan("topics: [{name: t}]", PruneMode.ALL)
                        .steps()
                        .getFirst()
                        .losses())
                .containsExactly("records older than 1h, at broker 2");
    }

    @Test
    void aBrokerThatIsDownMattersOnlyIfItsDefaultBeginsOrEndsToApply() {
        ModelCluster cluster = ModelCluster.of("topics: [{name: t, config: {retention.ms: 1d}}]");
        cluster.isSecondDown = true;
        assertThat(cluster.plan("topics: [{name: t, config: {retention.ms: 2d}}]", PruneMode.ALL)
                        .steps()
                        .getFirst()
                        .losses())
                .isEmpty();
        assertThat(cluster.plan("topics: [{name: t}]", PruneMode.ALL)
                        .steps()
                        .getFirst()
                        .losses())
                .containsExactly("records older than the unknown default of retention.ms, at broker 2");
    }

    @Test
    void anExceptedNameIsNotOwned() {
        ModelCluster cluster = ModelCluster.of("topics: [{name: a.in}, {name: a.app-1}, {name: a.x-changelog}]");
        cluster.apply("{owns: {topics: [a.*, '!a.app-*', '!*-changelog']}, topics: []}", PruneMode.ALL);
        assertThat(cluster.topics).containsOnlyKeys("a.app-1", "a.x-changelog");
        assertThat(cluster.plan("{owns: {topics: [a.*, '!a.ap-1']}, topics: []}", PruneMode.ALL)
                        .notes())
                .containsExactly("'owns' excepts topic a.ap-1, which does not exist");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            acls: [{principal: 'Role:biling', deny: read, resources: t}]  | role biling has no members
            acls: [{principal: billing, deny: read, resources: t}]        | write Role:billing
            quotas: [{user: billing, config: {producer_byte_rate: 1MB}}]  | a quota does not apply
            roles: [{name: admn, members: [ann]}]                         | role admn has no ACLs
            acls: [{principal: 'Role:billing', deny: read, resources: t}] |
            acls: [{principal: bob, deny: read, resources: t}]            |
            """)
    void anEntryThatMatchesNobodyGetsANote(String file, String note) {
        List<String> notes =
                ModelCluster.of("roles: [{name: billing, members: [ann]}]")
                        .plan(file, PruneMode.NOTHING)
                        .notes()
                        .stream()
                        .filter(one -> !one.contains("is kept"))
                        .toList();
        assertThat(notes).hasSize(note == null ? 0 : 1).allMatch(one -> one.contains(note));
    }

    @Test
    void aPlanMeetsTheClustersLimitOfEntries() {
        ModelCluster cluster = new ModelCluster();
        IntStream.range(0, AccessEntryValidator.ENTRIES_MAX)
                .mapToObj(number -> new BlockedUser("u" + number))
                .forEach(block -> cluster.access.put(block.key(), block));
        assertThatThrownBy(() -> cluster.plan("acls: [{principal: a, allow: read, resources: t}]", PruneMode.NOTHING))
                .hasMessageContaining("at most 50000");
    }

    @Test
    void aQueueWhoseDeadLettersAreDeniedGetsItsTopicAgain() {
        String file = "{topics: [{name: t}], queues: [{name: q, topics: [t]}]}";
        ModelCluster cluster = ModelCluster.of(file);
        cluster.queuesWithDeniedLetters.add("q");
        assertThat(cluster.apply(file, PruneMode.NOTHING).queuesWithDeniedLetters)
                .isEmpty();
    }

    @Test
    void onlyIndependentStepsOfOneKindShareABatch() {
        List<ApplyStep> steps = ModelCluster.of("topics: [{name: a}, {name: b}]")
                .plan("""
                        topics:
                          - {name: a, partitions: 2, config: {retention.ms: 9d}}
                          - {name: c}
                          - {name: b, partitions: 2, config: {retention.ms: 9d}}
                          - {name: d}
                          - {name: large, partitions: 999}
                        """, PruneMode.NOTHING)
                .steps();
        assertThat(ApplyStepBatches.of(steps))
                .extracting(batch ->
                        batch.stream().map(step -> step.change().name()).collect(Collectors.joining()))
                .containsExactly("cd", "large", "ab", "a", "b");
    }

    @Test
    void valuesAreComparedByTheirMeaning() {
        ModelCluster cluster = ModelCluster.of(
                "topics: [{name: t, config: {retention.ms: 604800000, cleanup.policy: 'compact,delete'}}]");
        String same = "topics: [{name: t, config: {retention.ms: 7d, cleanup.policy: [Delete, compact]}}]";
        assertThat(cluster.plan(same, PruneMode.ALL).steps()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            topics: [{name: t, partitions: 2}]                          | topic t has 3 partitions, and cannot get fewer
            topics: [{name: t, partitions: 9}]                          | topic.policy.partitions.max=8 does not allow 9 partitions
            topics: [{name: t, replicas: 1}]                            | topic t has 3 replicas
            queues: [{name: q, topics: [missing]}]                      | reads topic missing
            {topics: [{name: dlq.q}], queues: [{name: q, topics: [t]}]} | topic dlq.q takes no dead letters
            queues: [{name: q, topics: [t], config: {share.retry.backoff.ms: 8d}}] | longer than the retention.ms of topic t
            subjects: [{name: s, schema: 'record'}]                     | the schema is invalid
            subjects: [{name: s, config: {compatibility: SOME}}]        | must be one of
            subjects: [{name: s, versions: [{schema: '"int"'}, {schema: '"string"'}]}] | incompatible
            subjects: [{name: s, schema: '"int"', references: [{name: s, subject: s}]}] | lead back to it
            subjects: [{name: s, schema: '"int"', references: [{name: o, subject: o, index: 1}]}] | no index 1
            """)
    void aChangeThatTheClusterWouldRefuseFailsInThePlan(String file, String cause) {
        ModelCluster cluster =
                ModelCluster.of("{settings: {topic.policy.partitions.max: 8}, topics: [{name: t, partitions: 3}]}");
        assertThatThrownBy(() -> cluster.plan("\n" + file, PruneMode.NOTHING))
                .isInstanceOf(CliFailure.class)
                .hasMessageStartingWith("f.yaml:2: ")
                .hasMessageContaining(cause);
    }

    @Test
    void aMirroredTopicGetsOnlyTheSettingsThatNoMirrorCopies() {
        ModelCluster cluster = ModelCluster.of("topics: []");
        cluster.topics.put("copy", topic("copy", false, Optional.of("standby")));

        ApplyPlan plan = cluster.plan(
                "topics: [{name: copy, partitions: 2, config: {retention.ms: 3d, min.insync.replicas: 1}}]",
                PruneMode.NOTHING);

        assertThat(plan.steps())
                .extracting(ApplyStep::change)
                .containsExactly(new ApplyChange.AlterTopic("copy", Map.of("min.insync.replicas", "1"), Set.of()));
        assertThat(plan.notes())
                .singleElement()
                .asString()
                .contains("retention.ms, partitions, which mirror standby copies");
    }

    @Test
    void pruningKeepsTopicsThatSomethingElseNeeds() {
        ModelCluster cluster = ModelCluster.of("""
                topics: [{name: unused}, {name: read}, {name: t-replaced-0123abcd-1}]
                queues: [{name: q, topics: [read]}]
                """);
        cluster.topics.put("copy", topic("copy", false, Optional.of("standby")));
        cluster.topics.put("__schemas", topic("__schemas", true, Optional.empty()));
        cluster.apply("{owns: {topics: ['*']}, topics: []}", PruneMode.ALL);
        assertThat(cluster.topics).containsOnlyKeys("read", "dlq.q", "copy", "__schemas", "t-replaced-0123abcd-1");
        assertThatThrownBy(() -> cluster.plan("topics: [{name: __schemas}]", PruneMode.NOTHING))
                .hasMessageContaining("is internal");
    }

    private static ClusterSnapshot.Topic topic(String name, boolean isInternal, Optional<String> mirror) {
        return new ClusterSnapshot.Topic(name, new TopicId(2, 2), 1, 3, isInternal, mirror, Map.of(), Map.of());
    }

    @Test
    void aSectionThatNoFileHasIsNotPruned() {
        ModelCluster cluster =
                ModelCluster.of("{topics: [{name: t}], acls: [{principal: 'Role:r', deny: read, resources: t}]}");
        ApplyPlan plan = cluster.plan("{owns: {topics: '*', roles: '*'}, roles: [], acls: }", PruneMode.ALL);
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.notes())
                .anyMatch(note -> note.contains("no file has 'topics'"))
                .anyMatch(note -> note.contains("no file has 'acls'"));
    }

    @Test
    void aTopicIsKeptIfAHiddenQueueCouldReadIt() {
        ModelCluster cluster = ModelCluster.of("topics: [{name: t}]");
        cluster.showsAllQueues = false;
        ApplyPlan plan = cluster.plan("{owns: {topics: '*'}, topics: []}", PruneMode.ALL);
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.notes()).anyMatch(note -> note.contains("viewer"));
    }

    @Test
    void aUsersWiderAclIsNamedUntilTheFilesOwnThatUser() {
        ModelCluster cluster = ModelCluster.of("acls: [{principal: bob, allow: all, resources: t}]");
        String narrower = "acls: [{principal: bob, allow: read, resources: t}]";
        assertThat(cluster.plan(narrower, PruneMode.ALL).notes())
                .anyMatch(note -> note.contains("'owns' does not include User:bob"));
        assertThat(cluster.apply("owns: {users: ['User:bob']}\n" + narrower, PruneMode.ALL)
                        .access
                        .values())
                .containsExactly(AccessRule.allow("bob", Operation.READ, "t"));
    }

    @Test
    void aDeletedDeadLetterTopicIsCreatedAgain() {
        String file = "{topics: [{name: t}], queues: [{name: q, topics: [t]}]}";
        ModelCluster cluster = ModelCluster.of(file);
        cluster.topics.remove("dlq.q");
        assertThat(cluster.apply(file, PruneMode.NOTHING).topics).containsKey("dlq.q");
        assertThat(cluster.plan(file, PruneMode.NOTHING).steps()).isEmpty();
    }

    @Test
    void aDeletedTopicOfAQueueIsNeitherExportedNorRequired() {
        ModelCluster cluster = ModelCluster.of("{topics: [{name: a}, {name: b}], queues: [{name: q, topics: [a, b]}]}");
        cluster.topics.remove("b");

        assertThat(ModelCluster.of(cluster.export()).queues.get("q").topics()).containsExactly("a");
        assertThat(ClusterExporter.export(cluster.snapshot(), Set.of(DeclarationSection.QUEUES))
                        .omissions())
                .containsExactly("topic b of queue q, because it is deleted");
        String changed = "queues: [{name: q, topics: [a], config: {share.delivery.count.limit: 7}}]";
        assertThat(cluster.plan(changed, PruneMode.NOTHING).steps()).hasSize(1);
        String recreated = """
                topics: [{name: b, config: {retention.ms: 1h}}]
                queues: [{name: q, topics: [a, b], config: {share.retry.backoff.ms: 2h}}]
                """;
        assertThatThrownBy(() -> cluster.plan(recreated, PruneMode.NOTHING))
                .hasMessageContaining("longer than the retention.ms of topic b");

        cluster.topics.remove("a");
        assertThat(ModelCluster.of(cluster.export()).queues.get("q").topics()).isEmpty();
    }

    @Test
    void aQueueThatEndsTheCompactionOfItsDeadLetterTopicNamesTheLoss() {
        ModelCluster cluster = ModelCluster.of("""
                topics:
                  - {name: t}
                  - {name: dlq.q, config: {cleanup.policy: compact, errors.deadletterqueue.group.enable: true}}
                """);
        ApplyPlan plan = cluster.plan("queues: [{name: q, topics: [t]}]", PruneMode.NOTHING);
        assertThat(plan.steps().getFirst().losses()).singleElement().asString().contains("dlq.q");
    }

    @Test
    void aDeadLetterTopicWithoutAHashIsStillTheQueuesOwn() {
        ModelCluster cluster = ModelCluster.of("""
                topics:
                  - {name: t}
                  - {name: dlq.night_jobs, config: {cleanup.policy: compact, errors.deadletterqueue.group.enable: true}}
                """);
        String file =
                "queues: [{name: night jobs, topics: [t], config: {errors.deadletterqueue.topic.name: dlq.night_jobs}}]";
        assertThat(cluster.plan(file, PruneMode.NOTHING).steps().getFirst().losses())
                .singleElement()
                .asString()
                .contains("dlq.night_jobs");
    }

    @Test
    void aDeadLetterTopicCanLoseRecordsToANewSourceOnlyIfTheBrokersDiffer() {
        ModelCluster cluster = ModelCluster.of("{topics: [{name: a}, {name: b}], queues: [{name: q, topics: [a]}]}");
        String file = "queues: [{name: q, topics: [a, b]}]";
        assertThat(cluster.plan(file, PruneMode.NOTHING).steps().getFirst().losses())
                .isEmpty();

        cluster.secondOwn = Map.of("log.retention.ms", "1000");
        assertThat(cluster.plan(file, PruneMode.NOTHING).steps().getFirst().losses())
                .singleElement()
                .asString()
                .contains("dlq.q beyond the retention.ms of its sources");
    }

    @Test
    void theLevelOfAVersionDoesNotRemoveAnotherOfItsSubject() {
        String file = "subjects: [{name: s, versions: [{schema: %s}, {schema: %s, compatibility: NONE}]}]"
                .formatted(INT, STRING);
        ModelCluster cluster = ModelCluster.of("subjects: [{name: s, config: {compatibility: FULL}}]");
        assertThat(cluster.apply(file, PruneMode.NOTHING).export()).contains("compatibility: FULL");
        assertThat(cluster.plan(file, PruneMode.NOTHING).steps()).isEmpty();
    }

    @Test
    void aMemberThatIsKeptIsNamed() {
        ApplyPlan plan = ModelCluster.of("roles: [{name: r, members: [ann, bob]}]")
                .plan("roles: [{name: r, members: [ann]}]", PruneMode.ALL);
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.notes()).anyMatch(note -> note.contains("bob") && note.contains("'owns'"));
    }

    @Test
    void rightsChangeInOneStepAfterAllOthers() {
        ApplyPlan plan = ModelCluster.of("{topics: [{name: old}], roles: [{name: admin, members: [ann]}]}")
                .plan("""
                        owns: {topics: '*', roles: '*'}
                        roles: [{name: admin, members: [bob]}]
                        topics: [{name: new}]
                        settings: {log.retention.ms: 1d}
                        """, PruneMode.ALL);
        assertThat(plan.steps()).hasSize(4);
        assertThat(plan.steps().getLast().change())
                .isEqualTo(new ApplyChange.AlterAccess(
                        List.of(new RoleMember("admin", "bob")), List.of(new RoleMember("admin", "ann"))));
    }

    @Test
    void aSubjectIsKeptWhileAnotherRefersToIt() {
        ModelCluster cluster = ModelCluster.of("""
                subjects:
                  - {name: a, schema: '{"type":"fixed","name":"A","size":1}'}
                  - {name: b, schema: '["null","A"]', references: [{name: A, subject: a}]}
                """);
        assertThat(cluster.plan("{owns: {subjects: a}, subjects: []}", PruneMode.ALL)
                        .steps())
                .isEmpty();
        assertThat(cluster.plan("{owns: {subjects: [a, b]}, subjects: []}", PruneMode.ALL)
                        .steps())
                .extracting(step -> step.change().name())
                .containsExactly("b", "a");
    }

    @Test
    void aHistoryWithAGapAndAnIncompatibleVersionCanBeRebuiltInARepeatedRun() {
        ModelCluster source = ModelCluster.of("""
                subjects:
                  - {name: a, config: {compatibility: NONE}, versions: [{schema: '"long"'}, {schema: %s}, {schema: %s}]}
                  - {name: b, schema: %s, references: [{name: a, subject: a, version: 3}]}
                """.formatted(INT, STRING, INT));
        source.deleteVersion("a", 1);
        source.apply(
                "subjects: [{name: a, config: {mode: READONLY}}, {name: ':.:', config: {mode: READONLY}}]",
                PruneMode.ALL);
        String export = source.export();
        assertThat(export).contains("compatibility: NONE", "index: 2", "mode: READONLY");
        ModelCluster target = new ModelCluster();
        for (ApplyStep step : target.plan(export, PruneMode.NOTHING).steps()) {
            target.execute(step);
            assertThat(target.copy().apply(export, PruneMode.NOTHING).export()).isEqualTo(export);
        }
    }

    @Test
    void unusualEntriesAreExportedExactlyOrNamed() {
        ModelCluster cluster = new ModelCluster();
        List<AccessEntry> usable = List.of(
                new AccessRule("User:CN=a, O=b", "::1", Operation.READ, Resource.group("star*"), false, false),
                new AccessRule("User:*", "*", Operation.READ, Resource.group("*"), true, true),
                new AccessRule("Role:r", "*", Operation.ALTER, new Resource(Resource.Type.CLUSTER, "*"), false, false),
                new RoleMember("no", "role:x"),
                new RoleMember("no", "a\u202eb # c"),
                new Quota(new Quota.Owner("group:x", "~"), Quota.Kind.REQUEST_PERCENTAGE, 0.25));
        usable.forEach(entry -> cluster.access.put(entry.key(), entry));
        AccessRule useless = new AccessRule("Team:a", "*", Operation.READ, Resource.topic("t"), false, false);
        cluster.access.put(useless.key(), useless);
        assertThat(ModelCluster.of(TerminalEscaper.escapeLines(cluster.export()))
                        .access
                        .values())
                .containsExactlyInAnyOrderElementsOf(usable);
        assertThat(ClusterExporter.export(cluster.snapshot(), Set.of(DeclarationSection.ACLS))
                        .omissions())
                .singleElement()
                .asString()
                .contains("Team:a");
    }
}
