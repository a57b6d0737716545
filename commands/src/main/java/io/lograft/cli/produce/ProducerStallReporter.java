package io.lograft.cli.produce;

import io.lograft.client.LograftException;
import io.lograft.client.Producer;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Prints why the producer of {@code produce} is stalled once nothing has been acknowledged for a while, so that retries
 * are not silent. It prints a reason only when it changes. Runs on its own thread.
 */
final class ProducerStallReporter implements AutoCloseable {
    /** Long enough that a change of leader passes without a notice. */
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final int STALLED_CHECKS_MIN = 3;

    private final Producer producer;
    private final PrintStream notes;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread created = new Thread(task, "hold-up notes");
        created.setDaemon(true);
        return created;
    });
    private long acknowledged = -1;
    private int stalledChecks;
    private String printed = "";

    ProducerStallReporter(Producer producer, PrintStream notes) {
        this.producer = producer;
        this.notes = notes;
    }

    /** Starts checking the producer at this interval. */
    void checkEvery(Duration period) {
        thread.scheduleWithFixedDelay(this::check, period.toMillis(), period.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void check() {
        Producer.Stats stats = producer.stats();
        boolean isQuiet = stats.waiting() > 0 && stats.acknowledged() == acknowledged;
        acknowledged = stats.acknowledged();
        stalledChecks = isQuiet ? stalledChecks + 1 : 0;
        if (stalledChecks < STALLED_CHECKS_MIN) {
            return;
        }
        Map<TopicPartition, LograftException> reasons = producer.holdUps();
        if (reasons.isEmpty() && !printed.isEmpty()) {
            return; // The records are on their way again.
        }
        String text = text(reasons);
        if (!text.equals(printed)) {
            printed = text;
            notes.println(text);
        }
    }

    private static String text(Map<TopicPartition, LograftException> reasons) {
        if (reasons.isEmpty()) {
            return "waiting: no broker answers";
        }
        Map<String, String> sorted = new TreeMap<>();
        reasons.forEach((partition, why) -> sorted.put(partition.toString(), why.getMessage()));
        Map.Entry<String, String> first = sorted.entrySet().iterator().next();
        String more = sorted.size() == 1 ? "" : " (and " + Amount.of(sorted.size() - 1L, "partition") + " more)";
        return "waiting: " + first.getKey() + ": " + first.getValue() + more;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
