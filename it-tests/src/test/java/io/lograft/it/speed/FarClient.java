package io.lograft.it.speed;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Writes to a topic with the SDK's defaults, reads it back, and prints both rates. Arguments: ADDRESS TOPIC. */
final class FarClient {
    static final byte[] VALUE = new byte[16_000];
    private static final int WARM_UP_RECORDS = 8_000;
    private static final int RECORDS = 16_000;

    /** Moves so many records, and returns how many it has moved. */
    interface Transfer {
        int move(int count) throws Exception;
    }

    private FarClient() {}

    public static void main(String[] arguments) throws Exception {
        String topic = arguments[1];
        try (Lograft cluster = Lograft.connect(arguments[0]);
                Producer producer = cluster.producer();
                Consumer consumer = cluster.consumer(ConsumerOptions.builder()
                        .offsetReset(OffsetReset.EARLIEST)
                        .build())) {
            measure("the SDK writes", writing(() -> producer.send(ProducerRecord.of(topic, VALUE))));
            consumer.assign(consumer.partitionsOf(topic));
            AtomicInteger unread = new AtomicInteger(WARM_UP_RECORDS + RECORDS);
            measure("the SDK reads", count -> {
                int read = 0;
                while (read < Math.min(count, unread.get())) {
                    read += consumer.poll(Duration.ofSeconds(1)).size();
                }
                unread.addAndGet(-read);
                return read;
            });
        }
    }

    static Transfer writing(Supplier<Future<?>> send) {
        return count -> {
            for (Future<?> sent : Stream.generate(send).limit(count).toList()) {
                sent.get();
            }
            return count;
        };
    }

    static void measure(String title, Transfer transfer) throws Exception {
        transfer.move(WARM_UP_RECORDS);
        long startNs = System.nanoTime();
        double bytes = (double) transfer.move(RECORDS) * VALUE.length;
        System.out.printf(Locale.ROOT, "%s: %.1f MB/s%n", title, bytes * 1e3 / (System.nanoTime() - startNs));
    }
}
