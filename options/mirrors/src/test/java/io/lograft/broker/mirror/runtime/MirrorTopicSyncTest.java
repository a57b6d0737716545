package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.TestTasks.inTask;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.fuzz.FuzzedState;
import io.lograft.broker.mirror.MirrorTopicPlan;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.service.MirrorStateAsTopicSettings;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommand.AdvanceDeletedTopic;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which topics a mirror creates, refuses and takes back. The source's topic "orders" has two partitions. */
final class MirrorTopicSyncTest {
    private static final TopicId AT_SOURCE = new TopicId(7, 7);
    private static final Mirror FIRST = mirror("first");
    private static final Mirror SECOND = mirror("second");

    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final SortedMap<String, SourceClusterMetadata.Topic> topics = new TreeMap<>();
    private final Map<String, String> settings = new HashMap<>();
    private final SourceClusterMetadata view = new SourceClusterMetadata("source-id", List.of(1), topics, Map.of());
    private final SourceClusterClient source = source();
    private final MirrorContext context = new MirrorContext(
            address -> source,
            new MirrorTargetMetadataClient(new FuzzedState(metadata), this::submit),
            null,
            null,
            null,
            new MirrorContext.Settings(
                    new ConfiguredTopicDefaults(new TopicDefaults(1, 2, 2, FlushMode.COMMIT), true),
                    Map.of("remote.storage.enable", "true"),
                    Duration.ZERO,
                    Duration.ZERO,
                    Duration.ZERO,
                    Duration.ofDays(7),
                    0,
                    BrokerSettings.DEFAULTS),
            Clock.SYSTEM,
            new Random(1)::nextLong);
    private boolean refusesTopics;
    private long commandCount;

    @BeforeEach
    void mirrorOrders() {
        context.metadata().change(new MirrorChange.Define(FIRST)).join();
        offer("orders", AT_SOURCE);
        assertThat(inTask(sync(FIRST)::apply)).isEmpty();
    }

    @Test
    void aMirroredTopicGetsWhatEveryNewTopicGetsAndKeepsIt() {
        assertThat(inTask(sync(FIRST)::apply)).isEmpty();

        assertThat(metadata.image().topic("orders").orElseThrow().configs())
                .containsEntry("remote.storage.enable", "true");
    }

    @Test
    void aTopicThatCannotBeCreatedCountsAsOneToCopy() {
        offer("late", new TopicId(8, 8));
        refusesTopics = true;
        MirrorTopicSync sync = sync(FIRST);

        assertThat(sync.outcome(inTask(sync::apply)).copied()).containsExactly("late", "orders");
    }

    @Test
    void aTopicWaitsWhileItWouldGetTooFewReplicas() {
        metadata.submit(new MetadataCommand.FenceBrokers(
                List.of(metadata.image().brokers().get(FuzzedMetadata.OTHER).ref())));
        offer("late", new TopicId(8, 8));

        assertThat(inTask(sync(FIRST)::apply))
                .containsOnlyKeys("late")
                .allSatisfy((_, why) -> assertThat(why).contains("broker 2 is down"));
        assertThat(metadata.image().topic("late")).isEmpty();
    }

