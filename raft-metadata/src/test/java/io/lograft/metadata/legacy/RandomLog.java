package io.lograft.metadata.legacy;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.MetadataWorld;
import io.lograft.metadata.control.RandomCommands;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Draws the Raft log of a cluster at one metadata version, with the commands whose rules differ between versions. Like the
 * released controllers, it appends those only from the version that has them. {@link ReplayChecksumTest} relies on the draws.
 */
final class RandomLog {
    private static final List<String> NAMES = List.of(
            "topic-0", "topic-1", "topic-2", "topic-3", "topic-4", "topic-5", "__schemas", "__transaction_state");
    private static final List<String> TOPIC_SETTINGS = List.of(
            "min.insync.replicas=1",
            "min.insync.replicas=3",
            "flush.mode=os",
            "flush.mode=commit",
            "flush.mode=quorum",
            "flush.ms=5",
            "cleanup.policy=",
            "min.cleanable.dirty.ratio=1.0E-4",
            "retention.ms=7",
            "read.only=true",
            "value.schema.validation=id",
            "remote.restore.hold.ms=1",
            "remote.storage.enable=false");
    private static final List<String> OTHER_SETTINGS = List.of(
            "leader.replication.throttled.rate=5",
            "follower.replication.throttled.rate=9",
            "log.cleanup.policy=",
            "log.retention.ms=7",
            "log.local.retention.ms=7",
            "balance.disk.max.percent=80",
            "min.insync.replicas=1",
            "min.insync.replicas=3",
            "flush.mode=quorum",
            "topic.policy.partitions.max=9",
            "max.connections=900",
            "deletions.paused=true",
            "metadata.unconfirmed=true",
            "share.delivery.count.limit=3",
            "broker.rack=a");

    private final Random random;
    private final int version;
    /** Takes the image and the next command, and returns its records. */
    private final BiFunction<ClusterImage, MetadataCommand, List<MetadataRecord>> voter;

    private ClusterImage image = ClusterImage.empty();

    RandomLog(long seed, int version, BiFunction<ClusterImage, MetadataCommand, List<MetadataRecord>> voter) {
        this.random = new Random(seed * 1_000_003 + version);
        this.version = version;
        this.voter = voter;
    }

    /** Every third cluster begins at a lower version, and is raised on the way. Every third is restored from a backup. */
    void run(int steps) {
        append(new MetadataCommand.FormCluster("test-cluster", 1));
        int first = random.nextInt(3) == 0 ? 1 + random.nextInt(version) : version;
        append(new MetadataCommand.RaiseMetadataVersion(first, random.nextBoolean()));
        for (int id = 1; id <= 4; id++) {
            append(MetadataWorld.registration(id, "test-cluster", MetadataWorld.directory(id), true));
        }
        int restoreStep = random.nextInt(3 * steps);
        for (int step = 0; step < steps; step++) {
            if (step == restoreStep) {
                restoreBackup();
            }
            append(step == steps / 2 ? new MetadataCommand.RaiseMetadataVersion(version, false) : next());
        }
    }

    private void append(MetadataCommand drawn) {
        // A drawn registration has another incarnation in each JVM.
        MetadataCommand command = drawn instanceof MetadataCommand.RegisterBroker broker
                ? new MetadataCommand.RegisterBroker(
                        broker.id(),
                        new UUID(0, image.index()),
                        broker.clusterId(),
                        broker.address(),
                        broker.directories(),
                        broker.isComplete(),
                        broker.replaceLive())
                : drawn;
        image = image.apply(image.index() + 1, voter.apply(image, command));
    }

    /** The released versions kept the backup's metadata version. */
    private void restoreBackup() {
        ClusterImage restored = MetadataBackupRestorer.of(image, 1_800_000_000_000L);
        image = restored.apply(
                restored.index() + 1,
                image.toRecords().stream()
                        .filter(MetadataRecord.ClusterRecord.class::isInstance)
                        .toList());
    }

