package io.lograft.broker.sim.combined;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A consumer with {@code auto.offset.reset=latest} whose offsets a restore or a failover has not brought along. It starts
 * when all other parts are at rest. It would skip all records unless its coordinator names the first one.
 */
final class LatestReader implements CombinedPart {
    private static final String GROUP = "latest";

    private final CombinedRun run;
    private final Set<PartitionId> started = new HashSet<>();
    private final Set<PartitionId> waiting = new HashSet<>();
    private CombinedCluster cluster;

    LatestReader(CombinedRun run) {
        this.run = run;
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        cluster.image().mirrors().linksOf(Mirroring.MIRROR).stream()
                .filter(link -> link.state() == TopicLink.State.FAILED_OVER)
                .flatMap(link -> cluster.image().topic(link.topic()).stream())
                .flatMap(topic -> CombinedTopics.partitions(topic).stream())
                .forEach(partition -> start(partition, List.of(), Invariant.NO_INPUT_SKIPPED_AFTER_FAILOVER));
        if (cluster.number() > 1) {
            for (Incarnation orders : cluster.partitions(CombinedTopics.ORDERS)) {
                start(orders.id(), run.ledger().kept(orders.id()), Invariant.NO_INPUT_SKIPPED_AFTER_RESTORE);
            }
        }
        return waiting.isEmpty()
                ? Optional.empty()
                : Optional.of(Invariant.NOTHING_HANGS.broken(GROUP + " does not learn where to start"));
    }

    /** Asks where to start, unless that is known. {@code needed} are the records that the ledger knows. */
    private void start(PartitionId partition, List<Write> needed, Invariant promise) {
        if (started.contains(partition)) {
            return;
        }
        waiting.add(partition);
        GroupRequest.FetchStableOffsets request =
                new GroupRequest.FetchStableOffsets(GROUP, Set.of(), GroupRequest.MemberRef.OUTSIDER);
        new CombinedClient(cluster)
                .<GroupReply>toCoordinator(
                        InternalTopic.OFFSETS,
                        GROUP,
                        (broker, at) -> broker.groups()
                                .fetchStableOffsets(request, new CompletableFuture<>())
                                .thenCompose(fetched -> broker.groups().withFirstRecords(fetched, Set.of(partition))),
                        reply -> {
                            if (reply.orElse(null) instanceof GroupReply.Offsets offsets && waiting.remove(partition)) {
                                started.add(partition);
                                requireNothingSkipped(offsets, partition, needed, promise);
                            }
                        });
    }

    private void requireNothingSkipped(
            GroupReply.Offsets offsets, PartitionId partition, List<Write> needed, Invariant promise) {
        Long first = offsets.firstRecords().get(partition);
        String name = cluster.image().nameOf(partition);
        if (first == null) {
            run.fail(promise, GROUP + " gets no offset, and so starts at the end of " + name);
        } else if (needed.stream()
                .anyMatch(write ->
                        write.offset < first && write.offset >= run.ledger().start(partition))) {
            run.fail(promise, GROUP + " starts at " + first + ", after the first record of " + name);
        }
    }
}
