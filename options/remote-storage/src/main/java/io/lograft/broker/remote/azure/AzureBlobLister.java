package io.lograft.broker.remote.azure;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.rest.PagedResponse;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.ListBlobsOptions;
import io.lograft.broker.remote.azure.AzureContainerCaller.BlobCall;
import io.lograft.broker.remote.cloud.CloudFailureText;
import io.lograft.broker.remote.cloud.CloudObjectStore.NamePage;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists the blobs of a container. Callers delete what is listed, and take what is not listed for absent. So an answer
 * with a name outside the prefix, or out of order, fails the call.
 */
final class AzureBlobLister {
    /** A page has up to a thousand names of 1,024 characters, each with its properties and metadata. */
    private static final int PAGE_BYTES_MAX = 16 << 20;

    /** @param marker where the listing continues; empty at its end */
    private record BlobPage(List<BlobItem> blobs, Optional<String> marker) {}

    private final AzureContainerCaller caller;
    private final AzureNamespaceGuard namespace;
    private final String root;

    AzureBlobLister(AzureContainerCaller caller, AzureNamespaceGuard namespace) {
        this.caller = caller;
        this.namespace = namespace;
        this.root = caller.address().location().prefix();
    }

    /** Lists as {@link ObjectStore#list} does. Azure may end a page early, even with no blob, so pages are joined. */
    List<Listed> listInOrder(String prefix, String afterKey) throws ObjectStoreException {
        BlobCall call = callFor(prefix);
        namespace.requireFlat(call);
        String after = root + afterKey;
        // The listing includes the name at which it starts, so one more is asked for.
        ListBlobsOptions options = optionsFor(prefix)
                .setStartFrom(afterKey.compareTo(prefix) > 0 ? after : null)
                .setMaxResultsPerPage(ObjectStore.KEYS_MAX + 1);
        List<Listed> found = new ArrayList<>();
        String previous = "";
        Optional<String> marker = Optional.empty();
        do {
            BlobPage page = fetch(call, options, marker);
            for (BlobItem blob : page.blobs()) {
                String name = blob.getName();
                if (isFolder(blob)) {
                    namespace.requireFlatDespiteFolder(call);
                }
                if (name.compareTo(previous) <= 0) {
                    throw caller.unavailable(call, "the store does not list its blobs in the order of their names");
                }
                previous = name;
                // An older server ignores where the listing should start.
                if (name.compareTo(after) > 0 && isObject(blob) && found.size() < ObjectStore.KEYS_MAX) {
                    found.add(new Listed(
                            name.substring(root.length()), blob.getProperties().getContentLength()));
                }
            }
            marker = page.marker();
        } while (marker.isPresent() && found.size() < ObjectStore.KEYS_MAX);
        return found;
    }

    /** Lists one page by Azure's own markers, which works with every kind of namespace. */
    NamePage listNames(String folder, String namePrefix, Optional<String> from) throws ObjectStoreException {
        BlobPage page = fetch(
                callFor(folder), optionsFor(folder + namePrefix).setMaxResultsPerPage(ObjectStore.KEYS_MAX), from);
        return new NamePage(
                page.blobs().stream()
                        .filter(AzureBlobLister::isObject)
                        .map(blob -> blob.getName().substring(root.length() + folder.length()))
                        .toList(),
                page.marker());
    }

    private static BlobCall callFor(String prefix) {
        return new BlobCall(AzureBlobAction.LIST, prefix.isEmpty() ? "the objects" : prefix, 0, PAGE_BYTES_MAX);
    }

    private ListBlobsOptions optionsFor(String prefix) {
        return new ListBlobsOptions()
                .setPrefix(root.isEmpty() && prefix.isEmpty() ? null : root + prefix)
                .setDetails(new BlobListDetails().setRetrieveMetadata(true));
    }

    private BlobPage fetch(BlobCall call, ListBlobsOptions options, Optional<String> marker)
            throws ObjectStoreException {
        BlobPage page = caller.call(call, container -> {
            PagedResponse<BlobItem> answer = container
                    .buildClient()
                    .listBlobs(options, marker.orElse(null), null)
                    .iterableByPage()
                    .iterator()
                    .next();
            // The library would read any JSON object as an empty listing.
            if (!String.valueOf(answer.getHeaders().getValue(HttpHeaderName.CONTENT_TYPE))
                    .contains("xml")) {
                throw new UncheckedIOException(new AzureTransferException(AzureFailures.notAzure(caller.address())));
            }
            return new BlobPage(
                    answer.getValue(),
                    Optional.ofNullable(answer.getContinuationToken()).filter(next -> !next.isEmpty()));
        });
        String prefix = options.getPrefix() == null ? "" : options.getPrefix();
        if (!page.blobs().stream().allMatch(blob -> isIn(prefix, blob))) {
            throw caller.unavailable(call, AzureFailures.notAzure(caller.address()));
        }
        if (marker.isPresent() && marker.equals(page.marker())) {
            throw caller.unavailable(call, CloudFailureText.NO_CONTINUATION);
        }
        return page;
    }

    private static boolean isIn(String prefix, BlobItem blob) {
        return blob.getName() != null
                && blob.getName().startsWith(prefix)
                && blob.getProperties() != null
                && blob.getProperties().getContentLength() != null;
    }

    /** Returns false for folders, and for the empty blobs by which tools mark them. */
    private static boolean isObject(BlobItem blob) {
        return !blob.getName().endsWith("/") && !isFolder(blob);
    }

    private static boolean isFolder(BlobItem blob) {
        return blob.getMetadata() != null
                && Boolean.parseBoolean(blob.getMetadata().get("hdi_isfolder"));
    }
}
