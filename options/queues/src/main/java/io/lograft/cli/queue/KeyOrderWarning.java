package io.lograft.cli.queue;

import io.lograft.broker.report.queue.QueueJson;
import io.lograft.cli.AddedPartitionsWarning;
import io.lograft.cli.CliContext;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.queue.Queues;
import io.lograft.model.Amount;
import io.lograft.model.ConcurrentCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Warns after {@code topic add-partitions} of the queues that order that topic by key. */
public final class KeyOrderWarning implements AddedPartitionsWarning {
    /** The partitions exist by now, so a failed query must not fail the command. */
    @Override
    public void print(CliContext context, Admin admin, String topic) {
        try {
            of(admin, topic).ifPresent(warning -> context.err().println("warning: " + warning));
        } catch (LograftException unknown) {
            context.err().println("note: queues were not checked for order by key: " + unknown.getMessage());
        }
    }

    /** Returns a warning if new partitions affect key-ordered queues on this topic that the user may see. Blocks. */
    private static Optional<String> of(Admin admin, String topic) {
        List<String> ordered = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        Queues queues = admin.queues();
        for (QueueJson.ListedQueue queue :
                ConcurrentCalls.map(queues.list(), listed -> QueueJson.listed(queues, listed))) {
            if (queue.failure().isPresent()) {
                unknown.add(queue.queue());
            } else if (queue.ordered().orElseThrow() && queue.topics().contains(topic)) {
                ordered.add(queue.queue());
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
