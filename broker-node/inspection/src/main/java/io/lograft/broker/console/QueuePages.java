package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.QueueFindings;
import io.lograft.broker.report.QueueHoldup;
import io.lograft.broker.report.QueueJson;
import io.lograft.broker.report.QueueWords;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupListing;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.Queues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The JSON of the pages about queues. */
record QueuePages(Visit visit) {
    /** Only a queue's description names its topics, and each costs a question to its coordinator and leaders. */
    private static final int SEARCHED_MAX = 100;

    /** Only the queues of one page are described. */
    Map<String, Object> list() {
        Queues queues = visit.cluster().queues();
        List<GroupListing> listed = queues.list().stream()
                .filter(queue -> visit.query().admits(queue.groupId()))
                .toList();
        Map<String, Object> page = visit.query().page(listed, queue -> QueueJson.listed(queues, queue));
        page.put("denial", visit.denial());
        return page;
    }

    /** The queues that read a topic, with their backlog in it. */
    Map<String, Object> ofTopic() {
        String topic = visit.query().required("topic");
        Queues queues = visit.cluster().queues();
        List<GroupListing> all = queues.list();
        List<Map<String, Object>> rows = new ArrayList<>();
        int unknownCount = Math.max(0, all.size() - SEARCHED_MAX);
        for (GroupListing listed : all.subList(0, all.size() - unknownCount)) {
            try {
                QueueDescription queue = queues.describe(listed.groupId());
                if (queue.topics().contains(topic)) {
                    rows.add(QueueJson.inTopic(queue, topic));
                }
            } catch (LograftException unknown) {
                unknownCount++;
            }
        }
        return Json.object("rows", rows, "unknownCount", unknownCount);
    }

    Map<String, Object> queue() {
        QueueDescription queue = look(visit.query().required("queue"));
        long nowMs = System.currentTimeMillis();
        Map<String, Object> page = QueueJson.queue(queue);
        page.remove("partitions");
        page.putAll(visit.query().page(queue.partitions(), QueueJson::partition));
        page.put("rules", QueueWords.rules(queue));
        page.put(
                "findings",
                QueueFindings.of(queue, nowMs).stream().map(Finding::json).toList());
        page.put(
                "holdups",
                QueueHoldup.worst(queue).stream()
                        .map(holdup -> holdup(holdup, nowMs))
                        .toList());
        page.put(
                "mayReadLetters",
                QueueWords.deadLetterTopic(queue)
                        .filter(topic -> visit.caller().may(Operation.READ, Resource.topic(topic)))
                        .isPresent());
        Resource resource = Resource.group(queue.name());
        page.put(
                "denials",
                Json.object(
                        "read", visit.denial(Operation.READ, resource),
                        "configure", visit.denial(Operation.ALTER_CONFIGS, resource),
                        "delete", visit.denial(Operation.DELETE, resource)));
        return page;
    }

    /** Keys are data, so a user who may not read the topics gets the counts alone. */
    private QueueDescription look(String name) {
        Queues queues = visit.cluster().queues();
        QueueDescription described = queues.describe(name);
        boolean mayRead = described.topics().stream()
                .allMatch(topic -> visit.caller().may(Operation.READ, Resource.topic(topic)));
        return mayRead && described.lag() > 0 ? queues.explain(name) : described;
    }

    private static Map<String, Object> holdup(QueueHoldup holdup, long nowMs) {
        Map<String, Object> json = QueueJson.holdup(holdup);
        json.put("shownKey", holdup.held().key().map(QueueWords::key).orElse(null));
        json.put("waitsFor", holdup.waitsFor(nowMs));
        return json;
    }
}
