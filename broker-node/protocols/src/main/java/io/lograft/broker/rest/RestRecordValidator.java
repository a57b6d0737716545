package io.lograft.broker.rest;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.cluster.TopicWriteRules;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.http.HttpWorkTimer;
import io.lograft.broker.service.ProduceSchemaValidation;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Finds the records of a REST produce request that their topic would refuse, before any is written. Otherwise a sender
 * that repeats the request would write the other records again each time.
 *
 * <p>The leaders still check every record. This broker's metadata may lag behind theirs, so it is brought up to date
 * before anything is refused. Methods block. Thread-safe.
 *
 * @param topics returns the rules of a topic by this broker's metadata, or empty if it has no such topic
 * @param metadataBarrier completes once this broker has every change of the metadata that came before the call
 */
public record RestRecordValidator(
        Function<String, Optional<TopicWriteRules>> topics,
        Supplier<CompletableFuture<?>> metadataBarrier,
        ProduceSchemaValidation schemas,
        Clock clock) {
    private static final long BARRIER_MS_MAX = 5_000;

    /**
     * Refuses the faulty ones among the records. Throws {@link RequestFailedException} if the fault is with the
     * request's address or the topic, because then skipping would drop every record of a sender.
     *
     * @param partition the one that the address names for all records
     * @return the check that the accepted records have passed
     */
    RestRecordCheck validate(
            Caller caller, RestProduceRecords records, Optional<Integer> partition, HttpWorkTimer timer) {
        String topic = records.topic();
        long wallMs = clock.wallMs();
        TopicWriteRules rules = topics.apply(topic)
                .filter(known -> topicFault(topic, known, partition).isEmpty()
                        && timer.compute(() -> takesAll(known, records, wallMs)))
                .orElseGet(() -> {
                    TopicWriteRules fresh = freshRules(topic);
                    topicFault(topic, fresh, partition).ifPresent(RequestFailedException::raise);
                    timer.run(() -> refuseFaulty(fresh, records, wallMs));
                    return fresh;
                });
        new RestSchemaCheck(schemas, rules.produce().schemas(), caller, timer).run(records);
        return new RestRecordCheck(rules, wallMs);
    }

    private static boolean takesAll(TopicWriteRules rules, RestProduceRecords records, long wallMs) {
        RestRecordCheck check = new RestRecordCheck(rules, wallMs);
        return IntStream.of(records.accepted())
                .allMatch(index -> check.fault(records.get(index)).isEmpty());
    }

    private void refuseFaulty(TopicWriteRules rules, RestProduceRecords records, long wallMs) {
        RestRecordCheck check = new RestRecordCheck(rules, wallMs);
        for (int index : records.accepted()) {
            check.fault(records.get(index)).ifPresent(fault -> {
                if (fault.code() == ErrorCode.INVALID_TIMESTAMP && clock.hasJustJumped()) {
                    throw new RequestFailedException(
                            ErrorCode.BUSY, "the broker's clock has just jumped, so it cannot judge timestamps yet");
                }
                records.refuse(index, fault);
            });
        }
    }

    /** Without a controller no setting changes, so the rules that this broker knows are then used. */
    private TopicWriteRules freshRules(String topic) {
        boolean isFresh = metadataBarrier
                .get()
                .handle((reached, failure) -> failure == null)
                .completeOnTimeout(false, BARRIER_MS_MAX, TimeUnit.MILLISECONDS)
                .join();
        return topics.apply(topic)
                .orElseThrow(() -> isFresh
                        ? new RequestFailedException(ErrorCode.UNKNOWN_TOPIC, "no topic '" + topic + "'")
                        : new RequestFailedException(
                                ErrorCode.CONTROLLER_UNAVAILABLE,
                                "this broker knows no topic '" + topic + "', and no controller confirms that"));
    }

    private static Optional<Failure> topicFault(String topic, TopicWriteRules rules, Optional<Integer> partition) {
        return rules.internalTopic()
                .map(internal -> new Failure(ErrorCode.INVALID_REQUEST, internal.refusalToWrite(topic)))
                .or(() -> rules.produce().ban().map(ban -> new Failure(ErrorCode.TOPIC_READ_ONLY, ban.reason())))
                .or(() -> partition
                        .filter(number -> number >= rules.partitionCount())
                        .map(number -> noPartition(topic, number, rules.partitionCount())));
    }

    static Failure noPartition(String topic, int number, int partitionCount) {
        return new Failure(
                ErrorCode.UNKNOWN_PARTITION,
                "topic '" + topic + "' has partitions 0 to " + (partitionCount - 1) + ", not " + number);
    }
}
