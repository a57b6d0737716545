package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.TestTasks.inTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.fuzz.FuzzedState;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.control.MirrorOwnership;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import io.lograft.testing.TestSeeds;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Draws ordinary changes of topics and ACLs at a source and here, while the topics are promoted one at a time. The
 * mirror's commands may arrive late. After each step, the table "Who owns what" of the manual must hold.
 */
@Tag("seeded")
final class MirrorOwnershipTest {
    private static final List<String> NAMES = List.of("shop-a", "shop-b", "shop-c", "other");
    private static final List<String> PATTERNS = List.of("shop-a", "shop-b", "shop-c", "shop-*", "*");
    private static final Mirror MIRROR = new Mirror(
            "east",
            new Mirror.Source("source:9092", "", "source-id", ""),
            new Mirror.Selection(List.of("shop-.*"), List.of(), List.of()),
            0,
            false,
            Mirror.State.RUNNING);

    @Test
    void theSourceGovernsOnlyWhatItStillOwns() {
        TestSeeds.of(60).stream()
                .forEach(seed -> assertThatCode(new Clusters(new Random(seed))::run)
                        .as("seed " + seed)
                        .doesNotThrowAnyException());
    }

    /** What a topic has here that its source could change. */
    private record Governed(Optional<Map<String, String>> settings, Set<String> rights) {}

    private static final class Clusters implements MirrorTargetAccessControl {
        private final Random random;
        private final FuzzedMetadata here = new FuzzedMetadata();
        private final SortedMap<String, SourceClusterMetadata.Topic> topics = new TreeMap<>();
        private final SourceClusterMetadata view = new SourceClusterMetadata("source-id", List.of(1), topics, Map.of());
        private final Map<String, String> settings = new TreeMap<>();
        private final Set<AccessRule> rules = new LinkedHashSet<>();
        private final SourceClusterClient source = source();
        private final MirrorContext context;

        /** What each promoted topic must keep, until this cluster changes it. */
        private final Map<String, Governed> promoted = new TreeMap<>();

        private Runnable lateCommands = () -> {};

        Clusters(Random random) {
            this.random = random;
            context = new MirrorContext(
                    address -> source,
                    new MirrorTargetMetadataClient(new FuzzedState(here), here::submit),
                    null,
                    null,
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
                    random::nextLong);
            change(new MirrorChange.Define(MIRROR));
            change(new MirrorChange.FollowAccess(MIRROR, FollowedAccess.Scope.ACLS));
        }

        void run() {
            for (int step = 0; step < 40; step++) {
                String name = NAMES.get(random.nextInt(NAMES.size()));
                switch (random.nextInt(10)) {
                    case 0 ->
                        topics.putIfAbsent(
                                name,
                                new SourceClusterMetadata.Topic(
                                        name, newId(), false, List.of(new SourceClusterMetadata.Leader(1, 0))));
                    case 1 -> settings.put("retention.ms", Integer.toString(1_000_000 + step));
                    case 2, 3 -> toggleRule();
                    case 4 -> createHere(name);
                    case 5 -> deleteHere(name);
                    case 6 -> promote(name);
                    case 7 -> planLateCommands();
                    default -> round();
                }
                promoted.forEach(
                        (topic, kept) -> assertThat(governed(topic)).as(topic).isEqualTo(kept));
                here.check();
            }
        }

        private void toggleRule() {
            AccessRule rule =
                    AccessRule.allow("shop", Operation.WRITE, "topic:" + PATTERNS.get(random.nextInt(PATTERNS.size())));
            AccessRule drawn = random.nextInt(4) == 0 ? rule.denying() : rule;
            if (!rules.remove(drawn)) {
                rules.add(drawn);
            }
        }

