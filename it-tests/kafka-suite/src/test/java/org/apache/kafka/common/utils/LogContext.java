package org.apache.kafka.common.utils;

/** Kafka 4.4 has moved this class, and the {@code ConsumerBounceTest} of 4.3 creates one under its former name. */
public final class LogContext extends org.apache.kafka.common.utils.internals.LogContext {
    public LogContext(String prefix) {
        super(prefix);
    }
}
