package io.lograft.broker.sim.combined;

import io.lograft.broker.api.queue.InterceptedRedriveActions;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.queue.DeadRecordReference;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.broker.queue.redrive.RedriveActions;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.point.RestorePointBuilder;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The mistakes that can be planted in a combined run, at the edges of the product's code. Each names the invariant that
 * it must break. They have all been faults of the product.
 */
enum CombinedMistake {
    NONE(null),
    /** Only a broker's memory knows which topics of the source its promotion has made read-only. */
    FREEZE_NOT_STORED(Invariant.FREEZE_IS_STORED),
    /** A mirror overwrites the offsets of a group that has moved. */
    OWN_OFFSETS_REPLACED(Invariant.SOURCE_GOVERNS_WHAT_IT_OWNS),
    /** A mirror takes a partition for copied although an open transaction holds records back. */
    OFFSETS_IGNORE_OPEN_TRANSACTIONS(Invariant.NO_INPUT_SKIPPED_AFTER_FAILOVER),
    /** A mirror follows its source's deletions at once. */
    DELETIONS_FOLLOWED_AT_ONCE(Invariant.OFFSETS_KEEP_THEIR_RECORDS),
    /** A standby's retention does not wait for the copied offsets. */
    RETENTION_IGNORES_COPIED_OFFSETS(Invariant.OFFSETS_KEEP_THEIR_RECORDS),
    /** A standby's compaction does not wait for the copied offsets. */
    COMPACTION_IGNORES_COPIED_OFFSETS(Invariant.OFFSETS_KEEP_THEIR_RECORDS),
    /** A failover does not know what the source deleted before it was copied. */
    GAPS_NOT_COUNTED(Invariant.SKIPPED_RECORDS_ARE_NAMED),
    /** A refilled log leads without the outcomes that its objects show, so its open transactions are aborted. */
    UPLOADED_OUTCOMES_IGNORED(Invariant.C1),
    /** A cluster's restore takes a partition without a manifest for empty. */
    LOST_MANIFEST_TAKEN_FOR_EMPTY(Invariant.UPLOADS_RESTORED),

    /** The replicas of a deleted topic go without a last upload. */
    TAIL_NOT_AWAITED(Invariant.DELETION_LOSES_NOTHING),
    /** Positions are saved without waiting until the results that they stand for are uploaded. */
    POINT_AWAITS_NO_RESULTS(Invariant.NO_INPUT_SKIPPED_AFTER_RESTORE),
    /** A restore point does not keep the input that a stage deletes after it. */
    PURGED_INPUT_NOT_HELD(Invariant.NO_INPUT_SKIPPED_AFTER_RESTORE),
    /** The retention of a restored topic does not wait for its groups. */
    RESTORED_INPUT_EXPIRES_UNREAD(Invariant.NO_INPUT_SKIPPED_AFTER_RESTORE),
    /** A group whose offsets were not restored gets none, so its consumers apply {@code auto.offset.reset}. */
    NO_EARLIEST_RESET(Invariant.NO_INPUT_SKIPPED_AFTER_RESTORE),
    /** A dead letter names its record by the topic's name and the offset alone. */
    LETTERS_NAME_ONLY_THE_OFFSET(Invariant.SETTLED_IS_FINAL);

    private static final int LOOK_MS = 2;

    private final Invariant breaks;

    CombinedMistake(Invariant breaks) {
        this.breaks = breaks;
    }

    Invariant breaks() {
        return breaks;
    }

    /** The mirrored input for a mistake that shows only in a failover, which each of its runs then has. */
    Optional<MirroredInput> neededInput() {
        return switch (this) {
            case DELETIONS_FOLLOWED_AT_ONCE, GAPS_NOT_COUNTED -> Optional.of(MirroredInput.PURGED);
            case OFFSETS_IGNORE_OPEN_TRANSACTIONS -> Optional.of(MirroredInput.NOTHING);
            case RETENTION_IGNORES_COPIED_OFFSETS -> Optional.of(MirroredInput.EXPIRED);
            case COMPACTION_IGNORES_COPIED_OFFSETS -> Optional.of(MirroredInput.COMPACTED);
            default -> Optional.empty();
        };
    }

    /** Lets replicas lead, or confirm their tails, without waiting for the store. */
    void watchReplicas(SimWorld world, SimProcess process) {
        if ((this != UPLOADED_OUTCOMES_IGNORED && this != TAIL_NOT_AWAITED) || !process.isAlive()) {
            return;
        }
        ClusterImage image = process.member().session().image();
        for (ReplicaRuntime replica : process.member().registry().all()) {
            int epoch = image.hostedPartition(replica.id())
                    .map(PartitionImage::leaderEpoch)
                    .orElse(-1);
            if (this == TAIL_NOT_AWAITED && replica.isSealed() && replica.view().isLeader()) {
                BrokerSession session = process.member().session();
                var unused =
                        session.submit(new MetadataCommand.ConfirmTail(session.registration(), epoch, replica.id()));
            } else if (this == UPLOADED_OUTCOMES_IGNORED
                    && replica.remote().catchUp().awaits(epoch)
                    && !replica.remote().catchUp().lacksUploads()) {
                var unused = replica.remote().catchUp().endTransactions(epoch, List.of());
            }
        }
        world.after(LOOK_MS, () -> watchReplicas(world, process));
    }

