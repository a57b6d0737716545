package io.lograft.broker.metrics;

import io.lograft.model.ErrorCode;
import java.util.function.DoubleSupplier;

/** The interface through which broker components record metrics. Thread-safe, and never blocks or fails. */
public interface BrokerMetrics {

    /** Discards all measurements. */
    BrokerMetrics NONE = new BrokerMetrics() {
        @Override
        public void produced(int records, int bytes) {}

        @Override
        public void produceRefused(ErrorCode reason) {}

        @Override
        public void replicated(int bytes) {}

        @Override
        public void fetched(int bytes) {}

        @Override
        public void fetchedFromFollower(int bytes) {}

        @Override
        public void deleted(long bytes) {}

        @Override
        public void appendTook(long nanos) {}

        @Override
        public void flushTook(long nanos) {}

        @Override
        public void journaled(int rounds, int bytes, int declinedRounds) {}

        @Override
        public void commitTook(long nanos) {}

        @Override
        public void uncleanElection() {}

        @Override
        public void transactionResolved() {}

        @Override
        public void register(MetricDefinition metric, DoubleSupplier value) {}

        @Override
        public void register(MetricDefinition metric, String label, DoubleSupplier value) {}

        @Override
        public void register(MetricDefinition metric, String label, TimeHistogram times) {}
    };

    /** A batch of a client was appended. */
    void produced(int records, int bytes);

    /** A batch of a client was refused. */
    void produceRefused(ErrorCode reason);

    /** Batches of a leader were appended. */
    void replicated(int bytes);

    /** Batches were pushed to a reader. */
    void fetched(int bytes);

    /** Those of the {@link #fetched} bytes that a follower has sent. */
    void fetchedFromFollower(int bytes);

    /** A segment left its log and was deleted, by retention or a deletion of records. */
    void deleted(long bytes);

    /** Records the duration of an append to the write buffer or the page cache. */
    void appendTook(long nanos);

    /** Records the duration of one partition's round of fsyncs, or of one fsync of a journal. */
    void flushTook(long nanos);

    /**
     * Counts the partition flush rounds and batch bytes that a journal has made durable, and the rounds that it has
     * declined.
     */
    void journaled(int rounds, int bytes, int declinedRounds);

    /** Records the time from a batch's arrival to its acknowledgement, for acks=all. */
    void commitTook(long nanos);

    /** This broker was made a leader from outside the in-sync and the eligible set. */
    void uncleanElection();

    /** A leader ended a transaction whose marker was lost. */
    void transactionResolved();

    /** Registers a gauge or a counter that is read at each scrape. */
    void register(MetricDefinition metric, DoubleSupplier value);

    /** Registers a gauge or a counter for one value of the metric's only label. */
    void register(MetricDefinition metric, String label, DoubleSupplier value);

    /** Registers a histogram for one value of the metric's only label. */
    void register(MetricDefinition metric, String label, TimeHistogram times);
}
