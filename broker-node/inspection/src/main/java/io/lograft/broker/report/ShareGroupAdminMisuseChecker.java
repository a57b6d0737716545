package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupListing;
import io.lograft.client.queue.QueueDescription;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the consumer group and topic commands from mishandling queues. It filters queues out of group lists, rejects a
 * queue's name in consumer group commands, and warns if adding partitions would break a queue's per-key order.
 */
public final class ShareGroupAdminMisuseChecker {
    private static final String KIND = "share";

    private ShareGroupAdminMisuseChecker() {}

    /** Removes the queues from a list of groups. They have no committed offsets, so they would appear without lag. */
    public static List<GroupListing> withoutQueues(List<GroupListing> groups) {
        return groups.stream().filter(group -> !isQueue(group.kind())).toList();
    }

    public static boolean isQueue(String kind) {
        return kind.equals(KIND);
    }

    /**
     * Creates the error for a consumer group command that names a queue. The verb is the queue command to use instead.
     */
    public static LograftException refusal(String name, String verb) {
        return new LograftException(
                ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                "'" + name + "' is a queue, not a consumer group: use "
                        + ShellCommand.lograft("queue " + verb).argument(name));
    }

    /** Returns a warning if new partitions affect key-ordered queues on this topic that the user may see. Blocks. */
    public static Optional<String> orderWarning(Admin admin, String topic) {
        List<String> ordered = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (GroupListing listed : admin.queues().list()) {
            try {
                QueueDescription queue = admin.queues().describe(listed.groupId());
                if (QueueTextFormatter.isOrdered(queue) && queue.topics().contains(topic)) {
                    ordered.add(queue.name());
                }
            } catch (LograftException refused) {
                unknown.add(listed.groupId());
            }
        }
        List<String> parts = new ArrayList<>();
        if (!ordered.isEmpty()) {
            parts.add("a key's new records may overtake its unfinished ones, because order holds only within a"
                    + " partition. Queues with order by key: " + Amount.some(ordered));
        }
        if (!unknown.isEmpty()) {
            parts.add("these queues could not be checked for order by key: " + Amount.some(unknown));
        }
        return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
    }
}
