import java.util.Arrays;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Writes records to another system and times them as "lograft perf produce" does. With a rate, a record's latency counts from the
 * moment when it was due, so a writer that is held up hides no delay.
 *
 * @param rate records a second; 0 for as fast as possible
 * @param size of a record, in bytes
 */
record PacedWrites(int warmUpCount, int count, int rate, int size) {
    /** A parked thread wakes up late, so the last part of a wait is busy. */
    private static final long SPIN_NS = 100_000;

    /** The client of a system. */
    interface Writer {
        /** Sends a record. Calls {@code done} with null when the record is acknowledged, or with the failure. */
        void write(int number, byte[] value, Consumer<Throwable> done) throws Exception;
    }

    /** How long the measured records took, together and each. */
    record Outcome(double seconds, long[] sortedNs) {
        double percentileMs(double share) {
            return sortedNs[(int) Math.ceil(share * sortedNs.length) - 1] / 1e6;
        }
    }

    /** Reads the four components from the arguments, beginning at {@code first}. */
    static PacedWrites parse(String[] arguments, int first) {
        int[] numbers = Arrays.stream(arguments, first, first + 4).mapToInt(Integer::parseInt).toArray();
        return new PacedWrites(numbers[0], numbers[1], numbers[2], numbers[3]);
    }

    /** Prints the records, the records a second, and p50, p99 and p99.9 in ms. Throws if a record fails. */
    void run(Writer writer, int inFlightMax) throws Exception {
        warmUp(writer, inFlightMax);
        Outcome outcome = measure(writer, inFlightMax);
        System.out.printf(Locale.ROOT, "%d %.1f %.3f %.3f %.3f%n", count, count / outcome.seconds(),
                outcome.percentileMs(0.5), outcome.percentileMs(0.99), outcome.percentileMs(0.999));
    }

    void warmUp(Writer writer, int inFlightMax) throws Exception {
        write(writer, new long[warmUpCount], inFlightMax, () -> false);
    }

    Outcome measure(Writer writer, int inFlightMax) throws Exception {
        return measureUntil(() -> false, writer, inFlightMax);
    }

    /** Ends before the last record if the condition holds. */
    Outcome measureUntil(BooleanSupplier isOver, Writer writer, int inFlightMax) throws Exception {
        long[] latenciesNs = new long[count];
        double seconds = write(writer, latenciesNs, inFlightMax, isOver) / 1e9;
        return new Outcome(seconds, Arrays.stream(latenciesNs).takeWhile(ns -> ns > 0).sorted().toArray());
    }

    /** Writes a record for each element of the array. Returns the nanoseconds until the last acknowledgement. */
    private long write(Writer writer, long[] latenciesNs, int inFlightMax, BooleanSupplier isOver) throws Exception {
        byte[] value = new byte[size];
        new Random(1).nextBytes(value);
        Semaphore window = new Semaphore(inFlightMax);
        AtomicReference<Throwable> firstFailure = new AtomicReference<>();
        long startNs = System.nanoTime();
        for (int next = 0; next < latenciesNs.length && firstFailure.get() == null && !isOver.getAsBoolean(); next++) {
            int number = next;
            long dueNs = rate == 0 ? System.nanoTime() : startNs + number * 1_000_000_000L / rate;
            waitUntil(dueNs);
            window.acquire();
            writer.write(number, value, failure -> {
                latenciesNs[number] = System.nanoTime() - dueNs;
                if (failure != null) {
                    firstFailure.compareAndSet(null, failure);
                }
                window.release();
            });
        }
        window.acquire(inFlightMax);
        if (firstFailure.get() != null) {
            throw new IllegalStateException("a record was not written", firstFailure.get());
        }
        return System.nanoTime() - startNs;
    }

    private static void waitUntil(long dueNs) {
        for (long leftNs = dueNs - System.nanoTime(); leftNs > 0; leftNs = dueNs - System.nanoTime()) {
            if (leftNs > SPIN_NS) {
                LockSupport.parkNanos(leftNs - SPIN_NS / 2);
            } else {
                Thread.onSpinWait();
            }
        }
    }
}
