package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.TestTasks.inTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.RoleMember;
import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.fuzz.FuzzedState;
import io.lograft.broker.mirror.ChangeOverActions;
import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.MirrorTopicPlan;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.mirror.check.AccessFindings;
import io.lograft.broker.mirror.check.CheckedTopics;
import io.lograft.broker.mirror.check.ProducerFindings;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.model.FlushMode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a check finds. The mirror copies the topic "orders" from a Kafka, and this cluster enforces ACLs. */
final class MirrorComparisonTest implements MirrorTargetAccessControl {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final AccessRule WRITES = AccessRule.allow("shop", Operation.WRITE, "topic:orders");
    private static final Mirror MIRROR = new Mirror(
            "old",
            new Mirror.Source("source:9092", "", "source-id", ""),
            Mirror.Selection.ALL,
            0,
            false,
            Mirror.State.RUNNING);

    private final FuzzedMetadata here = new FuzzedMetadata();
    private final SortedMap<String, SourceClusterMetadata.Topic> topics = new TreeMap<>();
    private final SourceClusterMetadata view = new SourceClusterMetadata("source-id", List.of(1), topics, Map.of());
    private final List<AccessRule> rules = new ArrayList<>();
    private final Map<String, String> brokerSettings = new TreeMap<>();
    private final Map<String, GroupState> groups = new TreeMap<>();
    private final SourceClusterClient source = proxy(SourceClusterClient.class, this::answerOfSource);
    private final MirrorContext context = new MirrorContext(
            address -> source,
            new MirrorTargetMetadataClient(new FuzzedState(here), here::submit),
            null,
            proxy(MirrorTargetClusterClient.class, method -> CompletableFuture.completedFuture(Map.of())),
            this,
            new MirrorContext.Settings(
                    new ConfiguredTopicDefaults(new TopicDefaults(1, 1, 1, FlushMode.COMMIT), true),
                    Map.of(),
                    Duration.ZERO,
                    Duration.ZERO,
                    Duration.ZERO,
                    Duration.ofDays(7),
                    0,
                    BrokerSettings.DEFAULTS),
            Clock.SYSTEM,
            new Random(1)::nextLong);

    @BeforeEach
    void mirrorOrders() {
        here.topic(new TopicId(9, 9), "local", 1);
        change(new MirrorChange.Define(MIRROR));
        offer("orders");
        assertThat(inTask(readTopics()::apply)).isEmpty();
    }

    @Test
    void equalClustersHaveNoFinding() {
        rules.add(AccessRule.allow("mirror", Operation.READ, "topic:*"));
        brokerSettings.putAll(Map.of(
                "log.retention.hours",
                "168",
                "offsets.retention.minutes",
                "10080",
                "log.retention.bytes",
                "-1",
                "log.cleanup.policy",
                "delete",
                "message.max.bytes",
                "1048588",
                "transaction.max.timeout.ms",
                "900000"));

        assertThat(findings()).isEmpty();
    }

    @Test
    void eachTopicThatIsNotHereIsNamedWithItsCure() {
        List.of("local", "new", "__heartbeat.shop", "_schemas").forEach(this::offer);
        topics.remove("orders");

        assertThat(findings())
                .extracting(MirrorFinding::kind, MirrorFinding::subjects)
                .containsExactly(
                        tuple(FindingKind.TOPIC_NOT_COPIED.word(), List.of("local")),
                        tuple(FindingKind.TOPIC_NOT_COPIED.word(), List.of("_schemas", "new")),
                        tuple(FindingKind.TOPIC_DELETED.word(), List.of("orders")),
                        tuple(FindingKind.TOPIC_OVERLOOKED.word(), List.of("__heartbeat.shop")),
                        tuple(FindingKind.SCHEMAS_NOT_COPIED.word(), List.of("_schemas")));
        assertThat(finding(FindingKind.TOPIC_OVERLOOKED).cure())
                .contains("lograft mirror alter old --topic='__heartbeat\\.shop'");
    }

    @Test
    void theCopiedTopicOfAnotherRegistryPausesTheIdsButStopsNoPromotion() {
        offer("_schemas");
        assertThat(inTask(readTopics()::apply)).isEmpty();

        assertThat(findings())
                .extracting(MirrorFinding::kind, MirrorFinding::isSerious, FindingKind::mayLackSchemas)
                .containsExactly(tuple("schemas-in-topic", false, true));
    }