    @Test
    void aCopyThatWasDeletedAndCameBackWithoutItsLinkIsNamed() {
        metadata.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()))
                .join();
        context.metadata()
                .change(new MirrorChange.Select("first", List.of(), List.of("orders")))
                .join();
        metadata.topic(new TopicId(9, 9), "orders", 2);

        assertThat(sync(FIRST).outcome(Map.of()).skipped()).containsOnlyKeys("orders");
        assertThat(sync(FIRST).leftOut()).containsExactly("orders");
    }

    @Test
    void aCopyOfThisClustersTopicIsACircle() {
        sourceHasMirrored("mirroring", "");

        assertThat(plan()).isInstanceOf(MirrorTopicPlan.Cycle.class);
    }

    @Test
    void theWayBackFollowsOnlyTheLaterOfTwoLinks() {
        sourceHasMirrored("promoted", "5,5");
        assertThat(plan()).as("while it is mirrored back").isInstanceOf(MirrorTopicPlan.Skip.class);

        end(9, 5);
        assertThat(plan()).isInstanceOf(MirrorTopicPlan.Skip.class);

        sourceHasMirrored("promoted", "9,5");
        assertThat(keptOffsets()).containsExactly(9L, 5L);
        settings.put("read.only", "true");
        assertThat(plan()).isInstanceOf(MirrorTopicPlan.Skip.class);

        sourceHasMirrored("promoted", "9,6");
        assertThat(keptOffsets()).containsExactly(9L, 6L);
    }

    @Test
    void theWayBackSharesNothingOfAPartitionThatHadFailed() {
        context.metadata()
                .change(new MirrorChange.Fail(new PartitionId(orders(), 1), "the source has lost records"))
                .join();
        end(3, 4);
        // The source shows its link as this cluster does.
        settings.putAll(MirrorStateAsTopicSettings.of(metadata.image(), orders()));
        sourceHasMirrored("failed-over", "8,9");

        assertThat(keptOffsets()).containsExactly(8L, 0L);
    }

    @Test
    void theWayBackKeepsACompactedTopicOnlyWhileTheSourceHasAllTombstonesSince() {
        context.metadata()
                .change(new MirrorChange.CaughtUp(orders(), new TreeMap<>(Map.of(0, 1_000L, 1, 2_000L))))
                .join();
        end(3, 4);
        settings.putAll(MirrorStateAsTopicSettings.of(metadata.image(), orders()));
        sourceHasMirrored("promoted", "8,9");
        assertThat(((MirrorTopicPlan.Reverse) plan()).mayMissTombstones()).isFalse();

        settings.put("cleanup.policy", "compact");
        assertThat(((MirrorTopicPlan.Reverse) plan()).mayMissTombstones()).isTrue();

        settings.put("delete.retention.ms", Long.toString(Long.MAX_VALUE));
        assertThat(((MirrorTopicPlan.Reverse) plan()).mayMissTombstones()).isFalse();
        assertThat(((MirrorTopicPlan.Reverse) plan()).caughtUpAtMs()).isEqualTo(Map.of(0, 1_000L, 1, 1_000L));
    }

    @Test
    void aCopyGetsTheGapsOfItsSource() {
        settings.put("offset.gaps", "5,2000000000;");

        assertThat(inTask(sync(FIRST)::apply)).isEmpty();

        assertThat(MirrorStateAsTopicSettings.of(metadata.image(), orders()))
                .containsEntry("offset.gaps", "5,2000000000;");
    }

    @Test
    void topicsThatHaveComeAndGoneCostTheNextRoundNothing() {
        Growth.assertNone(
                10,
                step -> {
                    commandCount = 0;
                    offer("guest-" + step, new TopicId(8, step));
                    assertThat(inTask(sync(FIRST)::apply)).isEmpty();
                    topics.remove("guest-" + step);
                    assertThat(inTask(sync(FIRST)::apply)).isEmpty();
                    assertThat(metadata.submit(new MetadataCommand.DeleteTopic("guest-" + step, Optional.empty()))
                                    .join()
                                    .isOk())
                            .isTrue();
                    purgeDeletedTopics();
                },
                () -> Map.of(
                        "commands",
                        commandCount,
                        "metadata records",
                        (long) metadata.image().toRecords().size(),
                        "objects of a round",
                        ReachableObjects.count(sync(FIRST), context)));
    }

    private void purgeDeletedTopics() {
        for (TopicId id : metadata.image().remote().deletedTopics().keySet()) {
            for (AdvanceDeletedTopic.Step step : AdvanceDeletedTopic.Step.values()) {
                metadata.submit(new AdvanceDeletedTopic(id, step, 1)).join();
            }
        }
    }

    private void sourceHasMirrored(String state, String endOffsets) {
        settings.put("mirror.state", state);
        settings.put("mirror.source.cluster.ids", FuzzedBroker.CLUSTER);
        settings.put("mirror.source.topic.id", orders().toString());
        settings.put("mirror.end.offsets", endOffsets);
    }

    private void end(long first, long second) {
        context.metadata()
                .change(new MirrorChange.Advance(orders(), TopicLink.State.STOPPING, List.of()))
                .join();
        context.metadata()
                .change(new MirrorChange.Advance(orders(), TopicLink.State.FAILED_OVER, List.of(first, second)))
                .join();
    }

    private TopicId orders() {
        return metadata.image().topic("orders").orElseThrow().id();
    }

    private List<Long> keptOffsets() {
        return ((MirrorTopicPlan.Reverse) plan()).keptOffsets();
    }

    private MirrorTopicPlan plan() {
        return sync(SECOND).plans().get("orders");
    }

    private MirrorTopicSync sync(Mirror mirror) {
        return inTask(() -> MirrorTopicSync.read(context, mirror, source, view));
    }

    private void offer(String name, TopicId id) {
        topics.put(
                name,
                new SourceClusterMetadata.Topic(
                        name, id, false, Collections.nCopies(2, new SourceClusterMetadata.Leader(1, 0))));
    }

    private CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        commandCount++;
        return refusesTopics && command instanceof MetadataCommand.AlterMirror(MirrorChange.LinkNew link)
                ? CompletableFuture.completedFuture(MetadataCommandReply.refused(
                        ErrorCode.POLICY_VIOLATION,
                        "no room for " + link.topic().name()))
                : metadata.submit(command);
    }

    /** It only shows its topics and their settings. */
    private SourceClusterClient source() {
        return (SourceClusterClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SourceClusterClient.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "view" -> CompletableFuture.completedFuture(view);
                    case "settings" -> CompletableFuture.completedFuture(allSettings());
                    case "poll", "wakeUp", "close" -> null;
                    default -> throw new AssertionError(method.getName());
                });
    }

    private Map<String, SourceClusterClient.Settings> allSettings() {
        Map<String, SourceClusterClient.Settings> all = new HashMap<>();
        topics.keySet().forEach(name -> all.put(name, new SourceClusterClient.Settings(settings, Set.of(), "")));
        return all;
    }

    private static Mirror mirror(String name) {
        return new Mirror(
                name,
                new Mirror.Source("source:9092", "", "source-id", ""),
                new Mirror.Selection(List.of(), List.of(), List.of()),
                0,
                false,
                Mirror.State.RUNNING);
    }
}