    /** Returns the time by which a coordinator tells whether a missing offset still means the first record. */
    long forEarliestReset(long wallMs) {
        return this == NO_EARLIEST_RESET ? wallMs + Duration.ofDays(365).toMillis() : wallMs;
    }

    /** The store as a restore sees it. */
    AsyncObjectStore forRestores(AsyncObjectStore real, MemoryStore objects) {
        return this == LOST_MANIFEST_TAKEN_FOR_EMPTY ? new WithoutUnlistedObjects(real, objects) : real;
    }

    /** The leaders' answers as the writer of restore points sees them. */
    List<RestorePointBuilder.PartitionResponse> forPoints(
            List<RestorePointBuilder.PartitionResponse> real, ClusterImage image) {
        if (this != POINT_AWAITS_NO_RESULTS) {
            return real;
        }
        return real.stream()
                .map(answer -> image.nameOf(answer.partition()).startsWith(CombinedTopics.RESULTS)
                        ? new RestorePointBuilder.PartitionResponse(
                                answer.partition(), List.of(), Set.of(), 0, 0, 0, Optional.empty())
                        : answer)
                .toList();
    }

    /** Returns true if the mistake shows only when a stage with expiring input starts long after a restore. */
    boolean needsLateReader() {
        return this == RESTORED_INPUT_EXPIRES_UNREAD;
    }

    /** Returns true if the mistake shows only when results stay on the brokers for longer than a restore point takes. */
    boolean needsLaggingResults() {
        return this == POINT_AWAITS_NO_RESULTS;
    }

    boolean holdsRecordsOf(String topic, CombinedTopics.Input input) {
        return this != PURGED_INPUT_NOT_HELD || !input.isPurged() || !topic.equals(input.topic);
    }

    /** The queries of the writer of restore points, as the leaders get them. */
    List<RestorePointBuilder.PartitionQuery> forLeaders(List<RestorePointBuilder.PartitionQuery> real) {
        return this != RESTORED_INPUT_EXPIRES_UNREAD
                ? real
                : real.stream()
                        .map(query -> new RestorePointBuilder.PartitionQuery(
                                query.partition(),
                                query.leaderEpoch(),
                                query.uploadBelow(),
                                query.saved()
                                        .map(needs -> new RestorePointBuilder.Announcement(
                                                needs.startOffset(), Long.MAX_VALUE)),
                                query.groups()))
                        .toList();
    }

    /** The actions of a redrive. */
    RedriveActions forRedrives(RedriveActions real) {
        if (this != LETTERS_NAME_ONLY_THE_OFFSET) {
            return real;
        }
        return new InterceptedRedriveActions(real, (request, action) -> {
            Object result = action.get();
            return result instanceof RedriveActions.Letters read
                    ? new RedriveActions.Letters(
                            read.letters().stream()
                                    .map(CombinedMistake::withoutEvidence)
                                    .toList(),
                            read.next(),
                            read.endOffset())
                    : result;
        });
    }

    private static ParsedDeadLetter withoutEvidence(ParsedDeadLetter letter) {
        DeadRecordReference bare = new DeadRecordReference(letter.record().offset(), Optional.empty());
        return new ParsedDeadLetter(letter.position(), letter.topic(), letter.partition(), bare);
    }

    /** Lists the objects of a partition only if it has a manifest. */
    private record WithoutUnlistedObjects(AsyncObjectStore real, MemoryStore objects) implements AsyncObjectStore {
        @Override
        public CompletableFuture<List<ObjectStore.Listed>> list(String prefix, String afterKey) {
            return real.list(prefix, afterKey)
                    .thenApply(listed -> listed.stream()
                            .filter(object ->
                                    RemoteObjectKeys.parse(object.key()).isEmpty() || hasManifest(object.key()))
                            .toList());
        }

        private boolean hasManifest(String key) {
            String directory = key.substring(0, key.lastIndexOf('/') + 1);
            return objects.objects.keySet().stream()
                    .anyMatch(other -> other.startsWith(directory) && other.endsWith(RemoteObjectKeys.MANIFEST));
        }

        @Override
        public CompletableFuture<Void> put(String key, List<ByteBuffer> parts) {
            return real.put(key, parts);
        }

        @Override
        public CompletableFuture<byte[]> get(String key) {
            return real.get(key);
        }

        @Override
        public CompletableFuture<byte[]> get(String key, long position, int sizeBytes) {
            return real.get(key, position, sizeBytes);
        }

        @Override
        public CompletableFuture<Void> delete(List<String> keys) {
            return real.delete(keys);
        }
    }
}
