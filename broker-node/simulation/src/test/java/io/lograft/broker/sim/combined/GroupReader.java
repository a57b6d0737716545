package io.lograft.broker.sim.combined;

import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads a topic for a group, from its committed offsets on, and requires that these skip nothing.
 */
final class GroupReader {
    private final CombinedCluster cluster;
    private final CombinedRun run;
    private final CombinedClient client;
    private final String group;
    private final String topic;
    private final boolean hasEpochs;
    private final Predicate<Write> isProcessed;
    private final Predicate<Write> hasLostResult;
    private final Map<PartitionId, Place> places = new HashMap<>();
    /** The last acknowledged commit of each partition. */
    private final Map<PartitionId, Place> commits = new HashMap<>();

    private final Set<Incarnation> atEnd = new HashSet<>();
    private int turn;
    private int commitCount;

    private record Place(Incarnation partition, long offset, int lastEpoch) {}

    /** Records, and the commit that follows them. */
    record Polled(List<SeenRecord> records, Commit commit) {}

    /**
     * {@code isProcessed} is true for a record that the group may have processed, in any cluster. One that {@code
     * hasLostResult} must be read again, even if it was deleted.
     */
    GroupReader(
            CombinedCluster cluster,
            String group,
            String topic,
            boolean hasEpochs,
            Predicate<Write> isProcessed,
            Predicate<Write> hasLostResult) {
        this.topic = topic;
        this.hasLostResult = hasLostResult;
        this.cluster = cluster;
        this.run = cluster.run();
        this.client = new CombinedClient(cluster);
        this.group = group;
        this.hasEpochs = hasEpochs;
        this.isProcessed = isProcessed;
    }

    /** Reads the next partition. The answer is empty if there is nothing to commit. */
    void poll(Consumer<Optional<Polled>> answer) {
        List<Incarnation> partitions = cluster.partitions(topic);
        if (partitions.isEmpty()) {
            answer.accept(Optional.empty());
            return;
        }
        Incarnation partition = partitions.get(turn++ % partitions.size());
        Place place = places.get(partition.id());
        if (place != null && (place.lastEpoch() >= 0 || place.partition().equals(partition))) {
            read(new Place(partition, place.offset(), place.lastEpoch()), answer);
        } else {
            fetchOffset(partition, answer);
        }
    }

    /** The next polls start at the committed offsets, as after a restart. */
    void rewind() {
        places.clear();
        atEnd.clear();
    }

    /** Forgets that it has been at the end. */
    void lookAgain() {
        atEnd.clear();
    }

    /** True if the last poll of each partition has found nothing more, and no transaction was open there. */
    boolean isAtEnd() {
        return atEnd.containsAll(cluster.partitions(topic));
    }

    private void fetchOffsets(Consumer<Optional<GroupReply.Offsets>> answer) {
        GroupRequest.FetchStableOffsets request =
                new GroupRequest.FetchStableOffsets(group, Set.of(), GroupRequest.MemberRef.OUTSIDER);
        client.<GroupReply>toCoordinator(
                InternalTopic.OFFSETS,
                group,
                (broker, at) -> broker.groups().fetchStableOffsets(request, new CompletableFuture<>()),
                reply -> {
                    run.world().trace(() -> "the offsets of " + group + " -> " + reply);
                    answer.accept(
                            reply.filter(GroupReply.Offsets.class::isInstance).map(GroupReply.Offsets.class::cast));
                });
    }

    private void fetchOffset(Incarnation partition, Consumer<Optional<Polled>> answer) {
        int undeletionCount = run.ledger().undeletionCount(partition.id().topic());
        fetchOffsets(reply -> {
            // A deletion revokes the partition, so a member asks again after the restore.
            boolean isAssigned = cluster.has(partition)
                    && run.ledger().undeletionCount(partition.id().topic()) == undeletionCount;
            if (reply.isEmpty() || reply.get().unstable().contains(partition.id()) || !isAssigned) {
                answer.accept(Optional.empty());
                return;
            }
            CommittedOffset offset =
                    reply.get().offsets().getOrDefault(partition.id(), new CommittedOffset(0, -1, "", 0, 0, -1));
            if (cluster.number() > 1 && !reply.get().offsets().containsKey(partition.id()) && expires(partition)) {
                run.ledger().hasNoOffset(group, partition.id());
            }
            requireKept(partition, offset.offset());
            read(new Place(partition, offset.offset(), hasEpochs ? offset.leaderEpoch() : -1), answer);
        });
    }

    private boolean expires(Incarnation partition) {
        return !cluster.image()
                .topic(partition.id().topic())
                .orElseThrow()
                .configs()
                .get("retention.bytes")
                .equals("-1");
    }

