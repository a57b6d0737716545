package io.lograft.broker.usage;

import io.lograft.model.Failure;
import io.lograft.model.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Measures for how long requests have been failing or waiting through the cluster's fault, at one replica or at one broker.
 *
 * <p>Requests are grouped into {@link Flow}s. A success ends the failures of its own flow only, so readers at the end of
 * a log do not hide one that fails at an old offset. Failures that are not repeated are soon forgotten. A client's own
 * mistake neither counts as a failure nor ends one. Thread-safe.
 *
 * <p>Error rates at the fronts would not do. They cannot name a partition, and they miss requests that wait.
 */
public final class UnservedRequestTracker {
    /** Clients retry much sooner. */
    static final long FORGET_MS = 10_000;

    /** A lost object does not come back by itself, and an operator looks at the cluster after the reader has given up. */
    static final long FORGET_LOSS_MS = 60_000;

    /** No client waits this long for one request. */
    static final long WAIT_MS_MAX = 600_000;

    static final int FAILING_FLOWS_OF_KIND_MAX = 16;

    /** Ordinary requests are in flight for less than this, and are not worth a report. */
    private static final long REPORTED_WAIT_MS_MIN = 1_000;

    /**
     * Requests of which one success shows that all can succeed.
     *
     * @param name for people, such as "writes with acks=all"
     * @param offset where the requests read, or -1
     */
    public record Flow(Problem kind, String name, long offset) {
        /** Creates a flow whose requests read at no particular offset. */
        public static Flow withoutOffset(Problem kind, String name) {
            return new Flow(kind, name, -1);
        }

        @Override
        public String toString() {
            return offset < 0 ? name : name + " at offset " + offset;
        }
    }

    /** A flow that has not been served for so long. The cause is its last error, and empty if it has only waited. */
    public record Unserved(Flow flow, long durationMs, String cause) {}

    /** The failures of a flow since its last success. {@code sinceMs} is when the first of those requests began. */
    private record Failures(long sinceMs, long lastMs, String cause) {}

    private final LongSupplier clock;

    // Guarded by this object's monitor.
    /** The head of a ring of the waiting requests, the oldest first. Each written batch is one, so they link themselves. */
    private final Request waiting = new Request(null, 0);

    private final Map<Flow, Failures> failing = new LinkedHashMap<>();

    /** Lets a success skip the monitor while nothing fails. */
    private volatile boolean hasFailures;

    /** {@code clock} is monotonic, in milliseconds. */
    public UnservedRequestTracker(LongSupplier clock) {
        this.clock = clock;
        waiting.previous = waiting;
        waiting.next = waiting;
    }

    /**
     * Returns true if a well-behaved client can get this error from the right broker. A refusal by a limit is not among
     * them, because most limits are a client's own share.
     */
    public static boolean isClusterFault(Failure failure) {
        return switch (failure.code()) {
            case BUSY -> failure.limit().isEmpty();
            case INTERNAL,
                    REQUEST_TIMED_OUT,
                    UNAVAILABLE,
                    NOT_ENOUGH_REPLICAS,
                    NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    OUTCOME_UNKNOWN,
                    DISK_FULL,
                    STORAGE_ERROR,
                    OFFSET_NOT_AVAILABLE,
                    LEADER_NOT_AVAILABLE,
                    RECORDS_DAMAGED,
                    CONTROLLER_UNAVAILABLE,
                    COORDINATOR_NOT_AVAILABLE,
                    REMOTE_STORAGE_UNAVAILABLE -> true;
            default -> false;
        };
    }

    /** Begins a request that waits for the cluster alone. The caller must end it. */
    public Request begin(Flow flow) {
        Request request = new Request(flow, clock.getAsLong());
        synchronized (this) {
            request.previous = waiting.previous;
            request.next = waiting;
            waiting.previous.next = request;
            waiting.previous = request;
        }
        return request;
    }

    /** Returns false while no flow fails, so that a frequent success need not build its flow for {@link #served}. */
    public boolean hasFailures() {
        return hasFailures;
    }

    /** Records a success of a request whose wait was not measured. */
    public void served(Flow flow) {
        if (hasFailures) {
            synchronized (this) {
                failing.remove(flow);
                hasFailures = !failing.isEmpty();
            }
        }
    }

    /** Records a failure of a request whose wait was not measured, if it is the cluster's fault. */
    public void refused(Flow flow, Failure failure) {
        if (isClusterFault(failure)) {
            failed(flow, failure.toString());
        }
    }

