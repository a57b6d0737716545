package io.lograft.cli.reassign;

import io.lograft.broker.report.Move;
import io.lograft.cli.Patience;
import io.lograft.cli.Progress;
import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Polls partition reassignments, and shows their progress through a {@link Progress}. Not thread-safe. */
final class MoveProgress implements AutoCloseable {
    private static final long LINE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long PAUSE_MS_MIN = 100;
    private static final long PAUSE_MS_MAX = 1_000;

    private final String task;
    private final PrintStream err;
    private Progress progress;
    private final Patience patience = Patience.unlimited();
    private long pauseMs = PAUSE_MS_MIN;
    private int partitions;
    private long bytes;
    private String shown = "";
    private long shownNs;

    MoveProgress(String task, PrintStream err) {
        this.task = task;
        this.err = err;
    }

    /** Shows these moves until all have ended. */
    void await(Admin admin, List<Move> begun, Predicate<TopicPartition> isAsked) throws InterruptedException {
        List<Move> moves = begun;
        while (!moves.isEmpty()) {
            show(moves, moves.size(), Patience.throughOutage(admin::describeCluster));
            moves = Patience.throughOutage(() -> Moves.underWay(admin, isAsked));
        }
    }

    /**
     * Shows the remaining moves, and then sleeps until the next poll, for a growing interval.
     *
     * @param leftCount the remaining partitions, including those whose moves have not begun
     */
    void show(List<Move> left, int leftCount, ClusterDescription cluster) throws InterruptedException {
        long bytesLeft = left.stream().mapToLong(Move::bytesLeft).sum();
        partitions = Math.max(partitions, leftCount);
        bytes = Math.max(bytes, bytesLeft);
        if (partitions > 0) {
            show(
                    partitions - leftCount + " of " + Amount.of(partitions, "partition"),
                    bytesLeft,
                    obstacle(left, cluster));
        }
        patience.pause(pauseMs);
        pauseMs = Math.min(PAUSE_MS_MAX, pauseMs + pauseMs / 4);
    }

    private void show(String counts, long bytesLeft, String obstacle) {
        if (progress == null) {
            progress = Progress.ofBytes(task, bytes, err);
        }
        String line = String.format(
                Locale.ROOT, "%s: %s moved, %,d of %,d bytes are left%s", task, counts, bytesLeft, bytes, obstacle);
        long nowNs = System.nanoTime();
        boolean isDue = !line.equals(shown) && (shown.isEmpty() || nowNs - shownNs >= LINE_NS);
        if (isDue) {
            shown = line;
            shownNs = nowNs;
        }
        progress.show(bytes - bytesLeft, bytes, counts + obstacle, isDue ? line : null);
    }

    private static String obstacle(List<Move> left, ClusterDescription cluster) {
        return left.stream()
                .flatMap(move -> move.obstacle(cluster).stream().map(why -> "; " + move.partition() + ": " + why))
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
