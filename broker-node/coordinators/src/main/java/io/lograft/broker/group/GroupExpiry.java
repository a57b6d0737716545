package io.lograft.broker.group;

import io.lograft.broker.group.CommittedOffsets.StoredOffset;
import io.lograft.broker.group.GroupRecord.GroupRemoved;
import io.lograft.model.Amount;
import io.lograft.model.Deletion;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/**
 * Removes groups and committed offsets that were unused for their retention time. An instance serves one group
 * coordinator shard (a partition of {@code __consumer_offsets}). Owned by: the shard's loop.
 *
 * <p>An unused offset stays until its record is deleted, because a reader without it may skip to the end of the log.
 * Only a lack of memory removes such offsets, the oldest first.
 *
 * <p>A check visits the live groups and offsets, which {@code max.group.state.bytes} bounds.
 */
final class GroupExpiry {
    private static final long EXPIRY_EVERY_MS = 60_000;
    /** After an outage every group looks abandoned, and the clocks have just started: readers get time to come back. */
    private static final long FIRST_EXPIRY_MS = 600_000;
    /**
     * The monotonic time of a record that was loaded from the log, which precedes everything that this coordinator
     * decided.
     */
    static final long BEFORE_LOADING = Long.MIN_VALUE;

    private final GroupCoordinatorSettings settings;
    private final SortedMap<String, Group> groups;
    private final CommittedOffsets offsets;
    private final PendingTransactionalOffsets pending;
    private final LongSupplier shardBytes;

    private final ExpiredGroups expired = new ExpiredGroups();

    /** When the members of a group changed last while this coordinator was in charge, by the monotonic clock. */
    private final Map<String, Long> changedMs = new HashMap<>();

    private long dueMs = Long.MAX_VALUE;
    private long bytesToFree;

    GroupExpiry(
            GroupCoordinatorSettings settings,
            SortedMap<String, Group> groups,
            CommittedOffsets offsets,
            PendingTransactionalOffsets pending,
            LongSupplier shardBytes) {
        this.shardBytes = shardBytes;
        this.settings = settings;
        this.groups = groups;
        this.offsets = offsets;
        this.pending = pending;
    }

    /** {@code decidedMs} is monotonic, or {@link #BEFORE_LOADING}. */
    void noteRecord(GroupRecord record, long decidedMs) {
        expired.remove(record.groupId());
        if (record instanceof GroupRemoved) {
            changedMs.remove(record.groupId());
        } else if (isAboutMembers(record) && decidedMs != BEFORE_LOADING) {
            changedMs.put(record.groupId(), decidedMs);
        }
    }

    private static boolean isAboutMembers(GroupRecord record) {
        return record instanceof GroupRecord.ClassicGroup
                || record instanceof GroupRecord.ConsumerGroup
                || record instanceof GroupRecord.ConsumerMember;
    }

    void start(GroupShard.Clocks now) {
        dueMs = now.nowMs() + Math.clamp(settings.offsetsRetentionMs(), EXPIRY_EVERY_MS, FIRST_EXPIRY_MS);
    }

    long dueMs() {
        return dueMs;
    }

    void wantToFree(long bytes) {
        bytesToFree = bytes;
    }

    void tick(GroupShard.Clocks now, GroupContext context) {
        if (dueMs <= now.nowMs()) {
            dueMs = now.nowMs() + EXPIRY_EVERY_MS;
            if (now.isWallSound() && context.topics().deletionGate().allows(Deletion.GROUP_STATE)) {
                expire(context);
            }
        }
    }

    /**
     * Records have the time of day at which they were written, which may have been wrong then. For its own records this
     * coordinator also checks the monotonic clock.
     */
    private void expire(GroupContext context) {
        long targetBytes = shardBytes.getAsLong() - bytesToFree;
        // After a failover, the consumers have the other half of the time to start.
        new MirroredOffsetRenewer(offsets, pending).renewOlderThan(settings.offsetsRetentionMs() / 2, context);
        List<String> hadOffsets = offsets.groups();
        for (String groupId : hadOffsets) {
            context.append(offsets.removal(
                    groupId,
                    unusedIn(groupId, context).and((partition, kept) -> isObsolete(partition, kept, context))));
        }
        List.copyOf(groups.keySet()).forEach(groupId -> removeIfExpired(groupId, context));
        if (bytesToFree > 0) {
            removeOldestUnused(targetBytes, context);
        }
        // This comes last, because any record of a group, including its removal, takes it off the list of expired
        // groups.
        hadOffsets.stream()
                .filter(groupId -> !offsets.hasAny(groupId))
                .forEach(groupId -> expired.add(groupId, context.nowMs()));
    }

    /** Returns true if no reader can miss this offset, or if its client has asked for its own retention time. */
    private static boolean isObsolete(PartitionId partition, StoredOffset kept, GroupContext context) {
        CommittedOffset committed = kept.committed();
        return committed.offset() < 0
                || committed.retentionMs() > 0
                || context.topics().isDeleted(partition, committed.offset());
    }

