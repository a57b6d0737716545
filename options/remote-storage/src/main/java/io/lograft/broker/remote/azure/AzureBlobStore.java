package io.lograft.broker.remote.azure;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.models.BlobDownloadAsyncResponse;
import com.azure.storage.blob.models.BlobRange;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.BlockBlobItem;
import com.azure.storage.blob.models.DownloadRetryOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import io.lograft.broker.remote.azure.AzureContainerCaller.BlobCall;
import io.lograft.broker.remote.cloud.CloudCallLimits;
import io.lograft.broker.remote.cloud.CloudObjectChecks;
import io.lograft.broker.remote.cloud.CloudObjectStore;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

/**
 * The object store implementation for a container in Azure Blob Storage. Each object is a block blob that is written
 * with a single PUT, so no uncommitted blocks can be left behind.
 */
public final class AzureBlobStore implements CloudObjectStore {
    /** No object of a broker and no file that a table's worker reads comes near this size. */
    private static final int OBJECT_BYTES_MAX = 1 << 30;

    /** Each blob is deleted by a request of its own. Azure's batches need one more library, and save no money. */
    private static final int DELETIONS_AT_ONCE = 8;

    /** What the objects are for. */
    enum Use {
        /** Tiers and backups, whose listings rely on the order of the keys. */
        LOGS,
        TABLES
    }

    private final AzureContainerCaller caller;
    private final AzureNamespaceGuard namespace;
    private final AzureBlobLister lister;
    private final Use use;

    /**
     * Opens the store for tiers and backups, and sends no request. The URL and the access must have passed
     * {@link CloudStoreSettings#faultWith}.
     */
    public static AzureBlobStore open(String url, CloudStoreSettings access) {
        return open(url, access, Use.LOGS);
    }

    /** Opens the store as {@link #open} does, but also writes to an account with a hierarchical namespace. */
    public static AzureBlobStore openForTables(String url, CloudStoreSettings access) {
        return open(url, access, Use.TABLES);
    }

    private static AzureBlobStore open(String url, CloudStoreSettings access, Use use) {
        return new AzureBlobStore(
                new AzureContainerCaller(
                        AzureContainerAddress.at(url, access),
                        System.getenv(),
                        CloudCallLimits.CALL_MAX,
                        InstantSource.system()),
                use);
    }

    AzureBlobStore(AzureContainerCaller caller, Use use) {
        this.caller = caller;
        this.namespace = new AzureNamespaceGuard(caller);
        this.lister = new AzureBlobLister(caller, namespace);
        this.use = use;
    }

    /** Returns a store that uses this token, and the connections of this one. Close only this one. */
    public AzureBlobStore withSasToken(String token) {
        String account = caller.address().location().account();
        return new AzureBlobStore(
                new AzureContainerCaller(caller, () -> AzureCredentialsParser.parse(List.of(token), account)), use);
    }

    @Override
    public void put(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        put(key, parts, null);
    }

    @Override
    public boolean putIfAbsent(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        return put(key, parts, "*");
    }

    private boolean put(String key, List<ByteBuffer> parts, String ifNoneMatch) throws ObjectStoreException {
        BinaryData body = BinaryData.fromListByteBuffer(parts);
        BlobCall call = new BlobCall(AzureBlobAction.WRITE, key, body.getLength(), 0);
        String name = name(key, call);
        if (use == Use.LOGS) {
            namespace.requireFlat(call);
        }
        BlockBlobSimpleUploadOptions upload = new BlockBlobSimpleUploadOptions(body)
                .setContentMd5(CloudObjectChecks.md5(parts))
                .setRequestConditions(new BlobRequestConditions().setIfNoneMatch(ifNoneMatch));
        Optional<BlockBlobItem> stored = caller.call(call, container -> {
            try {
                return Optional.of(container
                        .buildClient()
                        .getBlobClient(name)
                        .getBlockBlobClient()
                        .uploadWithResponse(upload, null, Context.NONE)
                        .getValue());
            } catch (RuntimeException failed) {
                if (ifNoneMatch != null && AzureFailures.codeOf(failed).matches("BlobAlreadyExists|ConditionNotMet")) {
                    return Optional.empty();
                }
                throw failed;
            }
        });
        // A web server that agrees to everything has stored nothing, and the broker would delete its own copy.
        if (stored.isPresent() && stored.get().getETag() == null) {
            throw caller.unavailable(call, AzureFailures.notAzure(caller.address()));
        }
        return stored.isPresent();
    }

