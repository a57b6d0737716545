package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.BlockedUser;
import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandFixture;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorHold;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.LogEntryDecider;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MirrorCommandHandlerTest {
    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final PartitionId FIRST = new PartitionId(ORDERS, 0);
    private static final Mirror MIRROR = mirror("old", "source-id");
    private static final TopicLink LINK =
            TopicLink.of(ORDERS, "old", new TopicLink.Origin(new TopicId(7, 7), List.of("source-id")));

    private ClusterImage image = ClusterImage.empty();

    @BeforeEach
    void formCluster() {
        BrokerId id = new BrokerId(1);
        accept(new MetadataCommand.FormCluster("own-id", MetadataVersion.FIRST));
        accept(new MetadataCommand.RaiseMetadataVersion(MetadataVersion.LATEST, true));
        accept(MetadataCommandFixture.registerBroker(
                id,
                new UUID(1, 1),
                "",
                new BrokerAddress("one", 9090, ""),
                List.of(new DirectoryId(new UUID(200, 200))),
                false));
        accept(new MetadataCommand.UnfenceBroker(new BrokerRef(id, image.index()), List.of()));
        accept(new MirrorChange.Define(MIRROR));
    }

    @Test
    void aMirrorOfTheClusterItselfIsRefused() {
        assertThat(submit(new MirrorChange.Define(mirror("loop", "own-id"))).message())
                .contains("cannot mirror itself");
    }

    @Test
    void aCreationMayBeRepeatedButNotChanged() {
        accept(new MirrorChange.Define(MIRROR));
        assertThat(submit(new MirrorChange.Define(mirror("old", "other"))).error())
                .isEqualTo(ErrorCode.MIRROR_ALREADY_EXISTS);
        assertThat(submit(new MirrorChange.Define(mirror("a/b", "other"))).error())
                .isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void onlyTheMirrorAddsPartitions() {
        accept(new MirrorChange.LinkNew(LINK, topic(Map.of())));
        MetadataCommand.AddPartitions add = new MetadataCommand.AddPartitions("orders", 3, 0, 0);

        assertThat(submit(add).error()).isEqualTo(ErrorCode.TOPIC_READ_ONLY);
        assertThat(MetadataCommandDispatcher.validate(image, add).error()).isEqualTo(ErrorCode.TOPIC_READ_ONLY);
        accept(new MirrorChange.Grow(add));
        assertThat(image.topic(ORDERS).orElseThrow().partitions()).hasSize(3);
    }

    @Test
    void aClientChangesTheCleanupPolicyOnlyOnceTheTopicIsWritable() {
        accept(new MirrorChange.LinkNew(LINK, topic(Map.of("cleanup.policy", "compact"))));

        assertThat(refusalOf(Map.of("cleanup.policy", "delete")).orElseThrow().error())
                .isEqualTo(ErrorCode.TOPIC_READ_ONLY);
        assertThat(refusalOf(Map.of(), "cleanup.policy")).isPresent();
        assertThat(refusalOf(Map.of("cleanup.policy", "compact", "min.insync.replicas", "1"), "retention.ms"))
                .isEmpty();

        accept(new MirrorChange.Advance(ORDERS, TopicLink.State.STOPPING, List.of()));
        accept(new MirrorChange.Advance(ORDERS, TopicLink.State.PROMOTED, List.of(5L, 9L)));
        assertThat(refusalOf(Map.of("cleanup.policy", "delete"))).isEmpty();
    }

    private Optional<MetadataCommandReply> refusalOf(Map<String, String> set, String... removed) {
        return MirrorCommandHandler.checkKeepsPolicy(
                image,
                new MetadataCommand.AlterTopic("orders", new TreeMap<>(set), new TreeSet<>(List.of(removed)), false));
    }

    @Test
    void aTopicBecomesWritableOnlyAfterItHasStopped() {
        accept(new MirrorChange.LinkNew(LINK, topic(Map.of())));
        MirrorChange promote = new MirrorChange.Advance(ORDERS, TopicLink.State.PROMOTED, List.of(5L, 9L));

        assertThat(submit(promote).error()).isEqualTo(ErrorCode.UNSAFE_CHANGE);
        assertThat(submit(new MirrorChange.Remove("old")).message()).contains("read-only topics: orders");
        accept(new MirrorChange.Advance(ORDERS, TopicLink.State.STOPPING, List.of()));
        assertThat(submit(new MirrorChange.Advance(ORDERS, TopicLink.State.PROMOTED, List.of(5L)))
                        .isOk())
                .isFalse();
        accept(promote);
        accept(promote);
        assertThat(submit(new MirrorChange.Advance(ORDERS, TopicLink.State.MIRRORING, List.of()))
                        .isOk())
                .isFalse();

        accept(new MirrorChange.Switch("old", Mirror.State.ENDED));
        accept(new MirrorChange.Remove("old"));
        assertThat(image.mirrors().readOnlyLink(ORDERS)).isEmpty();
        assertThat(image.mirrors().link(ORDERS).orElseThrow().endOffsets()).containsExactly(5L, 9L);
    }

    @Test
    void resumingRetriesFailuresAndKeepsGaps() {
        accept(new MirrorChange.LinkNew(LINK, topic(Map.of())));
        accept(new MirrorChange.Skip(FIRST, new TopicLink.Gap(3, 8)));
        accept(new MirrorChange.Fail(FIRST, "the first reason"));
        accept(new MirrorChange.Fail(FIRST, "a later one"));
        assertThat(findings().failures()).containsExactly(Map.entry(0, "the first reason"));

        accept(new MirrorChange.Switch("old", Mirror.State.RUNNING));

        assertThat(findings().failures()).isEmpty();
        assertThat(findings().gaps()).containsExactly(Map.entry(0, new TopicLink.Gap(3, 8)));
    }

    @Test
    void aTopicThatExistsIsTakenOverOnlyIfItIsReadOnly() {
        accept(new MirrorChange.Select("old", List.of(), List.of("orders")));
        accept(topic(Map.of()));
        accept(new MirrorChange.Select("old", List.of("orders"), List.of()));
        assertThat(submit(new MirrorChange.LinkExisting(LINK)).error()).isEqualTo(ErrorCode.UNSAFE_CHANGE);
        accept(new MirrorChange.LinkNew(LINK, topic(Map.of())));
        assertThat(image.mirrors().link(ORDERS)).isEmpty();

        accept(new MetadataCommand.AlterTopic(
                "orders", new TreeMap<>(Map.of("read.only", "true")), new TreeSet<>(), false));
        accept(new MirrorChange.LinkExisting(LINK));

        assertThat(image.mirrors().readOnlyLink(ORDERS)).contains(LINK);
        assertThat(image.topic(ORDERS).orElseThrow().configs()).isEmpty();
    }

    @Test
    void theLinkIsDeletedWithItsTopicAndAPausedMirrorDoesNotRecreateIt() {
        accept(new MirrorChange.LinkNew(LINK, topic(Map.of())));
        accept(new MirrorChange.Switch("old", Mirror.State.PAUSED));
        accept(new MetadataCommand.DeleteTopic("orders", Optional.empty()));

        assertThat(image.mirrors().link(ORDERS)).isEmpty();
        assertThat(submit(new MirrorChange.LinkNew(LINK, topic(Map.of()))).isOk())
                .isFalse();
    }

    @Test
    void theThrottleChangesUntilTheMirrorEnds() {
        accept(new MirrorChange.SetThrottle("old", 7));
        assertThat(submit(new MirrorChange.SetThrottle("old", -1)).message()).contains("negative");
        accept(new MirrorChange.Switch("old", Mirror.State.ENDED));

        assertThat(submit(new MirrorChange.SetThrottle("old", 8)).message()).contains("has ended");
        assertThat(image.mirrors().named("old").orElseThrow().throttleBytesPerSecond())
                .isEqualTo(7);
    }

    @Test
    void theTimeOfACompleteCopyOutlastsAResumeAndALateReport() {
        accept(new MirrorChange.LinkNew(LINK, topic(Map.of())));
        accept(new MirrorChange.CaughtUp(ORDERS, new TreeMap<>(Map.of(0, 50L))));
        accept(new MirrorChange.CaughtUp(ORDERS, new TreeMap<>(Map.of(0, 40L, 1, 40L))));
        accept(new MirrorChange.Fail(new PartitionId(ORDERS, 0), "lost"));
        accept(new MirrorChange.Switch("old", Mirror.State.RUNNING));

        assertThat(findings().caughtUpAtMs()).isEqualTo(Map.of(0, 50L, 1, 40L));
    }

    @Test
    void aHoldKeepsItsGapsAndItsSourceStartNeverGoesBack() {
        accept(new MirrorChange.LinkNew(LINK, topic(Map.of())));
        accept(new MirrorChange.Skip(FIRST, new TopicLink.Gap(7, 9)));
        accept(new MirrorChange.MoveHolds(ORDERS, new TreeMap<>(Map.of(0, new MirrorHold(5, 6, List.of())))));
        accept(new MirrorChange.MoveHolds(ORDERS, new TreeMap<>(Map.of(0, new MirrorHold(2, 3, List.of())))));
        accept(new MirrorChange.Switch("old", Mirror.State.RUNNING));

        TopicLink link = image.mirrors().link(ORDERS).orElseThrow();
        assertThat(link.hold(0)).isEqualTo(new MirrorHold(5, 3, List.of(new TopicLink.Gap(7, 9))));
        assertThat(link.hold(1)).isEqualTo(MirrorHold.ALL);
    }

    @Test
    void usersAreCopiedOnlyWhileTheMirrorFollowsThem() {
        BlockedUser block = new BlockedUser("eve");
        MirrorChange copy = new MirrorChange.CopyAccess(
                "old",
                FollowedAccess.Scope.USERS,
                new MetadataCommand.AlterAccess(List.of(block), List.of()),
                List.of(5L),
                List.of(6L),
                0,
                0);
        assertThat(submit(copy).message()).contains("no longer copies");

        accept(new MirrorChange.FollowAccess(MIRROR, FollowedAccess.Scope.USERS));
        accept(copy);
        assertThat(image.access().values()).containsExactly(block);

        accept(new MirrorChange.Switch("old", Mirror.State.ENDED));
        assertThat(submit(copy).message()).contains("no longer copies");
    }

    @Test
    void trustInASourceDoesNotPassToAnotherMirrorOfTheSameName() {
        accept(new MirrorChange.Remove("old"));
        accept(new MirrorChange.Define(mirror("old", "other")));

        assertThat(submit(new MirrorChange.FollowAccess(MIRROR, FollowedAccess.Scope.USERS))
                        .error())
                .isEqualTo(ErrorCode.UNSAFE_CHANGE);
    }

    @Test
    void aFailoverJumpsPastTheGapsAndTheLastKnownEndOfItsSource() {
        long step = OffsetGaps.STEP;
        accept(new MirrorChange.LinkNew(LINK, topic(Map.of())));
        MirrorChange gaps = new MirrorChange.CopyGaps(ORDERS, List.of(new OffsetGaps(List.of(9L, 2 * step))));
        accept(gaps);
        accept(new MirrorChange.TakeStep(
                "old",
                0,
                new MirrorProgress.Attempt(7, 1, MirrorProgress.Step.STOPPING, List.of(ORDERS), new TreeSet<>())));
        MirrorChange complete = new MirrorChange.Complete(
                "old",
                7,
                TopicLink.State.FAILED_OVER,
                new TreeMap<>(Map.of(ORDERS, List.of(5L, 6L))),
                true,
                new TreeMap<>(Map.of(ORDERS, List.of(-1L, 5 * step))),
                0);

        accept(complete);
        accept(complete);
        accept(gaps);

        assertThat(image.topic(ORDERS).orElseThrow().growth().offsetGaps())
                .extracting(OffsetGaps::bounds)
                .containsExactly(List.of(5L, 4 * step), List.of(6L, 7 * step));
    }

    @Test
    void aLagLeavesOutTheGapsOfAYearOfMonthlyFailovers() {
        List<Long> bounds = new ArrayList<>();
        for (long month = 0; month < 11; month++) {
            bounds.addAll(List.of(2 * month * OffsetGaps.STEP + 5, 2 * (month + 1) * OffsetGaps.STEP));
        }
        accept(new MirrorChange.LinkNew(LINK, topic(Map.of())));
        accept(new MirrorChange.CopyGaps(ORDERS, List.of(new OffsetGaps(bounds))));
        accept(new MirrorChange.TakeStep(
                "old",
                0,
                new MirrorProgress.Attempt(7, 1, MirrorProgress.Step.STOPPING, List.of(ORDERS), new TreeSet<>())));

        accept(new MirrorChange.Complete(
                "old",
                7,
                TopicLink.State.FAILED_OVER,
                new TreeMap<>(Map.of(ORDERS, List.of(bounds.getLast() + 5, 0L))),
                true,
                new TreeMap<>(),
                0));

        OffsetGaps gaps = image.gapsOf(FIRST);
        assertThat(gaps.countBetween(0, gaps.floor())).isEqualTo(12 * 5);
    }

    private TopicLink.Findings findings() {
        return image.mirrors().link(ORDERS).orElseThrow().findings();
    }

    private static Mirror mirror(String name, String clusterId) {
        return new Mirror(
                name,
                new Mirror.Source("kafka:9092", "old.properties", clusterId, ""),
                new Mirror.Selection(List.of("o.*"), List.of("other"), List.of("billing")),
                1_000,
                true,
                Mirror.State.RUNNING);
    }

    private static MetadataCommand.CreateTopic topic(Map<String, String> settings) {
        return new MetadataCommand.CreateTopic(
                ORDERS, "orders", 2, 1, new TreeMap<>(settings), TopicDefaults.STANDARD, 0, false, false, false);
    }

    private void accept(MirrorChange change) {
        accept(new MetadataCommand.AlterMirror(change));
    }

    private void accept(MetadataCommand command) {
        assertThat(submit(command).message()).isEmpty();
    }

    private MetadataCommandReply submit(MirrorChange change) {
        return submit(new MetadataCommand.AlterMirror(change));
    }

    /** Commands and records pass through their codecs, and the image must follow from its own records. */
    private MetadataCommandReply submit(MetadataCommand command) {
        assertThat(MetadataCommandCodec.fromBytes(MetadataCommandCodec.toBytes(command)))
                .isEqualTo(command);
        MetadataCommandResult decision = LogEntryDecider.decide(image, image.index() + 1, command);
        decision.records()
                .forEach(record -> assertThat(MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(record)))
                        .isEqualTo(record));
        image = image.apply(image.index() + 1, decision.records());
        assertThat(ClusterImage.empty().apply(image.index(), image.toRecords())).isEqualTo(image);
        assertThat(image.toRecords().stream().map(MetadataRecord::key)).isSorted();
        return decision.reply();
    }
}
