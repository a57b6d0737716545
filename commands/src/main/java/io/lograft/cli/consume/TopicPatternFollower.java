package io.lograft.cli.consume;

import io.lograft.client.Admin;
import io.lograft.client.Consumer;
import io.lograft.client.TopicListing;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a consumer without a group assigned to the topics that match a pattern. A new topic is read from its start, and
 * a deleted one is dropped. Owned by: the consumer's thread.
 */
final class TopicPatternFollower {
    private static final Duration LIST_INTERVAL = Duration.ofSeconds(2);

    private final TopicPattern pattern;
    private final Set<String> named;
    private final Admin admin;
    private final PrintStream err;
    private Map<String, TopicId> known;
    /** The request in flight, or null. It is asynchronous, so that a slow broker does not hold up the records. */
    private CompletableFuture<List<TopicListing>> listing;

    private long listedNs = System.nanoTime();
    private boolean isFailureReported;

    /** The consumer reads {@code topics} at first. Those that the pattern does not match stay assigned. */
    TopicPatternFollower(TopicPattern pattern, List<String> topics, Admin admin, PrintStream err) {
        this.pattern = pattern;
        this.named = new HashSet<>(topics);
        this.named.removeAll(pattern.atStart().keySet());
        this.admin = admin;
        this.err = err;
        this.known = pattern.atStart();
    }

    /** Does what is due, without waiting. Call it between polls. */
    void tick(Consumer consumer) {
        if (listing == null) {
            if (System.nanoTime() - listedNs >= LIST_INTERVAL.toNanos()) {
                listing = admin.listTopicsAsync();
            }
        } else if (listing.isDone()) {
            if (!listing.isCompletedExceptionally()) {
                isFailureReported = false;
                assign(consumer, pattern.matching(listing.resultNow()));
            } else if (!isFailureReported) {
                isFailureReported = true;
                err.println("warning: new topics are not found for now: "
                        + listing.exceptionNow().getMessage());
            }
            listing = null;
            listedNs = System.nanoTime();
        }
    }

    /** Lists the topics at once, and returns whether the matching ones have changed. */
    boolean refresh(Consumer consumer) {
        Map<String, TopicId> before = known;
        listing = null;
        assign(consumer, pattern.matching(admin.listTopics()));
        return !known.equals(before);
    }

    private void assign(Consumer consumer, Map<String, TopicId> matching) {
        if (matching.equals(known)) {
            return;
        }
        List<TopicPartition> kept = consumer.assignment().stream()
                .filter(partition -> named.contains(partition.topic())
                        || known.get(partition.topic()).equals(matching.get(partition.topic())))
                .toList();
        Set<String> topics = new HashSet<>(named);
        topics.addAll(matching.keySet());
        consumer.assign(kept);
        consumer.assignTopics(topics);
        Set<TopicPartition> added = new HashSet<>(consumer.assignment());
        kept.forEach(added::remove);
        added.forEach(partition -> consumer.seekToBeginning(partition));
        known = matching;
    }
}
