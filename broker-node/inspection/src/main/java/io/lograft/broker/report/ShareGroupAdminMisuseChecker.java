package io.lograft.broker.report;

import io.lograft.client.LograftException;
import io.lograft.client.group.GroupListing;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import java.util.List;

/**
 * Keeps the consumer group commands from mishandling queues, which the group coordinator lists among its groups. It filters
 * queues out of group lists, and rejects a queue's name.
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
}