    private MetadataCommand next() {
        Optional<? extends MetadataCommand> command = switch (random.nextInt(32)) {
            case 0 -> Optional.of(topicChange());
            case 1 -> Optional.of(alterTopic());
            case 2 -> from(2, () -> Optional.of(alterSettings()));
            case 3 ->
                from(
                        5,
                        () -> Optional.of(new MetadataCommand.ChangeTopics(
                                random.nextInt(4) == 0
                                        ? List.of(delete(), delete())
                                        : List.of(topicChange(), alterTopic(), topicChange()))));
            case 4 -> random.nextBoolean() ? Optional.of(delete()) : rare();
            case 5, 6, 7 -> from(5, () -> mirrorChange().map(MetadataCommand.AlterMirror::new));
            case 8, 9 -> from(5, () -> restoreStep().map(MetadataCommand.RestoreFromStorage::new));
            case 10 -> from(5, this::upload);
            case 11 -> from(6, this::move);
            case 12 -> from(7, () -> Optional.of(RandomCommands.judge(random, image)));
            case 13 ->
                partitionId()
                        .map(id -> new MetadataCommand.ElectLeaders(
                                List.of(id), pick(List.of(PartitionElectionKind.values()))));
            case 14 -> Optional.of(new MetadataCommand.UnfenceBroker(broker().ref(), List.of()));
            default -> Optional.empty();
        };
        return command.isPresent() ? command.get() : RandomCommands.command(random, image, image.metadataVersion());
    }

    private <T> Optional<? extends T> from(int firstVersion, Supplier<Optional<? extends T>> draw) {
        return has(firstVersion) ? draw.get() : Optional.empty();
    }

    private boolean has(int firstVersion) {
        return image.metadataVersion() >= firstVersion;
    }

    private Optional<? extends MetadataCommand> rare() {
        return switch (random.nextInt(5)) {
            case 0 -> from(3, () -> Optional.of(new MetadataCommand.AddMissingReplicas()));
            case 1 ->
                from(
                        4,
                        () -> Optional.of(new MetadataCommand.AlterAccess(
                                List.of(AccessRule.allow("ann", Operation.WRITE, "subject:s" + random.nextInt(9))),
                                List.of())));
            case 2 ->
                partitionId()
                        .map(id -> new MetadataCommand.ReportMissingRecords(
                                id, broker().ref(), partition(id).leaderEpoch(), 1));
            case 3 ->
                partitionId()
                        .map(id -> new MetadataCommand.UnfenceBroker(
                                broker().ref(),
                                List.of(new LostReplica(
                                        id,
                                        LostReplica.Cause.DISK,
                                        -1,
                                        0,
                                        Optional.empty(),
                                        Optional.of(MetadataWorld.directory(1))))));
            default ->
                from(7, () -> Optional.of(new MetadataCommand.JudgeBroker(broker().ref(), List.<HealthVerdict>of())));
        };
    }

    private MetadataCommand topicChange() {
        List<BrokerId> chosen = List.of(broker().id());
        return switch (random.nextInt(6)) {
            case 0 -> addPartitions();
            case 1 -> new MetadataCommand.PlaceTopic(create(), List.of(chosen));
            case 2 ->
                any(image.topics())
                        .<MetadataCommand>map(topic -> new MetadataCommand.PlacePartitions(
                                new MetadataCommand.AddPartitions(
                                        topic.name(), topic.partitions().size() + 1, 0, 0),
                                List.of(chosen)))
                        .orElseGet(this::create);
            default -> create();
        };
    }

    private MetadataCommand.CreateTopic create() {
        SortedMap<String, String> configs = settings(TOPIC_SETTINGS);
        if (has(5) && random.nextInt(3) != 0) {
            configs.put("remote.storage.enable", "true");
        }
        FlushMode mode = pick(has(8) ? List.of(FlushMode.values()) : List.of(FlushMode.OS, FlushMode.COMMIT));
        return new MetadataCommand.CreateTopic(
                new TopicId(random.nextLong(), 1),
                pick(NAMES),
                1 + random.nextInt(2),
                random.nextInt(3),
                configs,
                new TopicDefaults(2, 3, 2, mode),
                random.nextLong(),
                random.nextInt(60) == 0,
                false,
                false);
    }

    private MetadataCommand.AddPartitions addPartitions() {
        return new MetadataCommand.AddPartitions(pick(NAMES), 1 + random.nextInt(5), random.nextLong(), has(3) ? 5 : 0);
    }

    private MetadataCommand delete() {
        return new MetadataCommand.DeleteTopic(pick(NAMES), Optional.empty());
    }

    private MetadataCommand alterTopic() {
        SortedMap<String, String> set = settings(TOPIC_SETTINGS);
        return new MetadataCommand.AlterTopic(pick(NAMES), set, removed(set, TOPIC_SETTINGS), false);
    }

