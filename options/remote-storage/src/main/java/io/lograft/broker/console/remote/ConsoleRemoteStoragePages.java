package io.lograft.broker.console.remote;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.console.ConsoleRequest;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.remote.RemoteStorageJson;
import io.lograft.client.StorageStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Builds the JSON for the web console's remote storage page. */
record ConsoleRemoteStoragePages(ConsoleRequest visit) {
    record StoragePage(
            @Json.Flat RemoteStorageJson.Stores stores,
            List<RemoteStorageJson.DeletedTopic> deletedTopics,
            @Json.Flat Paged<RemoteStorageJson.StoredTopic> page,
            Optional<String> denial) {}

    /** The topics that are furthest behind come first, because there may be thousands. */
    StoragePage status() {
        StorageStatus status = visit.admin().storage().status();
        List<StorageStatus.Topic> shown = status.topics().stream()
                .filter(topic -> visit.query().matchesFilter(topic.name()))
                .sorted(Comparator.comparingLong(topic -> -topic.behind().toMinutes()))
                .toList();
        return new StoragePage(
                RemoteStorageJson.stores(status, Instant.now()),
                RemoteStorageJson.deletedTopics(status),
                visit.query().page(shown, RemoteStorageJson::topic),
                visit.denial(Operation.ALTER, Resource.CLUSTER));
    }

    RemoteStorageJson.CheckedStores check() {
        return RemoteStorageJson.check(visit.admin().storage().check());
    }
}
