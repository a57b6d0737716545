package io.lograft.broker.app.remote;

import io.lograft.broker.app.config.RemoteConfig;
import io.lograft.broker.remote.store.AbsentStore;
import io.lograft.broker.remote.store.DirectoryStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.model.BrokerId;
import java.nio.file.Path;

/** Opens the store that {@code remote.storage.url} names. Sends no request, so a broker starts while its store is down. */
public final class ObjectStores {
    private static final String DIRECTORY = "file://";

    private ObjectStores() {}

    public static ObjectStore open(BrokerId self, RemoteConfig config) {
        if (config.url().isEmpty()) {
            return new AbsentStore("broker " + self + " has no remote.storage.url");
        }
        return new DirectoryStore(Path.of(config.url().get().substring(DIRECTORY.length())));
    }
}
