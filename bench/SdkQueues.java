import io.lograft.client.Lograft;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Times workers of the SDK on the topics that {@code kafka/KafkaQueues.java} has filled. A record counts when its
 * acknowledgement is confirmed. Prints a line for each case: the case, a tab and the records per second. Arguments: a
 * broker's address, the records in the three partitions, the workers on the single partition, and the milliseconds that
 * a case takes at most.
 */
public final class SdkQueues {
    private static final int PARTITIONS = 3;
    private static final long PATIENCE_S = 60;

    private record Case(String text, String topic, long records, int workers, boolean isOrdered) {}

    private final AtomicLong confirmed = new AtomicLong();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch emptied = new CountDownLatch(1);

    public static void main(String[] arguments) throws Exception {
        long records = Long.parseLong(arguments[1]);
        int workers = Integer.parseInt(arguments[2]);
        long caseMs = Long.parseLong(arguments[3]);
        String many = workers + " workers on 1 partition, SDK, ";
        List<Case> cases = List.of(
                new Case("3 workers on 3 partitions, SDK", "jobs", records, PARTITIONS, false),
                new Case(many + "no order", "single", records / PARTITIONS, workers, false),
                new Case(many + "key order", "single", records / PARTITIONS, workers, true));
        try (Lograft cluster = Lograft.connect(arguments[0])) {
            for (Case one : cases) {
                new SdkQueues().measure(cluster, "warm-up-" + cases.indexOf(one), one, caseMs);
                long rate = new SdkQueues().measure(cluster, "measured-" + cases.indexOf(one), one, caseMs);
                System.out.println(one.text() + "\t" + rate);
            }
        }
    }

    private long measure(Lograft cluster, String name, Case one, long caseMs) throws Exception {
        NewQueue queue = NewQueue.of(name, one.topic());
        cluster.queues().create(one.isOrdered() ? queue.withKeyOrder() : queue);
        List<QueueConsumer> consumers = new ArrayList<>();
        while (consumers.size() < one.workers()) {
            consumers.add(cluster.queue(name).subscribe(one.topic()));
        }
        List<CompletableFuture<Void>> workers = consumers.stream()
                .map(consumer -> CompletableFuture.runAsync(
                        () -> consumer.process(1, delivery -> delivery.settled().thenRun(() -> count(one))),
                        task -> Thread.ofPlatform().daemon().start(task)))
                .toList();
        if (!begun.await(PATIENCE_S, TimeUnit.SECONDS)) {
            throw new IllegalStateException("no record was confirmed within " + PATIENCE_S + " s: " + workers);
        }
        long begunNs = System.nanoTime();
        long before = confirmed.get();
        emptied.await(caseMs, TimeUnit.MILLISECONDS);
        long rate = Math.round((confirmed.get() - before) * 1e9 / (System.nanoTime() - begunNs));
        consumers.forEach(QueueConsumer::close);
        workers.forEach(CompletableFuture::join);
        return rate;
    }

    private void count(Case one) {
        begun.countDown();
        if (confirmed.incrementAndGet() == one.records()) {
            emptied.countDown();
        }
    }
}
