package io.lograft.broker.remote.point;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.point.RestorePointBlockedReason.Cause;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds one restore point: a backup of all groups' offsets that is consistent with the records in remote storage. It
 * collects the committed offsets, then the high watermarks, and waits until the logs are uploaded up to those
 * watermarks. Does no I/O: the caller sends its queries to the brokers.
 *
 * <p>This order protects applications that read one topic and write results to another. Such an application commits an
 * offset only after its results are acknowledged, so the results are below the watermarks, and get uploaded. A restored
 * offset therefore never skips a record whose results were lost.
 *
 * <p>The partitions' starts are read before everything else. An application deletes only input that it has committed, so
 * its offsets are at or above those starts, and the leaders keep the records from there on.
 *
 * <p>The groups' offsets come in pages, and the caller {@link #takeGroupOffsets takes} each before the next is read. So
 * the memory does not grow with them.
 *
 * <p>Collected offsets stay valid however old they are, so a retry repeats only the queries without a response.
 * Progress is not persisted: if this broker dies, the previous restore point still holds, and another broker starts a
 * new one.
 *
 * <p>Each step begins with a barrier at the controller, and takes answers only from the present leader epochs.
 * Transactions that have sent offsets are awaited, because a producer hears of its commit before the group does. A
 * sealed topic is awaited until its last records are uploaded.
 */
public final class RestorePointBuilder {
    /** The steps, in order. Each begins when the previous one has all its responses. */
    public enum Step {
        NEW,
        /** The offsets of groups, and the positions of redrives. */
        POSITIONS,
        /** A redrive's output is the records that it has opened, so the starts of the queues come after its position. */
        STARTS,
        ENDS,
        UPLOADS,
        COMPLETE
    }

    /**
     * A query to a partition's leader, which also requests the upload of the records below {@code uploadBelow}.
     *
     * @param saved if present, the query only tells what a saved point needs, and has no response
     */
    public record PartitionQuery(
            PartitionId partition,
            int leaderEpoch,
            long uploadBelow,
            Optional<Announcement> saved,
            GroupRange groups) {}

    /** The groups of a coordinator from an id on, up to the one with which their offsets take {@code bytesMax}. */
    public record GroupRange(String fromGroup, long bytesMax) {
        public static final GroupRange ALL = new GroupRange("", Long.MAX_VALUE);
    }

    /** What a saved point needs of a partition: the records from its start on, and which of them are unread. */
    public record Announcement(long startOffset, long unreadFrom) {}

    /** A transaction that has sent offsets to a group, whose coordinator does not know its outcome yet. */
    public record PendingTransaction(long producerId, int number) {}

    /**
     * A coordinator's partition has only positions and pending transactions, and any other only the three offsets.
     *
     * @param nextGroup the first group that did not fit into the query's range
     */
    public record PartitionResponse(
            PartitionId partition,
            List<BackedUpGroupOffset> positions,
            Set<PendingTransaction> pending,
            long startOffset,
            long stableOffset,
            long highWatermark,
            Optional<String> nextGroup) {}

    /** The coordinators share this size for their pages in one round of queries. */
    private static final int ROUND_BYTES = 1 << 20;

    private static final Comparator<BackedUpGroupOffset> ORDER = Comparator.comparing(BackedUpGroupOffset::group)
            .thenComparing(BackedUpGroupOffset::partition)
            .thenComparing(BackedUpGroupOffset::isStart);

    /** A queue may have two starts in a recreated topic, of which the lower is safe. */
    private final SortedMap<BackedUpGroupOffset, BackedUpGroupOffset> queues = new TreeMap<>(ORDER);

    private final GroupOffsetTotals groups = new GroupOffsetTotals();

    /** The groups' offsets that the caller has not taken yet. */
    private final List<BackedUpGroupOffset> untaken = new ArrayList<>();

    /** For each group coordinator that has sent a page, the group with which its next one begins. */
    private final Map<PartitionId, String> nextGroups = new HashMap<>();

    private final SortedMap<PartitionId, Long> ends = new TreeMap<>();
    /** For each group coordinator, the transactions that were pending in its first response and in every one since. */
    private final Map<PartitionId, Set<PendingTransaction>> pending = new HashMap<>();

    /** The partitions that the step waits for. */
    private final SortedMap<PartitionId, Cause> open = new TreeMap<>();

    private Step step = Step.NEW;
    private ClusterImage image = ClusterImage.empty();
    private ClusterImage firstImage = ClusterImage.empty();

    /**
     * Advances as far as possible. {@code confirmed} must have every change from before the last responses, so that no
     * new topic or leader is missed.
     */
    public Step advance(ClusterImage confirmed) {
        image = confirmed;
        open.keySet().removeIf(this::isSettled);
        while (open.isEmpty() && step != Step.COMPLETE) {
            step = next();
            open.keySet().removeIf(this::isSettled);
        }
        return step;
    }