        private void createHere(String name) {
            boolean exists = here.image().topic(name).isPresent();
            MetadataCommandReply reply = here.submit(new MetadataCommand.CreateTopic(
                            newId(), name, 1, 1, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false))
                    .join();
            boolean isKept = name.startsWith("shop-") && !promoted.containsKey(name);
            assertThat(reply.error())
                    .isEqualTo(
                            exists
                                    ? ErrorCode.TOPIC_ALREADY_EXISTS
                                    : isKept ? ErrorCode.TOPIC_READ_ONLY : ErrorCode.NONE);
            promoted.computeIfPresent(name, (topic, before) -> governed(topic));
        }

        private void deleteHere(String name) {
            here.submit(new MetadataCommand.DeleteTopic(name, Optional.empty()));
            promoted.computeIfPresent(name, (topic, before) -> governed(topic));
        }

        private void promote(String name) {
            if (MirrorOwnership.mirroredTopics(here.image(), MIRROR.name()).contains(name)) {
                TopicId id = here.image().topic(name).orElseThrow().id();
                change(new MirrorChange.Advance(id, TopicLink.State.STOPPING, List.of()));
                change(new MirrorChange.Advance(id, TopicLink.State.PROMOTED, List.of(0L)));
                promoted.put(name, governed(name));
            }
        }

        /** A broker that was paused sends what it has planned before. */
        private void planLateCommands() {
            lateCommands.run();
            MirrorTopicSync planned = readTopics();
            List<MirrorChange.CopyAccess> acls = readAcls();
            lateCommands = () -> {
                inTask(planned::apply);
                acls.forEach(this::submit);
            };
        }

        private void round() {
            lateCommands.run();
            lateCommands = () -> {};
            assertThat(inTask(readTopics()::apply)).isEmpty();
            readAcls().forEach(this::change);
            for (String name : topics.keySet()) {
                if (name.startsWith("shop-") && !promoted.containsKey(name)) {
                    assertThat(governed(name).settings().orElseThrow()).containsAllEntriesOf(settings);
                    assertThat(governed(name).rights()).as(name).isEqualTo(rights(name, rules));
                }
            }
        }

        private MirrorTopicSync readTopics() {
            return inTask(() -> MirrorTopicSync.read(context, MIRROR, source, view));
        }

        private List<MirrorChange.CopyAccess> readAcls() {
            return inTask(() -> MirrorAclSync.read(context, MIRROR, source, FollowedAccess.Scope.ACLS)
                    .changes());
        }

        private Governed governed(String name) {
            return new Governed(
                    here.image().topic(name).map(topic -> Map.copyOf(topic.configs())),
                    rights(name, here.image().access().values()));
        }

        private static Set<String> rights(String topic, Collection<? extends AccessEntry> entries) {
            return entries.stream()
                    .map(AccessRule.class::cast)
                    .filter(rule -> rule.isAbout(Resource.topic(topic)))
                    .map(rule -> rule.isDeny() ? "denied" : "allowed")
                    .collect(Collectors.toSet());
        }

        private void change(MirrorChange change) {
            context.metadata().change(change).join();
        }

        private TopicId newId() {
            return new TopicId(random.nextLong(), random.nextLong());
        }

        private SourceClusterClient source() {
            return (SourceClusterClient) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {SourceClusterClient.class},
                    (proxy, method, arguments) -> CompletableFuture.completedFuture(
                            switch (method.getName()) {
                                case "view" -> view;
                                case "settings" ->
                                    NAMES.stream()
                                            .collect(Collectors.toMap(
                                                    name -> name,
                                                    name -> new SourceClusterClient.Settings(
                                                            Map.copyOf(settings), Set.of(), "")));
                                case "acls" ->
                                    new SourceClusterClient.Acls(List.copyOf(rules), List.of(), List.of(), true);
                                default -> throw new AssertionError(method.getName());
                            }));
        }

        @Override
        public boolean isSuperUser(String user) {
            return false;
        }

        @Override
        public Optional<AclEvaluator> enforced() {
            return Optional.empty();
        }

        @Override
        public CompletableFuture<MetadataCommandReply> submit(MirrorChange.CopyAccess copy) {
            return here.submit(new MetadataCommand.AlterMirror(copy));
        }
    }
}
