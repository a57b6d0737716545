package io.lograft.broker.rest;

import io.lograft.broker.access.Caller;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MetricFamily;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the records that requests with {@code on_error=skip} have left out, by topic and error. Their senders
 * get a success, so nothing else tells of the loss. Thread-safe.
 */
public final class RestSkippedRecordCounter {
    static final int SERIES_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(RestSkippedRecordCounter.class);
    private static final long LOG_INTERVAL_MS = 10_000;

    private record Series(String topic, ErrorCode error) {}

    private record Total(long count, long loggedMs) {}

    private final LongSupplier clock;
    private final Map<Series, Total> totals = new LinkedHashMap<>();

    /** {@code clock} is monotonic, in milliseconds. */
    public RestSkippedRecordCounter(LongSupplier clock) {
        this.clock = clock;
    }

    /** Counts the refusals of one request, which has one for each skipped record. */
    void count(String topic, Caller sender, List<Failure> refusals) {
        refusals.stream()
                .collect(Collectors.groupingBy(Failure::code))
                .values()
                .forEach(alike -> count(topic, sender, alike.getFirst(), alike.size()));
    }

    private synchronized void count(String topic, Caller sender, Failure first, int count) {
        Series series = new Series(topic, first.code());
        if (!totals.containsKey(series) && totals.size() >= SERIES_MAX) {
            series = new Series(ClientUsageKey.OTHER, first.code());
        }
        long nowMs = clock.getAsLong();
        Total before = totals.getOrDefault(series, new Total(0, nowMs - LOG_INTERVAL_MS));
        boolean isLogged = nowMs - before.loggedMs >= LOG_INTERVAL_MS;
        totals.put(series, new Total(before.count + count, isLogged ? nowMs : before.loggedMs));
        if (isLogged) {
            LOG.warn(
                    "{}",
                    TerminalEscaper.escapeLine("skipped " + count + " of the records that "
                            + sender.identity().principal() + " from "
                            + sender.identity().host() + " posted to " + topic + ", and "
                            + (before.count + count) + " so far. The first: " + first));
        }
    }

    /** Returns the counts in Prometheus' text format, after dropping those of deleted topics. */
    public synchronized String metrics(Predicate<String> exists) {
        totals.keySet().removeIf(series -> !series.topic.equals(ClientUsageKey.OTHER) && !exists.test(series.topic));
        MetricFamily family = new MetricFamily(Metric.SKIPPED_RECORDS);
        totals.forEach((series, total) -> family.add(total.count, series.topic, series.error.name()));
        return family.text();
    }
}
