package io.lograft.cli.topic;

import io.lograft.cli.Deadline;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicListing;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Creates a topic for the CLI, retrying after timeouts, and waits for its leaders. Creating many partitions on slow
 * disks can take longer than one request's timeout.
 */
public final class RetryingTopicCreator {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The logs of so few partitions open within the time for which a broker holds a client's first request. */
    private static final int PARTITIONS_AT_ONCE = 100;

    private final Admin admin;
    private final NewTopic topic;
    private boolean mayBeCreated;
    private volatile String stage = "";

    public RetryingTopicCreator(Admin admin, NewTopic topic) {
        this.admin = admin;
        this.topic = topic;
    }

    /** Creates the topic, and retries after timeouts. An unreachable cluster fails at once. */
    public TopicListing create() throws InterruptedException {
        return new Deadline(TIMEOUT).retrying(this::attempt, RetryingTopicCreator::isUndecided);
    }

    /** Returns what the creation waits for, if that is known. Any thread may call it. */
    String stage() {
        return stage;
    }

    private TopicListing attempt() {
        try {
            return admin.createTopic(topic);
        } catch (LograftException failed) {
            if (mayBeCreated && failed.code() == ErrorCode.TOPIC_ALREADY_EXISTS) {
                return admin.listTopics().stream()
                        .filter(listed -> listed.name().equals(topic.name()))
                        .findFirst()
                        .orElseThrow(() -> failed);
            }
            mayBeCreated |= isUndecided(failed);
            stage = failed.getMessage();
            throw failed;
        }
    }

    private static boolean isUndecided(LograftException failed) {
        return failed.code() == ErrorCode.REQUEST_TIMED_OUT || failed.code() == ErrorCode.OUTCOME_UNKNOWN;
    }

    /** Waits until the leaders of a large topic have opened their logs. Returns why that could not be confirmed. */
    Optional<String> awaitLeaders(TopicListing created) throws InterruptedException {
        if (created.partitionCount() <= PARTITIONS_AT_ONCE) {
            return Optional.empty();
        }
        stage = "waiting for the leaders of " + created.partitionCount() + " partitions";
        List<TopicPartition> partitions = IntStream.range(0, created.partitionCount())
                .mapToObj(number -> new TopicPartition(created.name(), number))
                .toList();
        try {
            new Deadline(TIMEOUT)
                    .retrying(
                            () -> admin.beginningOffsets(partitions),
                            failed -> failed.code().isRetriable());
            return Optional.empty();
        } catch (LograftException failed) {
            return Optional.of("the partitions may not all be ready yet: " + failed.getMessage());
        }
    }
}