    private MetadataCommand alterSettings() {
        SettingsOwner owner = pick(List.of(
                SettingsOwner.ALL_BROKERS,
                SettingsOwner.ALL_BROKERS,
                SettingsOwner.broker(broker().id()),
                SettingsOwner.group("g")));
        SortedMap<String, String> set = settings(OTHER_SETTINGS);
        return new MetadataCommand.AlterSettings(owner, set, removed(set, OTHER_SETTINGS), false);
    }

    private SortedMap<String, String> settings(List<String> choices) {
        SortedMap<String, String> settings = new TreeMap<>();
        for (int count = random.nextInt(3); count > 0; count--) {
            String[] pair = pick(choices).split("=", -1);
            settings.put(pair[0], pair[1]);
        }
        return settings;
    }

    private SortedSet<String> removed(SortedMap<String, String> set, List<String> choices) {
        return switch (random.nextInt(5)) {
            case 0 -> new TreeSet<>(set.keySet());
            case 1 -> new TreeSet<>(settings(choices).keySet());
            default -> new TreeSet<>();
        };
    }

    private Optional<? extends MirrorChange> mirrorChange() {
        if (image.mirrors().named("m").isEmpty()) {
            Mirror.Source source =
                    new Mirror.Source("source:1", "", "other", random.nextBoolean() ? "" : "http://source");
            Mirror.Selection selection = new Mirror.Selection(List.of("topic-[0-2]"), List.of(), List.of());
            return Optional.of(
                    new MirrorChange.Define(new Mirror("m", source, selection, 0, false, Mirror.State.RUNNING)));
        }
        Optional<TopicId> linked = any(image.mirrors().linksOf("m")).map(TopicLink::topic);
        TopicLink.State end =
                pick(List.of(TopicLink.State.PROMOTED, TopicLink.State.FAILED_OVER, TopicLink.State.FAILED_OVER));
        return switch (random.nextInt(12)) {
            case 0 ->
                Optional.of(
                        random.nextBoolean()
                                ? new MirrorChange.Remove("m")
                                : new MirrorChange.Switch("m", pick(List.of(Mirror.State.values()))));
            case 1, 2 -> Optional.of(create()).map(topic -> new MirrorChange.LinkNew(link(topic.id()), topic));
            case 3 -> any(image.topics()).map(topic -> new MirrorChange.LinkExisting(link(topic.id())));
            case 4 -> Optional.of(new MirrorChange.Grow(addPartitions()));
            case 5 ->
                linked.map(id ->
                        new MirrorChange.Skip(new PartitionId(id, 0), new TopicLink.Gap(1, 2 + random.nextInt(3))));
            case 6 ->
                linked.map(id -> random.nextBoolean()
                        ? new MirrorChange.Advance(id, TopicLink.State.STOPPING, List.of())
                        : new MirrorChange.Advance(id, end, ends(id)));
            case 7 -> from(7, () -> linked.map(id -> new MirrorChange.CopyGaps(id, List.of(manyGaps()))));
            case 8, 9 ->
                from(
                        6,
                        () -> linked.map(id -> new MirrorChange.TakeStep(
                                "m",
                                image.mirrors().progress("m").attemptId(),
                                new MirrorProgress.Attempt(
                                        image.index(),
                                        1,
                                        MirrorProgress.Step.STOPPING,
                                        List.of(id),
                                        new TreeSet<>()))));
            default -> image.mirrors().progress("m").attempt().map(attempt -> complete(attempt, end));
        };
    }

    private MirrorChange complete(MirrorProgress.Attempt attempt, TopicLink.State state) {
        SortedMap<TopicId, List<Long>> ends = new TreeMap<>();
        attempt.topics().stream().filter(id -> image.topic(id).isPresent()).forEach(id -> ends.put(id, ends(id)));
        return new MirrorChange.Complete(
                "m", attempt.id(), state, ends, random.nextInt(4) == 0, new TreeMap<>(), has(11) ? 9 : 0);
    }

    private List<Long> ends(TopicId id) {
        return Collections.nCopies(image.topic(id).orElseThrow().partitions().size(), 100L);
    }

    private static OffsetGaps manyGaps() {
        return new OffsetGaps(List.of(1L, 2L, 3L, 4L, 5L, 6L));
    }

