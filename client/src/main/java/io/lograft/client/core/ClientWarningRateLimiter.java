package io.lograft.client.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Rate-limits the SDK's warnings. A problem is reported once it has lasted five seconds, and then every five minutes.
 * Not thread-safe.
 */
public final class ClientWarningRateLimiter {
    /** A problem that ends sooner is not worth a warning. */
    static final long LASTING_MS = 5_000;

    static final long REPEAT_INTERVAL_MS = 300_000;

    /** When the next warning is due, by subject. */
    private final Map<String, Long> dueMs = new HashMap<>();

    /** Takes the texts of all current problems by subject, and returns those that are due. */
    public List<String> dueWarnings(Map<String, String> problems, long nowMs) {
        dueMs.keySet().retainAll(problems.keySet());
        List<String> due = new ArrayList<>();
        problems.forEach((subject, message) -> {
            if (nowMs >= dueMs.computeIfAbsent(subject, s -> nowMs + LASTING_MS)) {
                dueMs.put(subject, nowMs + REPEAT_INTERVAL_MS);
                due.add(message);
            }
        });
        return due;
    }
}