    private Step next() {
        return switch (step) {
            case NEW -> {
                firstImage = image;
                await(InternalTopic.OFFSETS);
                await(InternalTopic.QUEUES);
                yield Step.POSITIONS;
            }
            case POSITIONS -> {
                await(InternalTopic.QUEUES);
                yield Step.STARTS;
            }
            case STARTS -> {
                // A sealed topic may be restored, so the point waits until it has uploaded its tail and is gone.
                image.hostedTopics().forEach(topic -> await(topic, Cause.LEADER));
                yield Step.ENDS;
            }
            case ENDS -> {
                ends.keySet().forEach(id -> open.put(id, Cause.UPLOAD));
                yield Step.UPLOADS;
            }
            case UPLOADS, COMPLETE -> {
                ends.entrySet().removeIf(end -> end.getValue() == 0 || !isUploaded(end.getKey()));
                yield Step.COMPLETE;
            }
        };
    }

    private void await(InternalTopic coordinators) {
        image.topic(coordinators.topicName()).ifPresent(topic -> await(topic, Cause.COORDINATOR));
    }

    private void await(TopicImage topic, Cause cause) {
        topic.partitions().forEach(one -> open.put(new PartitionId(topic.id(), one.partition()), cause));
    }

    private boolean isSettled(PartitionId id) {
        return switch (step) {
            case ENDS -> !uploads(id);
            case UPLOADS -> !uploads(id) || isUploaded(id);
            case NEW, POSITIONS, STARTS, COMPLETE -> false;
        };
    }

    private boolean uploads(PartitionId id) {
        return image.hostedTopic(id.topic())
                .filter(RestorePointBuilder::uploads)
                .isPresent();
    }

    /** Returns true if the topic's records are uploaded to remote storage, so that a restore point covers them. */
    public static boolean uploads(TopicImage topic) {
        return TopicTieredStorageConfig.of(topic.configs()).mode() == TopicTieredStorageConfig.Mode.COPY;
    }

    private boolean isUploaded(PartitionId id) {
        return image.remote().log(id).extent().endOffset() >= ends.get(id);
    }

    /** Returns the outstanding queries, by the broker to send them to. */
    public SortedMap<BrokerId, List<PartitionQuery>> queries() {
        SortedMap<BrokerId, List<PartitionQuery>> queries = new TreeMap<>();
        for (PartitionId id : open.keySet()) {
            led(id).ifPresent(partition -> queries.computeIfAbsent(
                            new BrokerId(partition.leader()), first -> new ArrayList<>())
                    .add(new PartitionQuery(
                            id, partition.leaderEpoch(), ends.getOrDefault(id, 0L), Optional.empty(), rangeOf(id))));
        }
        return queries;
    }

    private GroupRange rangeOf(PartitionId id) {
        return new GroupRange(nextGroups.getOrDefault(id, ""), Math.max(1, ROUND_BYTES / open.size()));
    }

    private Optional<PartitionImage> led(PartitionId id) {
        return image.partition(id).filter(PartitionImage::hasLeader);
    }

    /** Applies a response to the last queries. */
    public void onResponse(PartitionResponse response) {
        PartitionId id = response.partition();
        open.remove(id);
        if (step == Step.ENDS || step == Step.UPLOADS) {
            // No upload can bring the records that an unclean election or retention has deleted meanwhile.
            long end = Math.min(ends.getOrDefault(id, Long.MAX_VALUE), response.highWatermark());
            ends.put(id, end > response.startOffset() ? end : 0);
            if (step == Step.UPLOADS) {
                open.put(id, response.stableOffset() < end ? Cause.TRANSACTION : Cause.UPLOAD);
            }
        } else if (image.topic(id.topic())
                .flatMap(TopicImage::internalTopic)
                .equals(Optional.of(InternalTopic.OFFSETS))) {
            takeGroups(response);
        } else {
            response.positions().stream()
                    .filter(position -> position.isStart() == (step == Step.STARTS))
                    .forEach(position -> queues.merge(position, position, (one, other) -> one.upTo(other.offset())));
        }
    }

    /**
     * A producer hears of its commit before the group does, so a pending offset may be acknowledged already. Later
     * transactions are not waited for, or a busy group would hold the point up for ever.
     */
    private void takeGroups(PartitionResponse response) {
        Set<PendingTransaction> awaited =
                pending.computeIfAbsent(response.partition(), first -> new HashSet<>(response.pending()));
        awaited.retainAll(response.pending());
        if (!awaited.isEmpty()) {
            open.put(response.partition(), Cause.TRANSACTION);
            return;
        }
        List<BackedUpGroupOffset> page =
                response.positions().stream().sorted(ORDER).toList();
        groups.add(page);
        untaken.addAll(page);
        response.nextGroup().ifPresent(next -> {
            nextGroups.put(response.partition(), next);
            open.put(response.partition(), Cause.COORDINATOR);
        });
    }

