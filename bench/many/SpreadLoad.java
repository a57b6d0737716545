import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The load of "spread", the same for both systems: records of 200 bytes to the partitions in turn. */
final class SpreadLoad {
    private static final int WINDOW = 20_000;

    /** A system's producer. */
    interface Sender {
        /** Tells {@code done} the failure, or null. */
        void send(int partition, byte[] value, Consumer<Throwable> done);
    }

    private SpreadLoad() {}

    /** At a rate of 0 flat out with {@value #WINDOW} records under way. */
    static String run(Sender sender, int partitions, int records, int rate) throws InterruptedException {
        double[] latencies = new double[records];
        AtomicInteger failed = new AtomicInteger();
        Semaphore window = new Semaphore(WINDOW);
        byte[] value = new byte[200];
        long start = System.nanoTime();
        for (int i = 0; i < records; i++) {
            long due = rate == 0 ? System.nanoTime() : start + (long) (i * 1e9 / rate);
            for (long now = System.nanoTime(); now < due; now = System.nanoTime()) {
                LockSupport.parkNanos(due - now);
            }
            window.acquire();
            int index = i;
            long from = due;
            sender.send(i % partitions, value, failure -> {
                latencies[index] = (System.nanoTime() - from) / 1e6;
                if (failure != null) {
                    failed.incrementAndGet();
                }
                window.release();
            });
        }
        window.acquire(WINDOW);
        double seconds = (System.nanoTime() - start) / 1e9;
        Arrays.sort(latencies);
        return String.format(
                Locale.ROOT,
                "records_s %.0f p50_ms %.1f p99_ms %.1f failed %d",
                records / seconds,
                latencies[records / 2],
                latencies[(int) (records * 0.99)],
                failed.get());
    }
}
