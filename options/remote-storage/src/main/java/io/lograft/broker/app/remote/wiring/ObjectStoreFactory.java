package io.lograft.broker.app.remote.wiring;

import io.lograft.broker.app.config.RemoteStorageConfig;
import io.lograft.broker.remote.azure.AzureBlobStore;
import io.lograft.broker.remote.config.AzureLocation;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.s3.S3Store;
import io.lograft.broker.remote.store.DirectoryObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.UnconfiguredObjectStore;
import io.lograft.model.BrokerId;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Opens the object store (S3, Azure or a directory) that {@code remote.storage.url} names. It sends no request, so a broker
 * can start while its store is down.
 */
public final class ObjectStoreFactory {
    private static final String DIRECTORY = "file://";

    private ObjectStoreFactory() {}

    /** Opens the configured store. */
    public static ObjectStore open(BrokerId self, RemoteStorageConfig config) {
        if (config.url().isEmpty()) {
            return new UnconfiguredObjectStore("broker " + self + " has no remote.storage.url");
        }
        return open(config.url().get(), config.cloud());
    }

    /** The store at any URL, which the caller closes. If the URL or the access is wrong, each call says so. */
    public static ObjectStore open(String url, CloudStoreSettings access) {
        Optional<String> fault = access.faultWith(url);
        if (fault.isPresent()) {
            return new UnconfiguredObjectStore(fault.get());
        }
        if (url.startsWith(AzureLocation.SCHEME)) {
            return AzureBlobStore.open(url, access);
        }
        return url.startsWith(CloudStoreSettings.S3_SCHEME)
                ? S3Store.open(url, access)
                : new DirectoryObjectStore(Path.of(url.substring(DIRECTORY.length())));
    }
}
