package io.lograft.broker.app.remote;

import io.lograft.broker.app.config.RemoteConfig;
import io.lograft.broker.remote.s3.S3Store;
import io.lograft.broker.remote.store.AbsentStore;
import io.lograft.broker.remote.store.DirectoryStore;
import io.lograft.broker.remote.store.MountCheck;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.S3Access;
import io.lograft.model.BrokerId;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Opens the object store (S3 or a directory) that {@code remote.storage.url} names. It sends no request, so a broker
 * can start while its store is down.
 */
public final class ObjectStores {
    private static final String DIRECTORY = "file://";

    private ObjectStores() {}

    /** Opens the configured store for a tool that runs while the broker is stopped. */
    public static ObjectStore open(BrokerId self, RemoteConfig config) {
        return open(self, config, MountCheck.NONE);
    }

    static ObjectStore open(BrokerId self, RemoteConfig config, MountCheck mount) {
        if (config.url().isEmpty()) {
            return new AbsentStore("broker " + self + " has no remote.storage.url");
        }
        return open(config.url().get(), config.s3(), mount);
    }

    /** The store at any URL, which the caller closes. If the URL or the access is wrong, each call says so. */
    public static ObjectStore open(String url, S3Access access) {
        return open(url, access, MountCheck.NONE);
    }

    private static ObjectStore open(String url, S3Access access, MountCheck mount) {
        Optional<String> fault = access.faultWith(url);
        if (fault.isPresent()) {
            return new AbsentStore(fault.get());
        }
        return url.startsWith(S3Access.SCHEME)
                ? S3Store.open(url, access)
                : new DirectoryStore(Path.of(url.substring(DIRECTORY.length())), mount);
    }
}
