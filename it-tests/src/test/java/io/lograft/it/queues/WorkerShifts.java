package io.lograft.it.queues;

import io.lograft.client.Lograft;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The three ways to work at a queue. Each method is one shift: it joins, works while the shift lasts, and leaves. Those
 * that poll leave with records in their hands.
 */
record WorkerShifts(Lograft cluster, Map<String, Object> kafkaSettings, String topic, JobBoard board) {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration CONFIRMATION_MAX = Duration.ofSeconds(10);
    private static final Duration JOINING_MAX = Duration.ofMinutes(5);
    private static final int HANDLERS = 4;

    void process(String worker, BooleanSupplier lasts) {
        try (QueueConsumer consumer = subscribe()) {
            Thread.ofVirtual().start(() -> {
                while (lasts.getAsBoolean()) {
                    LockSupport.parkNanos(POLL.toNanos());
                }
                consumer.close(CONFIRMATION_MAX);
            });
            consumer.process(HANDLERS, delivery -> settle(worker, delivery));
        }
    }

    void receive(String worker, BooleanSupplier lasts) {
        try (QueueConsumer consumer = subscribe()) {
            for (List<Delivery> got = consumer.receive(POLL); lasts.getAsBoolean(); got = consumer.receive(POLL)) {
                got.forEach(delivery -> settle(worker, delivery));
            }
        }
    }

    /** A shift may begin while the cluster is down. */
    private QueueConsumer subscribe() {
        QueueConsumer[] joined = new QueueConsumer[1];
        Eventually.holds(JOINING_MAX, "a worker of the SDK joins", () -> {
            joined[0] = cluster.queue(WorkerLoad.QUEUE).subscribe(topic);
            return true;
        });
        return joined[0];
    }

    /** A verdict whose future fails stays unconfirmed in the history. */
    private void settle(String worker, Delivery delivery) {
        JobBoard.Done done = board.work(
                JobBoard.jobOf(delivery.record().keyText(), delivery.record().valueText()), worker, delivery.attempt());
        CompletableFuture<Void> stored = switch (done.verdict()) {
            case ACCEPT -> delivery.ack();
            case REJECT -> delivery.reject("the job is invalid");
            case RETRY -> delivery.retry();
            case POSTPONE -> delivery.retryAfter(Duration.ofDays(1));
        };
        stored.thenRun(done.confirm());
    }

    void pollWithKafka(String worker, BooleanSupplier lasts) {
        Map<String, Object> settings = new HashMap<>(kafkaSettings);
        settings.put("group.id", WorkerLoad.QUEUE);
        settings.put("client.id", worker);
        settings.put("share.acknowledgement.mode", "explicit");
        try (KafkaShareConsumer<String, String> consumer =
                new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            for (var got = consumer.poll(POLL); lasts.getAsBoolean(); got = consumer.poll(POLL)) {
                Map<Integer, List<Runnable>> confirms = new HashMap<>();
                for (ConsumerRecord<String, String> record : got) {
                    confirms.computeIfAbsent(record.partition(), first -> new ArrayList<>())
                            .add(acknowledge(worker, consumer, record));
                }
                confirmedPartitions(consumer)
                        .forEach(partition ->
                                confirms.getOrDefault(partition, List.of()).forEach(Runnable::run));
            }
        }
    }

    /** Verdicts that a fault holds up for longer stay unconfirmed in the history. */
    private static List<Integer> confirmedPartitions(KafkaShareConsumer<String, String> consumer) {
        try {
            return consumer.commitSync(CONFIRMATION_MAX).entrySet().stream()
                    .filter(outcome -> outcome.getValue().isEmpty())
                    .map(outcome -> outcome.getKey().partition())
                    .toList();
        } catch (TimeoutException unanswered) {
            return List.of();
        }
    }

    private Runnable acknowledge(
            String worker, KafkaShareConsumer<String, String> consumer, ConsumerRecord<String, String> record) {
        JobBoard.Done done = board.work(
                JobBoard.jobOf(record.key(), record.value()),
                worker,
                record.deliveryCount().orElseThrow());
        consumer.acknowledge(
                record,
                switch (done.verdict()) {
                    case ACCEPT -> AcknowledgeType.ACCEPT;
                    case REJECT -> AcknowledgeType.REJECT;
                    case RETRY, POSTPONE -> AcknowledgeType.RELEASE;
                });
        return done.confirm();
    }
}
