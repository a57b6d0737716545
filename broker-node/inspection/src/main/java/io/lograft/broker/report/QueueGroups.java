package io.lograft.broker.report;

import io.lograft.broker.text.TerminalText;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupListing;
import io.lograft.client.queue.QueueDescription;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Where queues turn up in what is about groups and topics. A queue is a group of the kind "share". */
public final class QueueGroups {
    private static final String KIND = "share";

    private QueueGroups() {}

    /** A queue has no committed offsets, so a list of groups would show it without lag. */
    public static List<GroupListing> withoutQueues(List<GroupListing> groups) {
        return groups.stream().filter(group -> !isQueue(group.kind())).toList();
    }

    public static boolean isQueue(String kind) {
        return kind.equals(KIND);
    }

    /** For a command about consumer groups that names a queue. The verb is that of the queue's own command. */
    public static LograftException refusal(String name, String verb) {
        return new LograftException(
                ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                "'" + name + "' is a queue, not a consumer group: use lograft queue " + verb + " "
                        + TerminalText.shellWord(name));
    }

    /** What new partitions mean for the topic's ordered queues, as far as the user may see them. Blocks. */
    public static Optional<String> orderWarning(Admin admin, String topic) {
        List<String> ordered = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (GroupListing listed : admin.queues().list()) {
            try {
                QueueDescription queue = admin.queues().describe(listed.groupId());
                if (QueueWords.isOrdered(queue) && queue.topics().contains(topic)) {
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
