package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.report.StorageJson;
import io.lograft.client.StorageStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The JSON of the page about remote storage. */
record StoragePages(Visit visit) {
    /** The topics that are furthest behind come first, because there may be thousands. */
    Map<String, Object> status() {
        StorageStatus status = visit.admin().storage().status();
        List<StorageStatus.Topic> shown = status.topics().stream()
                .filter(topic -> visit.query().admits(topic.name()))
                .sorted(Comparator.comparingLong(topic -> -topic.behind().toMinutes()))
                .toList();
        Map<String, Object> json = StorageJson.status(status, StorageJson::topic, Instant.now());
        json.remove("topics");
        json.putAll(visit.query().page(shown, StorageJson::topic));
        json.put("denial", visit.denial(Operation.ALTER, Resource.CLUSTER));
        return json;
    }

    Map<String, Object> check() {
        return StorageJson.check(visit.admin().storage().check());
    }
}