    private void requireKept(Incarnation partition, long offset) {
        Place last = commits.get(partition.id());
        if (last == null && offset > 0 && cluster.number() > 1 && commitCount == 0) {
            run.tally().count(Tally.Event.GROUP_CONTINUED_AFTER_LOSS);
        }
        if (offset < run.ledger().promisedOffset(group, partition.id())) {
            run.fail(Invariant.POINT_RESTORED, group + " is back at " + offset + " of " + partition);
        }
        if (last != null && offset < last.offset()) {
            run.fail(Invariant.COMMITS_KEPT, group + " is at " + offset + " of " + partition + " after " + last);
        }
    }

    private void read(Place place, Consumer<Optional<Polled>> answer) {
        Incarnation partition = place.partition();
        places.put(partition.id(), place);
        atEnd.remove(partition);
        client.fetch(partition, place.offset(), place.lastEpoch(), reply -> {
            if (reply.isEmpty() || reply.get().refusal().isPresent()) {
                reply.flatMap(Fetched::refusal).ifPresent(refused -> refused(place, refused));
                answer.accept(Optional.empty());
                return;
            }
            requireProcessed(partition, place.offset());
            Fetched fetched = reply.get();
            if (fetched.nextOffset() == place.offset()) {
                if (place.offset() >= fetched.highWatermark()) {
                    atEnd.add(partition);
                }
                answer.accept(Optional.empty());
                return;
            }
            Place next = new Place(partition, fetched.nextOffset(), hasEpochs ? fetched.lastEpoch() : -1);
            places.put(partition.id(), next);
            answer.accept(Optional.of(new Polled(fetched.records(), new Commit(next))));
        });
    }

    private void refused(Place place, FetchDecision.Refused refused) {
        if (refused.code() == ErrorCode.OFFSET_OUT_OF_RANGE
                && place.offset() < run.ledger().start(place.partition().id())) {
            run.tally().count(Tally.Event.READER_OVERTAKEN_BY_RETENTION);
            places.put(
                    place.partition().id(),
                    new Place(
                            place.partition(),
                            run.ledger().start(place.partition().id()),
                            -1));
        } else if (refused.code() == ErrorCode.LOG_TRUNCATED || refused.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            run.fail(Invariant.NOTHING_SKIPPED, group + " has to reset " + place + ": " + refused.message());
        }
    }

    private void requireProcessed(Incarnation partition, long below) {
        Ledger ledger = run.ledger();
        Stream<Write> deletedSince = ledger.sent(partition.id()).stream()
                .filter(write -> ledger.isProtected(group, partition.id())
                        && ledger.survives(write)
                        && hasLostResult.test(write));
        Stream.concat(ledger.kept(partition.id()).stream(), deletedSince)
                .filter(write -> write.offset < below && !isProcessed.test(write))
                .findFirst()
                .ifPresent(write -> run.fail(
                        cluster.number() == 1 ? Invariant.NOTHING_SKIPPED : Invariant.NO_INPUT_SKIPPED_AFTER_RESTORE,
                        group + " continues at " + below + ", and skips " + write));
    }

    /** The commit of one offset. */
    final class Commit {
        private final Place place;

        private Commit(Place place) {
            this.place = place;
        }

        PartitionId partition() {
            return place.partition().id();
        }

        long offset() {
            return place.offset();
        }

        String group() {
            return group;
        }

        /** Sends it once, and tells whether it was stored. */
        void send(
                BiFunction<CombinedBroker, GroupRequest.CommitOffsets, CompletableFuture<GroupReply>> call,
                Consumer<Boolean> answer) {
            int number = ++commitCount;
            GroupRequest.CommitOffsets request = new GroupRequest.CommitOffsets(
                    group,
                    GroupRequest.MemberRef.OUTSIDER,
                    List.of(new GroupRequest.OffsetCommit(
                            place.partition().id(), place.offset(), place.lastEpoch(), "")),
                    GroupRequest.CommitRules.NATIVE);
            client.<GroupReply>toCoordinator(
                    InternalTopic.OFFSETS,
                    group,
                    (broker, at) -> isCurrent(number) ? call.apply(broker, request) : new CompletableFuture<>(),
                    reply -> {
                        run.world().trace(() -> group + " commits " + place + " -> " + reply);
                        answer.accept(reply.orElse(null) instanceof GroupReply.Committed committed
                                && committed.results().getFirst().code() == ErrorCode.NONE);
                    });
        }

        /** Sends it outside of a transaction. */
        void sendAlone(Consumer<Boolean> answer) {
            send((broker, request) -> broker.groups().handle(request, new CompletableFuture<>()), isStored -> {
                if (isStored) {
                    confirmed();
                }
                answer.accept(isStored);
            });
        }

        /** No coordinator could tell that a commit was overtaken. */
        private boolean isCurrent(int number) {
            return number == commitCount;
        }

        /** From now on the group must not go back. */
        void confirmed() {
            commits.put(place.partition().id(), place);
            run.ledger().committed(group, place.partition().id(), place.offset());
            run.tally()
                    .count(
                            hasEpochs
                                    ? Tally.Event.OFFSET_COMMITTED_WITH_EPOCH
                                    : Tally.Event.OFFSET_COMMITTED_WITHOUT_EPOCH);
        }
    }
}