    /** Records a failure through the cluster's fault, of a request whose wait was not measured. */
    public void failed(Flow flow, String cause) {
        addFailure(flow, clock.getAsLong(), cause);
    }

    private synchronized void addFailure(Flow flow, long beganMs, String cause) {
        long nowMs = clock.getAsLong();
        Failures earlier = failing.get(flow);
        if (earlier != null && isRecent(flow, earlier, beganMs)) {
            failing.put(
                    flow,
                    new Failures(
                            Math.min(earlier.sinceMs(), beganMs), nowMs, cause.isEmpty() ? earlier.cause() : cause));
        } else if (earlier != null || failingCount(flow.kind()) < FAILING_FLOWS_OF_KIND_MAX) {
            failing.put(flow, new Failures(beganMs, nowMs, cause));
            hasFailures = true;
        }
    }

    private long failingCount(Problem kind) {
        return failing.keySet().stream().filter(flow -> flow.kind() == kind).count();
    }

    private static boolean isRecent(Flow flow, Failures failures, long atMs) {
        return atMs - failures.lastMs() <= (flow.kind() == Problem.REMOTE_OBJECT_LOST ? FORGET_LOSS_MS : FORGET_MS);
    }

    /** Forgets all failures, because their cause is known and reported elsewhere. */
    public synchronized void forgetFailures() {
        failing.clear();
        hasFailures = false;
    }

    /** Returns true if no request waits, and no failure is remembered. */
    public synchronized boolean isEmpty() {
        return waiting.next == waiting && failing.isEmpty();
    }

    /** Returns the flows that fail or wait now, and forgets the failures that were not repeated. */
    public synchronized List<Unserved> unserved() {
        if (isEmpty()) {
            return List.of();
        }
        long nowMs = clock.getAsLong();
        while (waiting.next != waiting && nowMs - waiting.next.beganMs > WAIT_MS_MAX) {
            waiting.next.dropped();
        }
        Map<Flow, Long> waitsSinceMs = new LinkedHashMap<>();
        for (Request request = waiting.next; request != waiting; request = request.next) {
            waitsSinceMs.putIfAbsent(request.flow, request.beganMs);
        }
        // A retry that still waits continues the failures before it.
        failing.entrySet()
                .removeIf(flow ->
                        !isRecent(flow.getKey(), flow.getValue(), waitsSinceMs.getOrDefault(flow.getKey(), nowMs)));
        hasFailures = !failing.isEmpty();

        List<Unserved> all = new ArrayList<>();
        failing.forEach((flow, failures) -> {
            Long waitMs = waitsSinceMs.remove(flow);
            long durationMs = waitMs == null
                    ? failures.lastMs() - failures.sinceMs()
                    : nowMs - Math.min(waitMs, failures.sinceMs());
            all.add(new Unserved(flow, durationMs, failures.cause()));
        });
        waitsSinceMs.forEach((flow, sinceMs) -> {
            if (nowMs - sinceMs >= REPORTED_WAIT_MS_MIN) {
                all.add(new Unserved(flow, nowMs - sinceMs, ""));
            }
        });
        return all;
    }

    /** A request that waits. Only the first call that ends it counts. */
    public final class Request {
        private final Flow flow;
        private final long beganMs;

        // Guarded by the tracker's monitor. Null once the request has ended.
        private Request previous;
        private Request next;

        private Request(Flow flow, long beganMs) {
            this.flow = flow;
            this.beganMs = beganMs;
        }

        public void served() {
            if (end()) {
                UnservedRequestTracker.this.served(flow);
            }
        }

        /** Ends the request with an error, which counts only if it is the cluster's fault. */
        public void refused(Failure failure) {
            if (isClusterFault(failure)) {
                failed(failure.toString());
            } else {
                dropped();
            }
        }

        /** Ends the request with a failure through the cluster's fault. */
        public void failed(String cause) {
            if (end()) {
                addFailure(flow, beganMs, cause);
            }
        }

        /** Ends the request because its client has waited in vain. The client's next request continues this wait. */
        public void abandoned() {
            failed("");
        }

        /** Ends the request with an outcome that says nothing about the cluster. */
        public void dropped() {
            end();
        }

        private boolean end() {
            synchronized (UnservedRequestTracker.this) {
                if (next == null) {
                    return false;
                }
                previous.next = next;
                next.previous = previous;
                previous = null;
                next = null;
                return true;
            }
        }
    }
}
