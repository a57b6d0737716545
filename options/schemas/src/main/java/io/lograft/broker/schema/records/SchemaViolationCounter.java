package io.lograft.broker.schema.records;

import io.lograft.broker.access.Caller;
import io.lograft.broker.metrics.MetricFamily;
import io.lograft.broker.schema.SchemaMetric;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.broker.validation.SchemaViolations;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the produced records that fail schema validation, by topic and client, for metrics. Thread-safe. */
final class SchemaViolationCounter {
    static final int SERIES_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(SchemaViolationCounter.class);

    private record Series(String topic, String user, String clientId, String outcome) {}

    private final Map<Series, Long> counts = new LinkedHashMap<>();

    /** Logs the reason once for each series, because a client that is only counted gets no error. */
    synchronized void count(
            String topic, Optional<Caller> sender, TopicSchemaValidationRules rules, SchemaViolations faults) {
        String outcome = rules.isEnforced() ? "refused" : "written";
        Series series = new Series(
                topic,
                sender.map(caller -> caller.identity().name()).orElse(""),
                ClientUsageKey.shortened(sender.map(Caller::clientId).orElse("")),
                outcome);
        if (!counts.containsKey(series) && counts.size() >= SERIES_MAX) {
            series = new Series(ClientUsageKey.OTHER, ClientUsageKey.OTHER, ClientUsageKey.OTHER, outcome);
        }
        if (!counts.containsKey(series)) {
            LOG.warn(
                    "{}",
                    TerminalEscaper.escapeLine("client '" + series.clientId + "' of user " + series.user + " at "
                            + sender.map(caller -> caller.identity().host()).orElse("this broker")
                            + " sends records to " + topic
                            + " that fail schema validation, and are " + outcome + ". The first: "
                            + faults.named().getFirst().message()));
        }
        counts.merge(series, (long) faults.count(), Long::sum);
    }

    /** Returns the counts in Prometheus' text format, after dropping those of deleted topics. */
    synchronized String metrics(Predicate<String> exists) {
        counts.keySet().removeIf(series -> !series.topic.equals(ClientUsageKey.OTHER) && !exists.test(series.topic));
        MetricFamily family = new MetricFamily(SchemaMetric.INVALID_RECORDS);
        counts.forEach(
                (series, count) -> family.add(count, series.topic, series.user, series.clientId, series.outcome));
        return family.text();
    }
}
