package io.lograft.broker.budget;

import io.lograft.model.Failure;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts rejections by the resource limit that caused them, and logs a few of them. Thread-safe. */
public final class LimitRejectionCounter {
    private static final Logger LOG = LoggerFactory.getLogger(LimitRejectionCounter.class);

    private final Map<OverloadLimitName, Long> counts = new ConcurrentHashMap<>();

    /** Counts a refusal, and returns its failure. Logs the 1st, 2nd, 4th and so on, so a flood cannot fill the log. */
    public Failure refuse(OverloadLimitName limit, String why) {
        Failure failure = limit.failure(why);
        long count = counts.merge(limit, 1L, Long::sum);
        if (Long.bitCount(count) == 1) {
            LOG.warn("{}; refusals by this limit so far: {}", failure.message(), count);
        }
        return failure;
    }

    public long of(OverloadLimitName limit) {
        return counts.getOrDefault(limit, 0L);
    }
}
