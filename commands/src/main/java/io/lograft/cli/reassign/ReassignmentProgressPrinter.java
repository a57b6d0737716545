package io.lograft.cli.reassign;

import io.lograft.broker.report.PartitionMoveProgress;
import io.lograft.cli.Deadline;
import io.lograft.cli.ProgressPrinter;
import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Polls partition reassignments, and shows their progress through a {@link ProgressPrinter}. Not thread-safe. */
final class ReassignmentProgressPrinter implements AutoCloseable {
    private static final long LINE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long PAUSE_MS_MIN = 100;
    private static final long PAUSE_MS_MAX = 1_000;

    private final String task;
    private final PrintStream err;
    private ProgressPrinter progress;
    private final Deadline deadline = Deadline.unlimited();
    private long pauseMs = PAUSE_MS_MIN;
    private int partitions;
    private long bytes;
    private String shown = "";
    private long shownNs;

    ReassignmentProgressPrinter(String task, PrintStream err) {
        this.task = task;
        this.err = err;
    }

    /** Shows these moves until all have ended. */
    void await(Admin admin, List<PartitionMoveProgress> begun, Predicate<TopicPartition> isSelected)
            throws InterruptedException {
        List<PartitionMoveProgress> moves = begun;
        while (!moves.isEmpty()) {
            show(moves, moves.size(), Deadline.retryThroughOutage(admin::describeCluster));
            moves = Deadline.retryThroughOutage(() -> ReassignmentLister.inProgress(admin, isSelected));
        }
    }

    /**
     * Shows the remaining moves, and then sleeps until the next poll, for a growing interval.
     *
     * @param leftCount the remaining partitions, including those whose moves have not begun
     */
    void show(List<PartitionMoveProgress> left, int leftCount, ClusterDescription cluster) throws InterruptedException {
        long bytesLeft =
                left.stream().mapToLong(PartitionMoveProgress::bytesLeft).sum();
        partitions = Math.max(partitions, leftCount);
        bytes = Math.max(bytes, bytesLeft);
        if (partitions > 0) {
            show(
                    partitions - leftCount + " of " + Amount.of(partitions, "partition"),
                    bytesLeft,
                    blockedReason(left, cluster));
        }
        deadline.sleep(pauseMs);
        pauseMs = Math.min(PAUSE_MS_MAX, pauseMs + pauseMs / 4);
    }

    private void show(String counts, long bytesLeft, String blockedReason) {
        if (progress == null) {
            progress = ProgressPrinter.ofBytes(task, bytes, err);
        }
        String line = String.format(
                Locale.ROOT,
                "%s: %s moved, %,d of %,d bytes are left%s",
                task,
                counts,
                bytesLeft,
                bytes,
                blockedReason);
        long nowNs = System.nanoTime();
        boolean isDue = !line.equals(shown) && (shown.isEmpty() || nowNs - shownNs >= LINE_NS);
        if (isDue) {
            shown = line;
            shownNs = nowNs;
        }
        progress.show(bytes - bytesLeft, bytes, counts + blockedReason, isDue ? line : null);
    }

    private static String blockedReason(List<PartitionMoveProgress> left, ClusterDescription cluster) {
        return left.stream()
                .flatMap(move -> move.blockedReason(cluster).stream().map(why -> "; " + move.partition() + ": " + why))
                .findFirst()
                .orElse("");
    }

    @Override
    public void close() {
        if (progress != null) {
            progress.close();
        }
    }
}
