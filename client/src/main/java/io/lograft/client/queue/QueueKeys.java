package io.lograft.client.queue;

/**
 * The configuration keys of a queue's most common settings.
 *
 * <pre>{@code
 * cluster.queues().alter("billing", Map.of(QueueKeys.ATTEMPTS, "20"), List.of());
 * }</pre>
 */
public final class QueueKeys {
    public static final String ORDER = "share.order";
    public static final String ATTEMPTS = "share.delivery.count.limit";
    public static final String BACKOFF = "share.retry.backoff.ms";
    public static final String BACKOFF_MAX = "share.retry.backoff.max.ms";
    public static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
    public static final String LEASE = "share.record.lock.duration.ms";
    public static final String OFFSET_RESET = "share.auto.offset.reset";
    public static final String ISOLATION = "share.isolation.level";
    public static final String DELAYS = "share.delay.enable";

    private QueueKeys() {}
}
