package io.lograft.broker.group.service;

import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.runtime.LogStartLookup;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Answers a group's missing offsets with the first record during an {@link EarliestResetPeriod}. A consumer applies its
 * {@code auto.offset.reset} only if it gets no offset, so this also protects clients that know nothing of it.
 *
 * <p>A mirror's offset counts as missing if its record is deleted. It is older than the group's last offset at the
 * source, and a consumer would answer it with {@code auto.offset.reset} too. Only the leader knows whether that record is
 * deleted, so a mirror's offset is not answered without it.
 *
 * <p>It stores nothing, because reading offsets must not create a group. Thread-safe.
 */
public record MissingOffsetResolver(Supplier<ClusterImage> image, LongSupplier wallMs, LogStartLookup logStarts) {
    /** Adds the first records of those partitions that have no offset, or refuses while a leader cannot name one. */
    CompletableFuture<GroupReply> resolve(GroupReply.Offsets fetched, Set<PartitionId> partitions) {
        ClusterImage now = image.get();
        Optional<EarliestResetPeriod> period = now.earliestReset(wallMs.getAsLong());
        if (period.isEmpty()) {
            return CompletableFuture.completedFuture(fetched);
        }
        List<PartitionId> missing = partitions.stream()
                .filter(id ->
                        !hasOwnOffset(now, fetched, id) && !fetched.unstable().contains(id))
                .filter(id -> now.partition(id).isPresent())
                .filter(id ->
                        period.get().covers(now.topic(id.topic()).orElseThrow().name()))
                .sorted()
                .toList();
        SortedMap<BrokerId, List<PartitionId>> byLeader = new TreeMap<>();
        for (PartitionId id : missing) {
            PartitionImage partition = now.partition(id).orElseThrow();
            if (!partition.hasLeader()) {
                return CompletableFuture.completedFuture(refusal(now.nameOf(id) + " has no leader"));
            }
            byLeader.computeIfAbsent(new BrokerId(partition.leader()), _ -> new ArrayList<>())
                    .add(id);
        }
        return Futures.byKey(byLeader.keySet(), leader -> logStarts.at(leader, byLeader.get(leader)))
                .handle((answers, failure) -> {
                    if (failure != null) {
                        return refusal(FutureErrors.unwrap(failure).getMessage());
                    }
                    Map<PartitionId, Long> starts = new HashMap<>();
                    answers.values().forEach(starts::putAll);
                    starts.entrySet()
                            .removeIf(start -> fetched.offsets().containsKey(start.getKey())
                                    && fetched.offsets().get(start.getKey()).offset() >= start.getValue());
                    SortedMap<PartitionId, CommittedOffset> usable = new TreeMap<>(fetched.offsets());
                    usable.keySet().removeAll(starts.keySet());
                    return new GroupReply.Offsets(usable, fetched.unstable(), starts);
                });
    }

    /** In a topic that was mirrored, an offset without a leader epoch may be a copy from before mirrors marked theirs. */
    private static boolean hasOwnOffset(ClusterImage image, GroupReply.Offsets fetched, PartitionId id) {
        CommittedOffset offset = fetched.offsets().get(id);
        return offset != null
                && offset.leaderEpoch() != CommittedOffset.MIRRORED
                && (offset.leaderEpoch() >= 0
                        || image.mirrors().link(id.topic()).isEmpty());
    }

    private static GroupReply refusal(String cause) {
        return new GroupReply.Refused(
                ErrorCode.BUSY,
                "after a failover or a restore, a group without an offset starts at the first record, which is not"
                        + " known now: " + cause);
    }
}
