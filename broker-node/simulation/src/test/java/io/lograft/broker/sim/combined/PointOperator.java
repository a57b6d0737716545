package io.lograft.broker.sim.combined;

import io.lograft.broker.remote.backup.RestorePointWriter;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.image.ClusterImage;
import java.util.List;
import java.util.Optional;

/** Takes a restore point now and then, and a last one after the faults. No restore may lose what came before the call. */
final class PointOperator implements CombinedPart {
    private static final long TIMEOUT_MS = 5_000;

    private final CombinedRun run;
    private CombinedCluster cluster;
    private CombinedClient client;
    private List<Write> promised = List.of();
    private String obstacle = "";
    private boolean isDone;

    PointOperator(CombinedRun run) {
        this.run = run;
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
        client = new CombinedClient(cluster);
        for (Write write : promised) {
            if (!isKept(write) && !run.ledger().isForfeited(write.partition.id().topic())) {
                throw Invariant.POINT_RESTORED.broken(write + " is lost");
            }
            run.tally().count(Tally.Event.POINT_RESTORED);
        }
        next();
    }

    /** A deleted topic comes back as one, and has its records in the bucket. */
    private boolean isKept(Write write) {
        return !run.ledger().isLost(write)
                && write.offset
                        < cluster.image()
                                .remote()
                                .log(write.partition.id())
                                .extent()
                                .endOffset();
    }

    private void next() {
        cluster.after(run.world().between(200, cluster.isHealed() ? 500 : 8_000), this::take);
    }

    private void take() {
        boolean isLast = cluster.isHealed();
        ClusterImage image = cluster.image();
        List<Write> before = run.ledger().acknowledged().stream()
                .filter(write -> image.hostedPartition(write.partition.id()).isPresent() || isKept(write))
                .toList();
        Runnable commits = run.ledger().promiseOfCommits();
        Runnable schemas = run.schemas().promise();
        client.<RestorePointWriter.PointOutcome>operateAt(
                cluster.taskOwner(), broker -> broker.restores().points().takeNow(TIMEOUT_MS), reply -> {
                    if (reply.orElse(null) instanceof RestorePointWriter.PointOutcome.Saved) {
                        run.tally().count(Tally.Event.POINT_TAKEN);
                        promised = before;
                        commits.run();
                        schemas.run();
                        isDone = isLast;
                    } else {
                        obstacle = reply.toString();
                    }
                    if (!isDone) {
                        next();
                    }
                });
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        return isDone
                ? Optional.empty()
                : Optional.of(Invariant.NOTHING_HANGS.broken("no restore point is taken: " + obstacle));
    }
}