    public boolean hasGroupOffsets() {
        return !untaken.isEmpty();
    }

    /** Returns the groups' offsets that have arrived since the last call. They are not capped at the ends yet. */
    public List<BackedUpGroupOffset> takeGroupOffsets() {
        List<BackedUpGroupOffset> taken = List.copyOf(untaken);
        untaken.clear();
        return taken;
    }

    /** Returns what the current step waits for, or empty if it can advance. */
    public Optional<RestorePointBlockedReason> blockedReason() {
        SortedMap<Cause, List<String>> names = new TreeMap<>();
        open.forEach((id, cause) -> names.computeIfAbsent(causeAt(id, cause), first -> new ArrayList<>())
                .add(image.nameOf(id)));
        return Optional.ofNullable(names.firstEntry()).map(first -> {
            String description = switch (first.getKey()) {
                case COORDINATOR -> "no coordinator answers for ";
                case LEADER -> "no leader answers for ";
                case TRANSACTION -> "a transaction is open in ";
                default -> "records are not uploaded yet in ";
            };
            return new RestorePointBlockedReason(first.getKey(), description + Amount.some(first.getValue()));
        });
    }

    private Cause causeAt(PartitionId id, Cause answered) {
        if (led(id).isPresent()) {
            return answered;
        }
        boolean isSealedAndLed =
                image.hostedPartition(id).filter(PartitionImage::hasLeader).isPresent();
        return isSealedAndLed ? Cause.UPLOAD : Cause.LEADER;
    }

    /**
     * Decides whether to request the missing uploads, or to drop this attempt. A point causes no more uploads than a
     * partition's upload interval does, unless that is longer than the default, or a reader has come or a group has
     * gone.
     *
     * @param ageMs how old the former point would be at the next attempt
     */
    public boolean isWorthUploads(RestorePointBuilder former, long ageMs) {
        long intervalMs = open.keySet().stream()
                .flatMap(id -> image.topic(id.topic()).stream())
                .mapToLong(topic -> TopicTieredStorageConfig.of(topic.configs()).uploadIntervalMs())
                .max()
                .orElse(0);
        return ageMs >= Math.min(intervalMs, TopicTieredStorageConfig.DEFAULTS.uploadIntervalMs())
                || groups.keysHash() != former.groups.keysHash()
                || !former.queues.keySet().containsAll(queues.keySet());
    }

    public int groupCount() {
        return groups.groupCount();
    }

    /** Returns a hash of the groups' offsets, which shows whether they have changed since another point. */
    public long groupsHash() {
        return groups.contentHash();
    }

    public RestorePoint buildWithoutGroups() {
        Check.that(step == Step.COMPLETE, "a restore point is not complete");
        return new RestorePoint(List.of(), withinEnds(queues.values()), ends, starts());
    }

    private SortedMap<PartitionId, Long> starts() {
        SortedMap<PartitionId, Long> starts = new TreeMap<>();
        // A partition whose first upload came later has a known start only if that is still 0.
        ends.keySet().stream()
                .filter(id -> image.remote().log(id).extent().startOffset() == 0)
                .forEach(id -> starts.put(id, 0L));
        firstImage.remote().logs().stream()
                .filter(log -> log.extent().endOffset() > 0)
                .forEach(log -> starts.put(log.id(), log.extent().startOffset()));
        return starts;
    }

    /**
     * Returns the queries that tell the present leaders what this point needs. Call it only once the point is saved.
     */
    public SortedMap<BrokerId, List<PartitionQuery>> announcements(ClusterImage now) {
        RestorePointNeedsFinder needs = new RestorePointNeedsFinder(buildWithoutGroups(), groups, firstImage);
        SortedMap<BrokerId, List<PartitionQuery>> queries = new TreeMap<>();
        for (TopicImage topic : now.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                PartitionId id = new PartitionId(topic.id(), partition.partition());
                needs.of(id, topic)
                        .filter(known -> partition.hasLeader())
                        .ifPresent(known -> queries.computeIfAbsent(
                                        new BrokerId(partition.leader()), first -> new ArrayList<>())
                                .add(new PartitionQuery(
                                        id, partition.leaderEpoch(), 0, Optional.of(known), GroupRange.ALL)));
            }
        }
        return queries;
    }

    /**
     * Caps the positions at the end offsets. After an unclean election, a position beyond the end would skip the
     * records that are uploaded next.
     */
    private List<BackedUpGroupOffset> withinEnds(Collection<BackedUpGroupOffset> positions) {
        return positions.stream()
                .map(position -> position.upTo(ends.getOrDefault(position.partition(), Long.MAX_VALUE)))
                .toList();
    }
}