    private static TopicLink link(TopicId id) {
        return TopicLink.of(id, "m", new TopicLink.Origin(TopicLink.Origin.NO_ID, List.of("other")));
    }

    private Optional<? extends RestoreStep> restoreStep() {
        if (image.topics().isEmpty() && image.remote().origin().isEmpty()) {
            return Optional.of(new RestoreStep.Begin("lost", 0));
        }
        return switch (random.nextInt(8)) {
            case 0 -> Optional.of(new RestoreStep.Create(topicOfBackup(), 0));
            case 1 -> Optional.of(new RestoreStep.Adopt(List.of(), List.of(topicOfBackup())));
            case 2 ->
                from(
                        7,
                        () -> partitionId().map(id -> {
                            BrokerId broker = broker().id();
                            return new RestoreStep.AdoptReplicas(
                                    broker,
                                    MetadataWorld.directory(broker.value()),
                                    List.of(LostReplica.withoutMissingLog(id, LostReplica.Cause.DISK, 1, 5)));
                        }));
            default ->
                any(image.remote().deletedTopics().keySet())
                        .map(id -> new RestoreStep.Undelete(
                                id,
                                0,
                                has(6) && random.nextBoolean() ? pick(NAMES) : "",
                                has(6) ? image.index() : 0,
                                has(8) && random.nextBoolean()));
        };
    }

    private DeletedTopicRecord topicOfBackup() {
        MetadataCommand.CreateTopic topic = create();
        TopicGrowth growth = TopicGrowth.NONE.withAddition(1, 5).resumedAt(3).withLosslessEpoch(2);
        return new DeletedTopicRecord(
                new MetadataRecord.TopicRecord(
                        topic.id(),
                        topic.name(),
                        1 + random.nextInt(2),
                        topic.defaults().flushMode(),
                        topic.configs(),
                        false,
                        has(7) ? growth.withGaps(1, _ -> manyGaps()) : growth,
                        0,
                        0),
                topic.partitionCount(),
                2,
                0,
                false,
                7,
                BigInteger.ZERO,
                false);
    }

    private Optional<? extends MetadataCommand> upload() {
        List<PartitionId> sealed = partitionsOf(
                image.hostedTopics().stream().filter(TopicImage::isSealed).toList());
        boolean isLast = !sealed.isEmpty() && random.nextInt(4) != 0;
        return (isLast ? any(sealed) : partitionId())
                .filter(id -> partition(id).hasLeader())
                .map(id -> {
                    PartitionImage partition = partition(id);
                    BrokerImage leader = image.brokers().get(new BrokerId(partition.leader()));
                    MetadataRecord.RemoteLogRecord log = new MetadataRecord.RemoteLogRecord(
                            id,
                            image.remote().log(id).generation() + 1,
                            "manifest",
                            RemoteExtent.emptyAt(image.index()));
                    return isLast
                            ? new MetadataCommand.ConfirmTail(leader.ref(), partition.leaderEpoch(), id)
                            : new MetadataCommand.CommitRemoteLog(leader.ref(), partition.leaderEpoch(), log);
                });
    }

    private Optional<? extends MetadataCommand> move() {
        List<ReplicaAssignment> target = List.of(broker().id(), broker().id()).stream()
                .distinct()
                .map(id -> new ReplicaAssignment(id, DirectoryId.UNASSIGNED))
                .toList();
        MoveReason reason = pick(List.of(MoveReason.REBALANCE, MoveReason.MISSING_REPLICA));
        return partitionId()
                .map(id -> new MetadataCommand.MoveReplicas(
                        List.of(new PlannedMove(id, partition(id).partitionEpoch(), target, reason, 0))));
    }

    private Optional<PartitionId> partitionId() {
        return any(partitionsOf(image.hostedTopics()));
    }

    private static List<PartitionId> partitionsOf(Collection<TopicImage> topics) {
        List<PartitionId> ids = new ArrayList<>();
        topics.forEach(topic ->
                topic.partitions().forEach(each -> ids.add(new PartitionId(topic.id(), each.partition()))));
        return ids;
    }

    private PartitionImage partition(PartitionId id) {
        return image.hostedPartition(id).orElseThrow();
    }

    private BrokerImage broker() {
        return pick(List.copyOf(image.brokers().values()));
    }

    private <T> Optional<T> any(Collection<T> choices) {
        return choices.isEmpty() ? Optional.empty() : Optional.of(pick(List.copyOf(choices)));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
