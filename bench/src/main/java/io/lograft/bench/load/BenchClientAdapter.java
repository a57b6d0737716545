package io.lograft.bench.load;

import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * The benchmark's common interface to a client library, connected to one cluster. All its producers are idempotent, and
 * use acks=all.
 */
public interface BenchClientAdapter extends Closeable {
    Duration POLL = Duration.ofMillis(100);

    /** How a writer makes its batches. */
    record Batching(int bytes, int lingerMs, String compression) {
        public static final Batching LARGE = new Batching(128 << 10, 5, "none");

        /** The defaults of Kafka's producer. */
        public static final Batching DEFAULT = new Batching(16 << 10, 5, "none");

        public static final Batching NO_LINGER = new Batching(16 << 10, 0, "none");

        public Batching with(String codec) {
            return new Batching(bytes, lingerMs, codec);
        }
    }

    /** A producer for one topic. Closing it abandons unacknowledged records. */
    interface Writer extends Closeable {
        /** Blocks while the buffer is full. {@code done} gets the failure, or null. */
        void send(byte[] key, byte[] value, Consumer<Throwable> done);

        default void sendAndWait(byte[] value) throws InterruptedException, ExecutionException {
            sendAndWait(null, value);
        }

        default void sendAndWait(byte[] key, byte[] value) throws InterruptedException, ExecutionException {
            CompletableFuture<Throwable> outcome = new CompletableFuture<>();
            send(key, value, outcome::complete);
            if (outcome.get() != null) {
                throw new ExecutionException(outcome.get());
            }
        }
    }

    /** A consumer. Only one thread at a time may use it. */
    interface Reader extends Closeable {
        /** Waits briefly for records, and hands over their values. */
        void poll(Consumer<byte[]> values);
    }

    Writer writer(String topic, Batching batching);

    /** Reads what is written to any partition from now on. */
    Reader tail(String topic);

    /** Reads all partitions from their beginning, and commits its offsets for the group without joining it. */
    Reader replay(String topic, String group);

    /** Joins a group, and reads from the beginning. */
    Reader member(String topic, String group);

    /** Takes records from a queue, and acknowledges them. */
    Reader worker(String topic, String queue);
}
