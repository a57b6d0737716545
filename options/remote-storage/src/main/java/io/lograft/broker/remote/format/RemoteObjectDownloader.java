package io.lograft.broker.remote.format;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Downloads and verifies a partition's data from remote storage: manifests (lists of uploaded objects), pages of those
 * lists, and each object's index and chunks of batches. Thread-safe.
 */
public record RemoteObjectDownloader(AsyncObjectStore store) {
    /** How many pages of pages are downloaded at a time. */
    private static final int PARALLEL_PAGES_MAX = 16;

    /** Downloads a manifest, and replaces its pages of pages with their entries. So each of its pages lists data objects. */
    public CompletableFuture<RemoteManifest> manifest(String key) {
        return storedManifest(key)
                .thenCompose(stored ->
                        expand(stored.held().entries()).thenCombine(expand(stored.entries()), stored::withEntries));
    }

    /** Like {@link #manifest}, but a page of pages that is missing or damaged keeps its entry, as any other page does. */
    public CompletableFuture<RemoteManifest> manifestDespiteLostPages(String key) {
        Set<RemoteObject> lost = ConcurrentHashMap.newKeySet();
        Function<RemoteObject, CompletableFuture<List<RemoteObject>>> download = page -> unlessLost(matchingPage(page))
                .thenApply(entries -> entries.orElseGet(() -> {
                    lost.add(page);
                    return List.of(page);
                }));
        return storedManifest(key)
                .thenCompose(stored -> expand(stored.held().entries(), lost, download)
                        .thenCombine(expand(stored.entries(), lost, download), stored::withEntries));
    }

    /** Downloads a manifest as it is stored. Its size is nearly the same for any length of history. */
    public CompletableFuture<RemoteManifest> storedManifest(String key) {
        return decoded(store.get(key), bytes -> RemoteManifestCodec.decode(key, bytes));
    }

    /** Returns the pages that a manifest references, but that {@link #manifest} leaves out. */
    public CompletableFuture<List<RemoteObject>> nestedPages(String manifestKey) {
        List<RemoteObject> pages = new ArrayList<>();
        return storedManifest(manifestKey)
                .thenCompose(stored -> expand(stored.referencedEntries(), Set.of(), page -> {
                    pages.add(page);
                    return matchingPage(page);
                }))
                .thenApply(expanded -> pages);
    }

    private CompletableFuture<List<RemoteObject>> expand(List<RemoteObject> entries) {
        return expand(entries, Set.of(), this::matchingPage);
    }

    private CompletableFuture<List<RemoteObject>> expand(
            List<RemoteObject> entries,
            Set<RemoteObject> skipped,
            Function<RemoteObject, CompletableFuture<List<RemoteObject>>> download) {
        Map<RemoteObject, CompletableFuture<List<RemoteObject>>> downloads = new LinkedHashMap<>();
        entries.stream()
                .filter(entry -> entry.isPageOfPages() && !skipped.contains(entry))
                .limit(PARALLEL_PAGES_MAX)
                .forEach(page -> downloads.put(page, download.apply(page)));
        if (downloads.isEmpty()) {
            return CompletableFuture.completedFuture(entries);
        }
        return CompletableFuture.allOf(downloads.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> expand(
                        entries.stream()
                                .flatMap(entry -> downloads.containsKey(entry)
                                        ? downloads.get(entry).resultNow().stream()
                                        : Stream.of(entry))
                                .toList(),
                        skipped,
                        download));
    }

    /** Downloads a page, and reports it as damaged unless its entries have the offsets and the level that they should. */
    public CompletableFuture<List<RemoteObject>> matchingPage(RemoteObject page) {
        return decoded(store.get(page.key()), bytes -> {
            List<RemoteObject> entries = RemoteManifestCodec.decodePage(page.key(), bytes);
            if (entries.isEmpty()
                    || entries.getFirst().baseOffset() != page.baseOffset()
                    || entries.getLast().nextOffset() != page.nextOffset()
                    || entries.stream().anyMatch(entry -> entry.level() != page.level() - 1)) {
                throw ObjectStoreException.damaged(page.key(), "it does not match its entry in the manifest");
            }
            return entries;
        });
    }

    public CompletableFuture<List<RemoteObject>> page(RemoteObject page) {
        return page(page.key());
    }

    public CompletableFuture<List<RemoteObject>> page(String key) {
        return decoded(store.get(key), bytes -> RemoteManifestCodec.decodePage(key, bytes));
    }

    /** The objects of these entries, with each page replaced by those that it lists. One page at a time. */
    public CompletableFuture<List<RemoteObject>> objects(List<RemoteObject> entries) {
        return expand(entries).thenCompose(this::objectsOfExpanded);
    }

    private CompletableFuture<List<RemoteObject>> objectsOfExpanded(List<RemoteObject> entries) {
        List<RemoteObject> objects = new ArrayList<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (RemoteObject entry : entries) {
            done = entry.isPage()
                    ? done.thenCompose(before -> page(entry)).thenAccept(objects::addAll)
                    : done.thenRun(() -> objects.add(entry));
        }
        return done.thenApply(all -> objects);
    }

