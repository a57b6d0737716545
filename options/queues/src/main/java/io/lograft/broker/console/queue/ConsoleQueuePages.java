package io.lograft.broker.console.queue;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.console.ConsoleRequest;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.queue.QueueFindingsCollector;
import io.lograft.broker.report.queue.QueueJson;
import io.lograft.broker.report.queue.QueueTextFormatter;
import io.lograft.broker.report.queue.UnfinishedQueueRecord;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupListing;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.Queues;
import io.lograft.model.ConcurrentCalls;
import java.util.List;
import java.util.Optional;

/** Builds the JSON for the web console's queue pages. */
record ConsoleQueuePages(ConsoleRequest visit) {
    /**
     * Limits the search for a topic's queues. Only a queue's description names its topics, and each costs requests to
     * its coordinator and leaders.
     */
    private static final int SEARCHED_MAX = 100;

    record QueueList(@Json.Flat Paged<QueueJson.ListedQueue> page, Optional<String> denial) {}

    record QueuesOfTopic(List<QueueJson.QueueInTopic> rows, int unknownCount) {}

    record QueuePage(
            @Json.Flat QueueJson.QueueSummary summary,
            @Json.Flat Paged<QueueJson.QueuePartition> page,
            String rules,
            List<Finding.Advice> findings,
            List<BlockedRecordRow> holdups,
            boolean mayReadLetters,
            QueueDenials denials) {}

    record BlockedRecordRow(@Json.Flat QueueJson.HeldRecord held, Optional<String> shownKey, String waitsFor) {}

    record QueueDenials(Optional<String> read, Optional<String> configure, Optional<String> delete) {}

    /** Only the queues of one page are described. */
    QueueList list() {
        Queues queues = visit.cluster().queues();
        List<GroupListing> listed = queues.list().stream()
                .filter(queue -> visit.query().matchesFilter(queue.groupId()))
                .toList();
        return new QueueList(
                visit.query().pageOfCalls(listed, queue -> QueueJson.listed(queues, queue)),
                visit.denialOfAll("alter-configs on a group", Operation.ALTER_CONFIGS, Resource.Type.GROUP));
    }

    /** The queues that read a topic, with their backlog in it. */
    QueuesOfTopic ofTopic() {
        String topic = visit.query().required("topic");
        Queues queues = visit.cluster().queues();
        List<GroupListing> all = queues.list();
        List<QueueDescription> described = ConcurrentCalls.map(
                        all.subList(0, Math.min(all.size(), SEARCHED_MAX)), listed -> {
                            try {
                                return Optional.of(queues.describe(listed.groupId()));
                            } catch (LograftException unknown) {
                                return Optional.<QueueDescription>empty();
                            }
                        })
                .stream()
                .flatMap(Optional::stream)
                .toList();
        return new QueuesOfTopic(
                described.stream()
                        .filter(queue -> queue.topics().contains(topic))
                        .map(queue -> QueueJson.inTopic(queue, topic))
                        .toList(),
                all.size() - described.size());
    }

    QueuePage queue() {
        QueueDescription queue = describe(visit.query().required("queue"));
        long nowMs = System.currentTimeMillis();
        Resource resource = Resource.group(queue.name());
        return new QueuePage(
                QueueJson.summary(queue),
                visit.query().page(queue.partitions(), QueueJson::partition),
                QueueTextFormatter.rules(queue),
                Finding.json(new QueueFindingsCollector(visit.admin(), visit.findingRules()).of(queue, nowMs)),
                UnfinishedQueueRecord.worst(queue).stream()
                        .map(unfinished -> blockedRecordRow(unfinished, nowMs))
                        .toList(),
                QueueTextFormatter.deadLetterTopic(queue)
                        .filter(topic -> visit.caller().may(Operation.READ, Resource.topic(topic)))
                        .isPresent(),
                new QueueDenials(
                        visit.denial(Operation.READ, resource),
                        visit.denial(Operation.ALTER_CONFIGS, resource),
                        visit.denial(Operation.DELETE, resource)));
    }

    /**
     * Describes a queue with its blocked records. Keys are data, so a user who may not read the topics gets only the
     * counts.
     */
    private QueueDescription describe(String name) {
        Queues queues = visit.cluster().queues();
        QueueDescription described = queues.describe(name);
        boolean mayRead = described.topics().stream()
                .allMatch(topic -> visit.caller().may(Operation.READ, Resource.topic(topic)));
        return mayRead && described.lag() > 0 ? queues.explain(name) : described;
    }

    private static BlockedRecordRow blockedRecordRow(UnfinishedQueueRecord unfinished, long nowMs) {
        return new BlockedRecordRow(
                QueueJson.heldRecord(unfinished),
                unfinished.held().key().map(QueueTextFormatter::key),
                unfinished.waitsFor(nowMs));
    }
}