    @Test
    void anUnrelatedTopicOfTheSameNameHasNoSchemasOfTheSource() {
        change(new MirrorChange.Select("old", List.of(), List.of("_schemas")));
        here.topic(new TopicId(8, 8), "_schemas", 1);
        offer("_schemas");

        assertThat(findings())
                .extracting(MirrorFinding::kind, MirrorFinding::isSerious, FindingKind::mayLackSchemas)
                .contains(tuple("schemas-not-copied", true, true));
    }

    @Test
    void aRunningMirrorPausesTheIdsUntilAnOperatorHasEndedThePause() {
        assertThat(dueJumpsAfterARound()).isEmpty();
        offer("_schemas");
        assertThat(dueJumpsAfterARound()).contains(1);

        change(new MirrorChange.CopyGaps(
                here.image().topic("orders").orElseThrow().id(), List.of(OffsetGaps.NONE.after(9, 0, 1))));
        assertThat(dueJumpsAfterARound()).contains(2);

        here.submit(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(Map.of("schema.ids.paused", "0")), new TreeSet<>(), false));
        assertThat(dueJumpsAfterARound()).contains(0);

        change(new MirrorChange.Define(new Mirror(
                "next",
                new Mirror.Source("other:9092", "", "other-id", ""),
                Mirror.Selection.ALL,
                0,
                false,
                Mirror.State.RUNNING)));
        assertThat(here.image().dueSchemaIdJumps()).as("for a new mirror").isEmpty();
    }

    private Optional<Integer> dueJumpsAfterARound() {
        new SchemaIdPause(context).beginIfSchemasStayBehind(MIRROR, view).join();
        return here.image().dueSchemaIdJumps();
    }

    @Test
    void anIncludedTopicJoinsThoseThatAreCopiedByDefault() {
        offer("__heartbeat");
        change(new MirrorChange.Select("old", List.of("__heartbeat"), List.of()));

        assertThat(readTopics().plans()).containsOnlyKeys("orders", "__heartbeat");
    }

    @Test
    void aTopicThatIsExcludedOnPurposeIsNoProblemAndFreesItsName() {
        offer("local");
        change(new MirrorChange.Select("old", List.of(), List.of("local", "own")));
        here.topic(new TopicId(8, 8), "own", 1);

        assertThat(findings()).extracting(MirrorFinding::kind).containsExactly(FindingKind.TOPICS_LEFT_OUT.word());
        assertThatThrownBy(() -> change(new MirrorChange.Select("old", List.of(), List.of("ord.*"))))
                .hasMessageContaining("copies these topics already: orders");
    }

    @Test
    void aRightCountsHoweverItIsGivenHere() {
        rules.addAll(List.of(WRITES, AccessRule.allow("shop", Operation.READ, "topic:unrelated")));
        assertThat(finding(FindingKind.ACLS_MISSING).subjects()).containsExactly(WRITES.toString());
        assertThat(finding(FindingKind.USERS_MISSING).subjects()).containsExactly("shop");

        here.submit(new MetadataCommand.AlterAccess(
                List.of(
                        AccessRule.allow("Role:sales", Operation.ALL, "topic:ord*"),
                        new RoleMember("sales", "shop"),
                        StoredPassword.of(
                                "shop", Scram.SHA_256, StoredPassword.ITERATIONS_MIN, new byte[] {1}, new byte[] {1})),
                List.of()));
        assertThat(findings()).isEmpty();

        rules.add(AccessRule.allow("shop", Operation.DELETE, "topic:orders").denying());
        assertThat(findings()).extracting(MirrorFinding::kind).containsExactly(FindingKind.DENIALS_MISSING.word());
    }

    @Test
    void aDenialThatClosesTheSourceIsNoProblem() {
        here.submit(new MetadataCommand.AlterAccess(List.of(WRITES), List.of()));
        rules.add(WRITES.denying());

        assertThat(findings())
                .extracting(MirrorFinding::kind)
                .containsExactly(FindingKind.WRITES_DENIED_AT_SOURCE.word());
    }

    @Test
    void aTopicOfAFormerMirrorIsNotCopiedByANewOne() {
        TopicId id = here.image().topic("orders").orElseThrow().id();
        change(new MirrorChange.Advance(id, TopicLink.State.STOPPING, List.of()));
        change(new MirrorChange.Advance(id, TopicLink.State.FAILED_OVER, List.of(0L)));
        Mirror next = new Mirror("next", MIRROR.source(), Mirror.Selection.ALL, 0, false, Mirror.State.RUNNING);

        assertThat(inTask(() -> MirrorTopicSync.read(context, next, source, view))
                        .uncopied(Map.of()))
                .containsOnlyKeys("orders");

        here.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        assertThat(finding(FindingKind.TOPICS_LEFT_OUT).cure()).endsWith("--topic=orders");
        change(new MirrorChange.Select("old", List.of("orders"), List.of()));
        assertThat(readTopics().plans().get("orders")).isInstanceOf(MirrorTopicPlan.Create.class);
    }

    @Test
    void aRightToWriteThatTheMirrorHasJustRemovedIsNamedUntilItIsBack() {
        change(new MirrorChange.FollowAccess(MIRROR, FollowedAccess.Scope.ACLS));
        rules.add(WRITES);
        copyAcls();
        rules.clear();
        copyAcls();
        long nowMs = context.clock().wallMs();

        assertThat(AccessFindings.ofLostWrites(checked(), nowMs))
                .singleElement()
                .extracting(MirrorFinding::cure)
                .asString()
                .contains("lograft security grant", "write", "topic:orders");
        assertThat(AccessFindings.ofLostWrites(
                        checked(), nowMs + Duration.ofHours(2).toMillis()))
                .isEmpty();
        here.submit(new MetadataCommand.AlterAccess(List.of(WRITES), List.of()));
        assertThat(AccessFindings.ofLostWrites(checked(), nowMs)).isEmpty();
    }

    @Test
    void settingsThatKeepMoreOrAdmitMoreAtTheSourceAreProblems() {
        brokerSettings.putAll(Map.of(
                "offsets.retention.minutes",
                "43200",
                "log.retention.hours",
                "336",
                "allow.everyone.if.no.acl.found",
                ""));

        assertThat(findings())
                .extracting(MirrorFinding::subjects)
                .containsExactly(
                        List.of("offsets.retention.minutes"), List.of("log.retention.ms"), List.of("topic:orders"));
        assertThat(findings()).allMatch(finding -> finding.isSerious());
        assertThat(findings().get(1).cure()).contains("log.retention.ms=1209600000");
    }

    @Test
    void groupsThatAreHiddenOrStillRunAtTheSourceAreNamed() {
        groups.put("hidden", new GroupState(false, Map.of(), GroupState.Kind.FORBIDDEN, Map.of(), Set.of()));
        groups.put(
                "billing",
                new GroupState(
                        true,
                        Map.of(ORDERS, SourceClusterClient.Position.atOffset(3, "")),
                        GroupState.Kind.CONSUMERS,
                        Map.of(),
                        Set.of()));

        assertThat(findings())
                .extracting(MirrorFinding::kind, MirrorFinding::subjects)
                .containsExactly(
                        tuple(FindingKind.OFFSETS_NOT_COPIED.word(), List.of("hidden")),
                        tuple(FindingKind.GROUPS_AT_SOURCE.word(), List.of("billing")));
    }

    /** The application would continue at its copied offsets with empty stores, and nothing would make it wait. */
    @Test
    void aChangelogThatStaysBehindIsSeriousIfItsApplicationsOffsetsAreCopied() {
        change(new MirrorChange.Select("old", List.of(), List.of(".*-totals-changelog")));
        var offsets = Map.of(ORDERS, SourceClusterClient.Position.atOffset(3, ""));
        groups.put("count", new GroupState(false, offsets, GroupState.Kind.CONSUMERS, Map.of(), Set.of()));
        // The name does not tell whether "count-v2-totals-changelog" belongs to this group or to "count".
        groups.put("count-v2", new GroupState(false, Map.of(), GroupState.Kind.CONSUMERS, Map.of(), Set.of()));
        List.of("count-totals-changelog", "count-v2-totals-changelog", "other-totals-changelog", "count-sums-changelog")
                .forEach(this::offer);
        assertThat(inTask(readTopics()::apply)).isEmpty();

        assertThat(findings())
                .filteredOn(MirrorFinding::isSerious)
                .extracting(MirrorFinding::kind, MirrorFinding::subjects)
                .containsExactly(
                        tuple("changelog-not-copied", List.of("count-totals-changelog", "count-v2-totals-changelog")));
    }

    @Test
    void producersAreNamedWhileTheyWriteAndAfterThePromotion() {
        var producers = List.of(new SourceClusterClient.Producer(ORDERS, 7, Optional.of("till"), 1_000_000, false));
        SortedMap<TopicPartition, Long> ends = new TreeMap<>(Map.of(ORDERS, 5L));
        var now = new ChangeOverActions.SourceEnds(ends, ends);
        ProducerFindings before = new ProducerFindings(checked(), producers, List.of(WRITES), 1_001_000);

        assertThat(before.ofMirrored(Map.of(ORDERS, 4L), now))
                .singleElement()
                .extracting(MirrorFinding::problem)
                .asString()
                .contains("transactional id till", "User:shop", "orders");
        assertThat(before.ofMirrored(ends, now))
                .extracting(MirrorFinding::kind)
                .containsExactly(FindingKind.PRODUCERS_RECENT.word());

        TopicId id = here.image().topic("orders").orElseThrow().id();
        change(new MirrorChange.Advance(id, TopicLink.State.STOPPING, List.of()));
        change(new MirrorChange.Advance(id, TopicLink.State.PROMOTED, List.of(5L)));
        ProducerFindings after = new ProducerFindings(checked(), producers, List.of(), 1_001_000);
        assertThat(after.ofPromoted(ends)).isEmpty();
        assertThat(after.ofPromoted(Map.of(ORDERS, 6L)))
                .extracting(MirrorFinding::kind)
                .containsExactly(FindingKind.RECORDS_LEFT_BEHIND.word());
    }

    private MirrorFinding finding(FindingKind kind) {
        return findings().stream().filter(kind::matches).findFirst().orElseThrow();
    }

    private List<MirrorFinding> findings() {
        MirrorComparison comparison = new MirrorComparison(context, checked(), source, readTopics());
        return inTask(() -> Stream.of(
                        comparison.ofTopics(Map.of()), comparison.ofClients(Map.of()), comparison.ofSchemas(List.of()))
                .flatMap(List::stream)
                .toList());
    }

    private CheckedTopics checked() {
        return CheckedTopics.of(here.image(), context.metadata().mirror("old"), List.of());
    }

    private MirrorTopicSync readTopics() {
        return inTask(() -> MirrorTopicSync.read(context, context.metadata().mirror("old"), source, view));
    }

    private void copyAcls() {
        inTask(() -> MirrorAclSync.read(context, MIRROR, source, FollowedAccess.Scope.ACLS)
                        .changes())
                .forEach(this::change);
    }

    private void change(MirrorChange change) {
        context.metadata().change(change).join();
    }

    private void offer(String name) {
        topics.put(
                name,
                new SourceClusterMetadata.Topic(
                        name, new TopicId(7, topics.size()), false, List.of(new SourceClusterMetadata.Leader(1, 0))));
    }

    private Object answerOfSource(String method) {
        return method.equals("principal")
                ? Optional.of("User:mirror")
                : CompletableFuture.completedFuture(
                        switch (method) {
                            case "view" -> view;
                            case "settings" ->
                                topics.keySet().stream()
                                        .collect(Collectors.toMap(
                                                name -> name,
                                                name -> new SourceClusterClient.Settings(Map.of(), Set.of(), "")));
                            case "brokerSettings" -> new SourceClusterClient.Settings(brokerSettings, Set.of(), "");
                            case "acls" -> new SourceClusterClient.Acls(rules, List.of(), List.of(), true);
                            case "groups" -> groups;
                            default -> throw new AssertionError(method);
                        });
    }

    private static <T> T proxy(Class<T> type, Function<String, Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answer.apply(method.getName())));
    }

    @Override
    public boolean isSuperUser(String user) {
        return false;
    }

    @Override
    public Optional<AclEvaluator> enforced() {
        return Optional.of(new AclEvaluator(here.image().access().values(), Set.of()));
    }

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MirrorChange.CopyAccess copy) {
        return here.submit(new MetadataCommand.AlterMirror(copy));
    }
}
