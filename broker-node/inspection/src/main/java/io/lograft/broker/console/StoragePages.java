package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.console.Query.Paged;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.StorageJson;
import io.lograft.client.StorageStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Builds the JSON for the web console's remote storage page. */
record StoragePages(Visit visit) {
    record StoragePage(
            @Json.Flat StorageJson.Stores stores,
            List<StorageJson.DeletedTopic> deletedTopics,
            @Json.Flat Paged<StorageJson.StoredTopic> page,
            Optional<String> denial) {}

    /** The topics that are furthest behind come first, because there may be thousands. */
    StoragePage status() {
        StorageStatus status = visit.admin().storage().status();
        List<StorageStatus.Topic> shown = status.topics().stream()
                .filter(topic -> visit.query().admits(topic.name()))
                .sorted(Comparator.comparingLong(topic -> -topic.behind().toMinutes()))
                .toList();
        return new StoragePage(
                StorageJson.stores(status, Instant.now()),
                StorageJson.deletedTopics(status),
                visit.query().page(shown, StorageJson::topic),
                visit.denial(Operation.ALTER, Resource.CLUSTER));
    }

    StorageJson.CheckedStores check() {
        return StorageJson.check(visit.admin().storage().check());
    }
}
