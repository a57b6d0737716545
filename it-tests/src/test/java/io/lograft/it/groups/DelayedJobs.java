package io.lograft.it.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.QueueConsumer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The queue "mail" on the topic "jobs", whose first job is due tomorrow. */
public final class DelayedJobs {
    private DelayedJobs() {}

    /** Writes the delayed job, and finishes one after it. */
    public static void finishOneBehindADelayedOne(String bootstrap) {
        String tomorrow = Long.toString(Instant.now().plus(Duration.ofDays(1)).toEpochMilli());
        try (Lograft cluster = Lograft.connect(bootstrap);
                Producer producer = cluster.producer()) {
            producer.send(ProducerRecord.of("jobs", "tomorrow")
                            .withHeader("lograft-deliver-at", tomorrow.getBytes(StandardCharsets.UTF_8)))
                    .join();
        }
        requireOnlyANewJobIsDelivered(bootstrap);
    }

    public static void requireOnlyANewJobIsDelivered(String bootstrap) {
        try (Lograft cluster = Lograft.connect(bootstrap);
                Producer producer = cluster.producer();
                QueueConsumer worker = cluster.queue("mail")) {
            long offset = producer.send(ProducerRecord.of("jobs", "now")).join().offset();
            List<Delivery> delivered = worker.receive(Duration.ofMinutes(1));
            assertThat(delivered).extracting(job -> job.record().offset()).containsExactly(offset);
            delivered.getFirst().ack().join();
        }
    }
}