    public CompletableFuture<RemoteObjectIndex> index(RemoteObject object) {
        return decoded(
                store.get(object.key(), object.sizeBytes(), object.indexBytes()),
                bytes -> RemoteObjectIndex.decode(object.key(), bytes));
    }

    public CompletableFuture<ByteBuffer> chunk(RemoteObject object, RemoteObjectIndex.Chunk chunk) {
        return range(object, chunk.position(), chunk.sizeBytes(), bytes -> chunk.verified(object.key(), bytes));
    }

    /** Downloads some of an object's batches, whose checksums the verifier knows. */
    public CompletableFuture<ByteBuffer> range(
            RemoteObject object, long position, int sizeBytes, AsyncObjectStore.Decoder<ByteBuffer> verifier) {
        return decoded(store.get(object.key(), position, sizeBytes), verifier);
    }

    /** An object's index, and all its batches unless a chunk is damaged. */
    public record Content(RemoteObjectIndex index, Optional<ByteBuffer> batches) {}

    /** Downloads the batches and the index of a small object with one request. */
    public CompletableFuture<Content> content(RemoteObject object) {
        int sizeBytes = Math.toIntExact(object.sizeBytes());
        return decoded(store.get(object.key(), 0, sizeBytes + object.indexBytes()), bytes -> {
            RemoteObjectIndex index = RemoteObjectIndex.decode(
                    object.key(), Arrays.copyOfRange(bytes, Math.min(sizeBytes, bytes.length), bytes.length));
            ByteBuffer batches = ByteBuffer.wrap(Arrays.copyOf(bytes, sizeBytes));
            boolean isIntact = index.chunks().stream().allMatch(chunk -> chunk.isIntactIn(batches));
            return new Content(index, isIntact ? Optional.of(batches) : Optional.empty());
        });
    }

    /** The entry of an object that was found without a manifest. An object does not know when it was uploaded. */
    public CompletableFuture<RemoteObject> open(ObjectStore.Listed listed, long uploadedMs) {
        String key = listed.key();
        long baseOffset = RemoteObjectKeys.parse(key).orElseThrow().number();
        BiFunction<RemoteObjectTrailer, List<RemoteObjectIndex.Chunk>, RemoteObject> entry =
                (sizes, chunks) -> new RemoteObject(
                        key,
                        baseOffset,
                        chunks.stream()
                                .mapToLong(RemoteObjectIndex.Chunk::nextOffset)
                                .max()
                                .orElse(-1),
                        sizes.sizeBytes(),
                        sizes.indexBytes(),
                        sizes.producerBytes(),
                        chunks.stream()
                                .mapToLong(RemoteObjectIndex.Chunk::maxTimestampMs)
                                .max()
                                .orElse(-1),
                        uploadedMs);
        long position = Math.max(0, listed.sizeBytes() - RemoteObjectTrailer.SIZE_BYTES);
        return decoded(
                        store.get(key, position, RemoteObjectTrailer.SIZE_BYTES),
                        bytes -> RemoteObjectTrailer.decode(ByteBuffer.wrap(bytes), listed.sizeBytes())
                                .orElseThrow(() -> ObjectStoreException.damaged(key, "it has no trailer")))
                .thenCompose(sizes ->
                        index(entry.apply(sizes, List.of())).thenApply(index -> entry.apply(sizes, index.chunks())));
    }

    /** Returns true if a page is intact, or if an object exists and has its size. That takes one small request. */
    public CompletableFuture<Boolean> isPresent(RemoteObject entry) {
        if (entry.isPage()) {
            return unlessLost(page(entry)).thenApply(Optional::isPresent);
        }
        // Of the two bytes, an object of the right size has only the first.
        return unlessLost(store.get(entry.key(), entry.storedBytes() - 1, 2))
                .thenApply(end -> end.isPresent() && end.get().length == 1);
    }

    /** Maps a download that fails for a missing or damaged object to an empty result. */
    public static <T> CompletableFuture<Optional<T>> unlessLost(CompletableFuture<T> download) {
        return download.thenApply(Optional::of)
                .exceptionallyCompose(failure -> ObjectStoreException.isLoss(failure)
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Waits in a task for a download. The result is empty if the object is missing or damaged. */
    public static <T> Optional<T> awaitUnlessLost(CompletableFuture<T> download) {
        return Task.await(unlessLost(download));
    }

    /** The producers at the end of an object. */
    public CompletableFuture<List<ProducerStates.Entry>> producers(RemoteObject object) {
        return decoded(
                store.get(object.key(), object.producersPosition(), object.producerBytes()),
                bytes -> ProducerSnapshotCodec.decode(bytes)
                        .orElseThrow(() -> ObjectStoreException.damaged(
                                object.key(), "the checksum of the producers does not match")));
    }

    private static <T> CompletableFuture<T> decoded(
            CompletableFuture<byte[]> bytes, AsyncObjectStore.Decoder<T> decoder) {
        return bytes.thenApply(decoder::decode);
    }
}
