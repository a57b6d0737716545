package io.lograft.broker.gateway;

import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.client.LograftException;
import io.lograft.client.SendCallback;
import io.lograft.model.ProbeTopicNames;
import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tracks the writes and reads that a broker sends to leaders for clients of the simple API and of HTTP. A leader cannot
 * report the requests that never reach it. A probe reports its own failures, so its topic is left out. Thread-safe.
 */
final class ForwardedRequestTracker {
    /** Bounds the cost for a fast stream. Records that are stuck keep their places, so a sample finds them. */
    private static final int TRACKED_RECORDS_MAX = 64;

    private final UnservedRequestTracker tracker;
    private final AtomicInteger trackedCount = new AtomicInteger();
    private volatile boolean isAborted;

    ForwardedRequestTracker(UnservedRequestTracker tracker) {
        this.tracker = tracker;
    }

    /** Returns a tracker with a sample of its own, for one stream of records. */
    ForwardedRequestTracker forStream() {
        return new ForwardedRequestTracker(tracker);
    }

    /** Ignores this stream's failures from now on, because its end makes its records in flight fail. */
    void abort() {
        isAborted = true;
    }

    /** Sends a record, whose outcome {@code send} must give to the callback that it gets. */
    void write(String topic, Consumer<SendCallback> send, SendCallback callback) {
        if (trackedCount.get() >= TRACKED_RECORDS_MAX || ProbeTopicNames.matches(topic)) {
            send.accept(callback);
            return;
        }
        trackedCount.incrementAndGet();
        UnservedRequestTracker.Request request = tracker.begin(writes(topic));
        try {
            send.accept((written, failure) -> {
                trackedCount.decrementAndGet();
                if (failure == null) {
                    request.served();
                } else if (isAborted) {
                    request.dropped();
                } else {
                    request.refused(failure.failure());
                }
                callback.onCompletion(written, failure);
            });
        } catch (RuntimeException unsent) {
            trackedCount.decrementAndGet();
            request.dropped();
            throw unsent;
        }
    }

    /** Runs a write that waits for the cluster alone. */
    <T> T writeAndWait(String topic, Supplier<T> write) {
        return call(topic, writes(topic), write);
    }

    /** Runs an offset lookup that waits for the cluster alone. */
    <T> T lookUp(TopicPartition partition, Supplier<T> lookup) {
        return call(partition.topic(), flow("offset lookups in " + partition), lookup);
    }

    private <T> T call(String topic, Flow flow, Supplier<T> call) {
        if (ProbeTopicNames.matches(topic)) {
            return call.get();
        }
        UnservedRequestTracker.Request request = tracker.begin(flow);
        try {
            T result = call.get();
            request.served();
            return result;
        } catch (LograftException failed) {
            request.refused(failed.failure());
            throw failed;
        } finally {
            request.dropped();
        }
    }

    /** Records that a consumer keeps retrying a partition. */
    void readFails(TopicPartition partition, LograftException failure) {
        if (!ProbeTopicNames.matches(partition.topic())) {
            tracker.refused(flow("reads of " + partition), failure.failure());
        }
    }

    private static Flow writes(String topic) {
        return flow("writes to topic " + topic);
    }

    private static Flow flow(String requests) {
        return Flow.withoutOffset(Problem.REQUESTS_FAILING, requests + " through the simple API or HTTP");
    }
}
