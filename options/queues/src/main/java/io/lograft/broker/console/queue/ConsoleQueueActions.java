package io.lograft.broker.console.queue;

import io.lograft.broker.console.ConsoleQueryParameters;
import io.lograft.broker.console.ConsoleRequest;
import io.lograft.broker.report.PartitionOffsetsTextCodec;
import io.lograft.broker.report.queue.QueueTextFormatter;
import io.lograft.client.group.OffsetTarget;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueKeys;
import io.lograft.client.queue.Queues;
import io.lograft.model.TopicPartition;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Handles the web console's requests that create, configure, retry, redrive, reset or delete a queue. */
record ConsoleQueueActions(Queues queues, String queue, ConsoleQueryParameters query) {

    record Retried(long retried) {}

    record Redriven(String outcome) {}

    /** The planned offsets, and the argument with which {@link #reset} goes to exactly those. */
    record QueueResetPlan(List<PlannedStart> moves, String offsets) {}

    record PlannedStart(String partition, long after) {}

    ConsoleQueueActions(ConsoleRequest request) {
        this(request.cluster().queues(), request.query().required("queue"), request.query());
    }

    void create() {
        NewQueue wanted =
                NewQueue.of(queue, List.of(query.required("topics").strip().split("[,\\s]+", 0)));
        if (!query.text("order").isEmpty()) {
            wanted = wanted.withSetting(QueueKeys.ORDER, query.text("order"));
        }
        if (!query.text("attempts").isEmpty()) {
            wanted = wanted.withAttempts(query.count("attempts", 0));
        }
        for (Map.Entry<String, String> setting : query.pairs("settings")) {
            wanted = wanted.withSetting(setting.getKey(), setting.getValue().strip());
        }
        if (!queues.create(wanted)) {
            throw new IllegalArgumentException("queue '" + queue + "' exists already");
        }
    }

    void configure() {
        queues.alter(queue, Map.of(query.required("setting"), query.text("to").strip()), List.of());
    }

    /** Ends the retry backoff of the records with the given Base64 key, or of all records if there is no key. */
    Retried retry() {
        return new Retried(
                query.values().containsKey("key")
                        ? queues.retry(queue, Base64.getDecoder().decode(query.text("key")))
                        : queues.retry(queue));
    }

    Redriven redrive() {
        return new Redriven(QueueTextFormatter.redriven(queues.redrive(queue)));
    }

    /**
     * Redrives the selected dead letters. It checks their topic, because the offset of a copy in another topic would
     * name a different dead letter.
     */
    Redriven redriveChosen() {
        Set<Queues.LetterId> letters = Stream.of(query.required("letters").split(",", -1))
                .map(QueueTextFormatter::parseDeadLetterId)
                .collect(Collectors.toSet());
        String topic = query.required("topic");
        if (!QueueTextFormatter.deadLetterTopic(queues.describe(queue)).equals(Optional.of(topic))) {
            throw new IllegalArgumentException("'" + topic + "' is not the dead-letter topic of queue '" + queue + "'");
        }
        return new Redriven(QueueTextFormatter.redriven(queues.redrive(queue, letters), letters.size()));
    }

    QueueResetPlan resetPlan() {
        OffsetTarget target = switch (query.text("to")) {
            case "earliest" -> OffsetTarget.earliest();
            case "latest" -> OffsetTarget.latest();
            case "time" -> OffsetTarget.timestamp(Instant.ofEpochMilli(query.number("time")));
            default -> throw new IllegalArgumentException("to must be one of earliest, latest, time");
        };
        Map<TopicPartition, Long> plan = new TreeMap<>(queues.planReset(queue, target, List.of()));
        return new QueueResetPlan(
                plan.entrySet().stream()
                        .map(move -> new PlannedStart(move.getKey().toString(), move.getValue()))
                        .toList(),
                PartitionOffsetsTextCodec.write(plan));
    }

    void reset() {
        queues.reset(queue, PartitionOffsetsTextCodec.parse(query.required("offsets")));
    }

    void delete() {
        queues.delete(queue);
    }
}
