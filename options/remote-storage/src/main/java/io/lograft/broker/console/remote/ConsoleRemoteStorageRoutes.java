package io.lograft.broker.console.remote;

import io.lograft.broker.console.ConsoleApiRoutes;
import io.lograft.broker.report.remote.RemoteStorageJson;

/** The routes of the web console's JSON API for remote storage and deleted topics. */
public final class ConsoleRemoteStorageRoutes {
    private ConsoleRemoteStorageRoutes() {}

    public static void addTo(ConsoleApiRoutes routes) {
        routes.pages("storage.js");
        routes.view(
                "storage",
                ConsoleRemoteStoragePages.StoragePage.class,
                request -> new ConsoleRemoteStoragePages(request).status());
        routes.change(
                "check-storage",
                RemoteStorageJson.CheckedStores.class,
                request -> new ConsoleRemoteStoragePages(request).check());
        routes.change(
                "restore-topic",
                ConsoleRestoreActions.Restored.class,
                request -> new ConsoleRestoreActions(request).restore());
        routes.change("purge-topic", request -> new ConsoleRestoreActions(request).purge());
    }
}