    private void removeOldestUnused(long targetBytes, GroupContext context) {
        List<String> oldestFirst = offsets.groups().stream()
                .map(groupId -> Map.entry(groupId, lastCommitMs(groupId)))
                .sorted(Comparator.comparingLong(Map.Entry::getValue))
                .map(Map.Entry::getKey)
                .toList();
        for (String groupId : oldestFirst) {
            if (shardBytes.getAsLong() <= targetBytes) {
                return;
            }
            context.append(offsets.removal(groupId, unusedIn(groupId, context)));
            removeIfExpired(groupId, context);
        }
    }

    private long lastCommitMs(String groupId) {
        return offsets.storedOffsets(groupId).values().stream()
                .mapToLong(kept -> kept.committed().committedAtMs())
                .max()
                .orElseThrow();
    }

    private void removeIfExpired(String groupId, GroupContext context) {
        long retentionMs = settings.offsetsRetentionMs();
        if (groups.containsKey(groupId)
                && isExpired(groupId, context.wallMs() - retentionMs, context.nowMs() - retentionMs)
                && !offsets.hasAny(groupId)
                && !pending.hasAny(groupId)) {
            context.append(removal(groupId));
        }
    }

    /**
     * An offset is unused only while no member reads its topic. In an empty group its retention time counts from when the
     * last member left, unless the commit came with a retention time of its own.
     */
    private BiPredicate<PartitionId, StoredOffset> unusedIn(String groupId, GroupContext context) {
        Group group = groups.get(groupId);
        Map<TopicId, Boolean> isUnread = new HashMap<>();
        // If a transaction aborts, its reader continues from the offset before.
        Set<PartitionId> inTransaction = pending.partitions(groupId);
        return (partition, kept) -> {
            long ownMs = kept.committed().retentionMs();
            long retentionMs = ownMs > 0 ? ownMs : settings.offsetsRetentionMs();
            long wallBoundMs = context.wallMs() - retentionMs;
            long boundMs = context.nowMs() - retentionMs;
            if (!kept.isOlderThan(wallBoundMs, boundMs) || inTransaction.contains(partition)) {
                return false;
            }
            // No member can subscribe to a deleted topic, but its readers continue if it is restored.
            if (context.topics().restorableEnd(partition).isPresent()) {
                return false;
            }
            if (group == null || group.isEmpty()) {
                return group == null || ownMs > 0 || isExpired(groupId, wallBoundMs, boundMs);
            }
            return isUnread.computeIfAbsent(partition.topic(), topic -> isUnsubscribed(groupId, topic, context));
        };
    }

    /** A member that restarts must find its offsets again, so the group has to be at rest for a while. */
    private boolean isUnsubscribed(String groupId, TopicId topic, GroupContext context) {
        Group group = groups.get(groupId);
        long restMs = Math.min(settings.offsetsRetentionMs(), FIRST_EXPIRY_MS);
        return !group.mayRead(topic, context.topics())
                && changedMs.getOrDefault(groupId, BEFORE_LOADING) <= context.nowMs() - restMs
                && group.describe().isStable();
    }

    private boolean isExpired(String groupId, long wallBoundMs, long boundMs) {
        Group group = groups.get(groupId);
        return group.isEmpty()
                && group.emptySinceMs() <= wallBoundMs
                && changedMs.getOrDefault(groupId, BEFORE_LOADING) <= boundMs;
    }

    /**
     * Returns true if the group stays only because its records exist. Its metrics would cost each scrape lookups at the
     * leaders. With a short retention time, its readers still get time to come back before its lag is left out.
     */
    boolean isAbandoned(String groupId, long wallMs) {
        long boundMs = wallMs - Math.max(settings.offsetsRetentionMs(), FIRST_EXPIRY_MS);
        Group group = groups.get(groupId);
        return (group == null || (group.isEmpty() && group.emptySinceMs() <= boundMs))
                && offsets.hasAny(groupId)
                && !pending.hasAny(groupId)
                && lastCommitMs(groupId) <= boundMs;
    }

    /** The records that remove a group with its offsets. */
    List<GroupRecord> removal(String groupId) {
        List<GroupRecord> records = new ArrayList<>(offsets.removal(groupId));
        // The log may know it as a group of either kind, if it was one after the other.
        for (GroupKind kind : List.of(GroupKind.CLASSIC, GroupKind.CONSUMER)) {
            records.add(new GroupRemoved(groupId, kind));
        }
        return records;
    }

    /** The refusal for a group that does not exist; says so if the group has expired. */
    GroupReply.Refused unknown(String groupId, GroupContext context) {
        Failure unknown = new Failure(ErrorCode.UNKNOWN_GROUP, "no group '" + groupId + "'");
        return new GroupReply.Refused(expired.agoMs(groupId, context.nowMs())
                .map(agoMs -> unknown.withDetail(Failure.EXPIRED_AGO_MS, agoMs)
                        .withSuffix(": its offsets expired " + minutes(agoMs) + " ago, after "
                                + minutes(settings.offsetsRetentionMs())
                                + " without members or commits (offsets.retention.minutes)"))
                .orElse(unknown));
    }

    private static String minutes(long ms) {
        return ms < 60_000 ? "less than a minute" : Amount.of(ms / 60_000, "minute");
    }
}