    @Override
    public byte[] get(String key) throws ObjectStoreException {
        BlobCall call = new BlobCall(AzureBlobAction.READ, key, CloudCallLimits.WHOLE_OBJECT_BYTES, OBJECT_BYTES_MAX);
        String name = name(key, call);
        return caller.call(call, container -> download(container, name, new BlobRange(0)));
    }

    @Override
    public byte[] get(String key, long position, int sizeBytes) throws ObjectStoreException {
        BlobCall call = new BlobCall(AzureBlobAction.READ, key, sizeBytes, Math.min(sizeBytes, OBJECT_BYTES_MAX));
        String name = name(key, call);
        byte[] bytes = caller.call(call, container -> {
            try {
                return download(container, name, new BlobRange(position, (long) sizeBytes));
            } catch (RuntimeException failed) {
                if (AzureFailures.codeOf(failed).equals("InvalidRange")) {
                    return new byte[0];
                }
                throw failed;
            }
        });
        return bytes.length > sizeBytes ? Arrays.copyOf(bytes, sizeBytes) : bytes;
    }

    /** Only the library's asynchronous client hands over the bytes without a copy. It runs on this thread too. */
    private byte[] download(BlobContainerClientBuilder container, String name, BlobRange range) {
        BlobDownloadAsyncResponse answer = container
                .buildAsyncClient()
                .getBlobAsyncClient(name)
                .downloadStreamWithResponse(range, new DownloadRetryOptions().setMaxRetryRequests(0), null, false)
                .block();
        // Another server's page would count as a damaged object.
        if (answer.getDeserializedHeaders().getBlobType() == null) {
            throw new UncheckedIOException(new AzureTransferException(AzureFailures.notAzure(caller.address())));
        }
        if (!CloudObjectChecks.beginsAt(
                answer.getHeaders().getValue(HttpHeaderName.CONTENT_RANGE), range.getOffset())) {
            throw new UncheckedIOException(new AzureTransferException(CloudObjectChecks.RANGE_IGNORED));
        }
        return answer.getValue().single().block().array();
    }

    @Override
    public List<Listed> list(String prefix, String afterKey) throws ObjectStoreException {
        CloudObjectChecks.requireInside(prefix, caller.address().toString());
        return lister.listInOrder(prefix, afterKey);
    }

    @Override
    public NamePage listNames(String folder, String namePrefix, Optional<String> from) throws ObjectStoreException {
        CloudObjectChecks.requireInside(folder, caller.address().toString());
        return lister.listNames(folder, namePrefix, from);
    }

    /** No request is on its way any more when this method returns. The first failure ends it. */
    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        for (String key : keys) {
            name(key, deletionOf(key));
        }
        Optional<ObjectStoreException> failure = keys.stream()
                .gather(Gatherers.mapConcurrent(DELETIONS_AT_ONCE, this::failureToDelete))
                .filter(Optional::isPresent)
                .map(Optional::orElseThrow)
                .findFirst();
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private static BlobCall deletionOf(String key) {
        return new BlobCall(AzureBlobAction.DELETE, key, 0, 0);
    }

    private Optional<ObjectStoreException> failureToDelete(String key) {
        try {
            BlobCall call = deletionOf(key);
            String name = name(key, call);
            caller.call(call, container -> deleteIfPresent(container, name));
            return Optional.empty();
        } catch (ObjectStoreException failed) {
            return Optional.of(failed);
        }
    }

    /** The library's own method of this kind would take a missing container for a missing blob. */
    private static boolean deleteIfPresent(BlobContainerClientBuilder container, String name) {
        try {
            container.buildClient().getBlobClient(name).delete();
            return true;
        } catch (RuntimeException failed) {
            if (AzureFailures.codeOf(failed).equals("BlobNotFound")) {
                return false;
            }
            throw failed;
        }
    }

    /** Azure reads a backslash as a slash, and drops a dot at the end of a folder, so such a key would name another. */
    private String name(String key, BlobCall call) throws ObjectStoreException {
        CloudObjectChecks.requireInside(key, caller.address().toString());
        if (key.isEmpty() || key.contains("\\") || (key + "/").contains("./")) {
            throw caller.unavailable(call, "a name in Azure must not be empty, have a backslash or end with a dot");
        }
        return caller.address().location().prefix() + key;
    }

    @Override
    public void close() {
        caller.close();
    }
}
