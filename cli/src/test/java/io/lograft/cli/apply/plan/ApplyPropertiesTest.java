package io.lograft.cli.apply.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessEntry;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.cli.CliFailure;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.OwnedNames;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The promises of {@code apply} and {@code export}, for random pairs of an old and a new file. */
@Tag("seeded")
@Tag("slow")
class ApplyPropertiesTest {
    private static final int CASES = TestSize.of(6, 15);

    /** Holds one change of an ACL, so that every order of the split steps is seen. */
    private static final int TINY_STEP_BYTES = 120;

    private interface Property {
        void check(ModelCluster cluster, String file, PruneMode mode);
    }

    static LongStream seeds() {
        return TestSeeds.of(TestSize.of(1, 3)).stream();
    }

    private static void forEachCase(long seed, Property property) {
        RandomDeclarations random = new RandomDeclarations(new Random(seed));
        for (int round = 0; round < CASES; round++) {
            ModelCluster cluster = ModelCluster.of(random.file(1));
            cluster.secondFile = random.brokerValues();
            cluster.secondOwn = random.one(List.of(Map.<String, String>of(), random.brokerValues()));
            cluster.isSecondDown = random.one(List.of(false, false, true));
            property.check(cluster, random.owns() + random.file(2), random.one(List.of(PruneMode.values())));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSecondRunHasNoStep(long seed) {
        forEachCase(seed, (cluster, file, mode) -> {
            assertThat(cluster.apply(file, mode).plan(file, mode).steps())
                    .as(file)
                    .isEmpty();
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anExportMatchesItsClusterAndRebuildsIt(long seed) {
        forEachCase(seed, (cluster, file, mode) -> {
            String export = cluster.apply(file, mode).export();
            assertThat(cluster.plan(export, PruneMode.ALL).steps()).as(export).isEmpty();
            assertThat(ModelCluster.of(export).export()).isEqualTo(export);
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRunThatIsKilledAfterAnyStepCanBeRepeated(long seed) {
        forEachCase(seed, (cluster, file, mode) -> {
            String undisturbed = cluster.copy().apply(file, mode).export();
            for (ApplyStep step : cluster.plan(file, mode).steps()) {
                cluster.execute(step);
                assertThat(cluster.copy().apply(file, mode).export())
                        .as("after %s of%n%s", step.title(), file)
                        .isEqualTo(undisturbed);
            }
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingIsRemovedUnlessItIsOwnedAndTheOptionsAllowIt(long seed) {
        forEachCase(seed, (cluster, file, mode) -> {
            OwnedNames owned = ModelCluster.parse(file).owned();
            ModelCluster after = cluster.copy().apply(file, mode);
            boolean prunes = mode != PruneMode.NOTHING;
            assertThat(cluster.topics.keySet())
                    .allMatch(name -> after.topics.containsKey(name)
                            || (mode == PruneMode.ALL && owned.has(OwnedNames.Kind.TOPICS, name)));
            assertThat(cluster.queues.keySet())
                    .allMatch(name ->
                            after.queues.containsKey(name) || (prunes && owned.has(OwnedNames.Kind.QUEUES, name)));
            assertThat(cluster.access.values())
                    .allMatch(entry -> after.access.containsKey(entry.key()) || (prunes && owned.has(entry)));
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noStepKeepsFewerRecordsAtAnyBrokerUnlessItSaysSoAndTheFilesAskForIt(long seed) {
        forEachCase(seed, (cluster, file, mode) -> {
            Map<String, Long> before = retentions(cluster);
            Map<String, Long> after = retentions(cluster.copy().apply(file, mode));
            Map<String, Long> least = new HashMap<>();
            for (ApplyStep step : cluster.plan(file, mode).steps()) {
                retentions(cluster).forEach((topic, kept) -> least.merge(topic, kept, Math::min));
                cluster.execute(step);
                retentions(cluster).forEach((topic, kept) -> {
                    if (before.containsKey(topic) && after.containsKey(topic)) {
                        assertThat(kept).as(file).isGreaterThanOrEqualTo(Math.min(before.get(topic), after.get(topic)));
                        assertThat(kept >= least.get(topic) || !step.losses().isEmpty())
                                .as("%s names its loss in%n%s", step.title(), file)
                                .isTrue();
                    }
                });
            }
        });
    }

    /** Returns how much each topic keeps at each broker: by time, by size, and whether it keeps overwritten records. */
    private static Map<String, Long> retentions(ModelCluster cluster) {
        Map<String, Long> retentions = new HashMap<>();
        for (String name : cluster.topics.keySet()) {
            List<Map<String, String>> atBrokers = cluster.settingsAtBrokers(name);
            for (int broker = 0; broker < atBrokers.size(); broker++) {
                String policy = atBrokers.get(broker).get("cleanup.policy");
                for (String key : List.of("retention.ms", "retention.bytes")) {
                    long limit = Long.parseLong(atBrokers.get(broker).get(key));
                    boolean deletes = limit >= 0 && policy.contains("delete");
                    retentions.put(name + " " + broker + " " + key, deletes ? limit : Long.MAX_VALUE);
                }
                retentions.put(name + " " + broker + " overwritten", policy.contains("compact") ? 0L : 1L);
            }
        }
        return retentions;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void afterARunEachDifferenceThatRemainsHasANote(long seed) {
        forEachCase(seed, (cluster, file, mode) -> {
            Declarations files = ModelCluster.parse(file);
            List<String> notes = cluster.apply(file, mode).plan(file, mode).notes();
            List<String> differences = new ArrayList<>();
            cluster.secondOwn.keySet().stream()
                    .filter(key -> files.settings().containsKey(key))
                    .forEach(key -> differences.add("broker 2 has its own " + key));
            files.topics().stream()
                    .filter(topic -> !topic.name().startsWith("dlq."))
                    .forEach(topic -> cluster.topics.get(topic.name()).own().keySet().stream()
                            .filter(key -> !topic.config().containsKey(key))
                            .forEach(key -> differences.add(key + " of topic " + topic.name())));
            files.queues()
                    .forEach(queue -> cluster.queues.get(queue.name()).topics().stream()
                            .filter(topic -> !queue.topics().contains(topic))
                            .forEach(topic -> differences.add(topic + " of queue " + queue.name())));
            files.subjects().stream()
                    .filter(subject -> !cluster.latestSchema(subject.name())
                            .contains(firstField(subject.versions().getLast())))
                    .forEach(subject ->
                            differences.add("last schema of " + subject.name().title()));
            assertThat(differences)
                    .as("%s%n%s", notes, file)
                    .allMatch(difference -> notes.stream().anyMatch(note -> note.contains(difference)));
        });
    }

    /** The versions of a subject differ in that field. */
    private static String firstField(Declarations.Schema version) {
        return version.definition().text().replaceFirst(".*(\"f[0-9]\").*", "$1");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void betweenTwoStepsNoCallerHasARightThatNeitherStateGives(long seed) {
        RandomDeclarations random = new RandomDeclarations(new Random(seed));
        int splitCount = 0;
        for (int round = 0; round < 5 * CASES; round++) {
            ModelCluster cluster = ModelCluster.of(random.access());
            String file = random.owns() + random.access();
            Set<String> before = rights(cluster);
            Set<String> after = rights(cluster.copy().apply(file, PruneMode.ALL));
            List<ApplyStep> steps = inSmallestSteps(cluster, file);
            splitCount += steps.size() > 1 ? 1 : 0;
            for (ApplyStep step : steps) {
                cluster.execute(step);
                Set<String> now = rights(cluster);
                assertThat(now).as(file).allMatch(right -> before.contains(right) || after.contains(right));
                assertThat(before)
                        .as("an administrator stays one in%n%s", file)
                        .filteredOn(right -> right.endsWith("ALTER_ACCESS cluster") && after.contains(right))
                        .isSubsetOf(now);
            }
            assertThat(rights(cluster)).isEqualTo(after);
        }
        assertThat(splitCount).isGreaterThan(CASES);
    }

    /** Doubles the size of a step until the changes that are safe only at once fit into one. */
    private static List<ApplyStep> inSmallestSteps(ModelCluster cluster, String file) {
        for (int bytes = TINY_STEP_BYTES; ; bytes *= 2) {
            try {
                return ApplyPlanner.plan(ModelCluster.parse(file), cluster.snapshot(), PruneMode.ALL, bytes)
                        .steps();
            } catch (CliFailure tooLarge) {
                assertThat(tooLarge).hasMessageContaining("safe only at once");
            }
        }
    }

    /** Returns what the brokers allow each user with each set of groups. A group's roles count as the user's own. */
    private static Set<String> rights(ModelCluster cluster) {
        Set<String> rights = new HashSet<>();
        List<String> all = RandomDeclarations.GROUPS;
        for (String user : RandomDeclarations.USERS) {
            for (List<String> groups : List.of(List.<String>of(), all.subList(0, 1), all.subList(1, 2), all)) {
                List<AccessEntry> entries = cluster.access.values().stream()
                        .map(entry -> entry instanceof RoleMember member && groups.contains(member.user())
                                ? new RoleMember(member.role(), user)
                                : entry)
                        .toList();
                rightsOf(user, new AclEvaluator(entries, Set.of()))
                        .forEach(right -> rights.add(user + " " + groups + " " + right));
            }
        }
        return rights;
    }

    private static List<String> rightsOf(String user, AclEvaluator acls) {
        CallerIdentity who = CallerIdentity.withoutExpiry(user, CallerIdentity.Proof.TOKEN, "10.0.0.1");
        List<String> rights = new ArrayList<>();
        for (String name : List.of("topic:a.1", "topic:a.2", "topic:b", "transactional-id:a", "cluster")) {
            for (Operation operation :
                    List.of(Operation.READ, Operation.WRITE, Operation.DESCRIBE, Operation.ALTER_ACCESS)) {
                if (acls.decide(who, operation, Resource.parse(name)).isAllowed()) {
                    rights.add(operation + " " + name);
                }
            }
        }
        if (acls.producerNames()
                .guarding(who, "a")
                .map(name -> acls.decide(who, Operation.WRITE, name).isAllowed())
                .orElse(true)) {
            rights.add("the producer name a");
        }
        return rights;
    }
}
