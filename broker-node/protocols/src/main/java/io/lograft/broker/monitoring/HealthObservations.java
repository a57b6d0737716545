package io.lograft.broker.monitoring;

import io.lograft.broker.usage.UnservedRequestTracker.Unserved;
import io.lograft.model.BrokerId;
import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.HealthObservation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Collects what the parts of one broker observe in one pass of its {@link BrokerHealthObserver}. Not thread-safe. */
public final class HealthObservations {
    static final int OF_KIND_MAX = 100;

    /** A task whose work is due for less than this is not worth a report. */
    private static final long DELAY_MS_MIN = 60_000;

    private static final int CAUSE_LENGTH_MAX = 400;

    private record Condition(Problem kind, Optional<TopicPartition> partition, String subject) {}

    private final BrokerId self;
    private final long nowMs;
    private final Map<Condition, Long> earlierSinceMs;
    private final Map<Condition, Long> sinceMs = new HashMap<>();
    private final Map<Problem, List<HealthObservation>> byKind = new EnumMap<>(Problem.class);

    /** Creates the first pass. */
    HealthObservations(BrokerId self, long nowMs) {
        this(self, nowMs, Map.of());
    }

    private HealthObservations(BrokerId self, long nowMs, Map<Condition, Long> earlierSinceMs) {
        this.self = self;
        this.nowMs = nowMs;
        this.earlierSinceMs = earlierSinceMs;
    }

    /** Returns an empty pass that knows since when this one's conditions hold. */
    HealthObservations next(long laterMs) {
        return new HealthObservations(self, laterMs, sinceMs);
    }

    /** Adds a condition that holds now. It has lasted for as long as each pass has had it. */
    public void addCondition(Problem kind, Optional<TopicPartition> partition, String subject, String cause) {
        Condition condition = new Condition(kind, partition, subject);
        long firstMs = earlierSinceMs.getOrDefault(condition, nowMs);
        sinceMs.put(condition, firstMs);
        add(kind, partition, subject, nowMs - firstMs, cause);
    }

    /** Adds a background task whose work has been due for so long, unless that is short. */
    public void addDelay(Problem kind, Optional<TopicPartition> partition, String subject, long delayMs, String cause) {
        if (delayMs >= DELAY_MS_MIN) {
            add(kind, partition, subject, delayMs, cause);
        }
    }

    /** Adds requests that fail or wait. */
    public void addRequests(Optional<TopicPartition> partition, Unserved requests) {
        add(requests.flow().kind(), partition, requests.flow().toString(), requests.durationMs(), requests.cause());
    }

    private void add(Problem kind, Optional<TopicPartition> partition, String subject, long durationMs, String cause) {
        HealthObservation.Builder observation = HealthObservation.newBuilder()
                .setKind(kind.name())
                .setBrokerId(self.value())
                .setSubject(subject)
                .setDurationMs(durationMs)
                .setCause(
                        cause.length() <= CAUSE_LENGTH_MAX || kind == Problem.SECURITY
                                ? cause
                                : cause.substring(0, CAUSE_LENGTH_MAX) + "...");
        partition.ifPresent(name -> observation.setTopic(name.topic()).setPartition(name.partition()));
        byKind.computeIfAbsent(kind, first -> new ArrayList<>()).add(observation.build());
    }

    /** Returns those of each kind that have lasted longest. */
    List<HealthObservation> longest() {
        return byKind.values().stream()
                .flatMap(ofKind -> ofKind.stream()
                        .sorted(Comparator.comparingLong(HealthObservation::getDurationMs)
                                .reversed()
                                .thenComparing(HealthObservation::getTopic)
                                .thenComparingInt(HealthObservation::getPartition))
                        .limit(OF_KIND_MAX))
                .toList();
    }
}
