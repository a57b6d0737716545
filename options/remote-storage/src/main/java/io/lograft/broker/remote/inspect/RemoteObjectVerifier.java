package io.lograft.broker.remote.inspect;

import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.format.RemoteObjectTrailer;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Verifies one log object in remote storage: downloads its index and batches, and compares them with the object's entry
 * in the partition's manifest (its list of objects). The methods that verify block.
 */
record RemoteObjectVerifier(AsyncObjectStore store, RemoteObject object) {
    /** Requests all that follows the object's batches, without blocking. */
    CompletableFuture<byte[]> requestFooter() {
        // One more byte shows an object that is too long.
        return store.get(object.key(), object.sizeBytes(), footerBytes() + 1);
    }

    private int footerBytes() {
        return object.indexBytes() + object.producerBytes() + RemoteObjectTrailer.SIZE_BYTES;
    }

    /** Verifies the object's size and all that follows its batches, from the result of {@link #requestFooter}. */
    RemoteObjectIndex footer(CompletableFuture<byte[]> request) throws ObjectStoreException {
        String key = object.key();
        int producersEnd = object.indexBytes() + object.producerBytes();
        int footerBytes = footerBytes();
        byte[] footer = ObjectStoreRequestAwaiter.await(request);
        if (footer.length != footerBytes) {
            throw ObjectStoreException.damaged(
                    key,
                    "it is " + (footer.length < footerBytes ? "shorter" : "longer") + " than the "
                            + object.storedBytes() + " bytes that were uploaded");
        }
        RemoteObjectTrailer expected =
                new RemoteObjectTrailer(object.sizeBytes(), object.indexBytes(), object.producerBytes());
        ByteBuffer trailer = ByteBuffer.wrap(footer, producersEnd, RemoteObjectTrailer.SIZE_BYTES);
        if (!RemoteObjectTrailer.decode(trailer, object.storedBytes()).equals(Optional.of(expected))) {
            throw ObjectStoreException.damaged(key, "its trailer does not match the manifest");
        }
        if (ProducerSnapshotCodec.decode(Arrays.copyOfRange(footer, object.indexBytes(), producersEnd))
                .isEmpty()) {
            throw ObjectStoreException.damaged(key, "the checksum of the producers does not match");
        }
        RemoteObjectIndex index = RemoteObjectIndex.decode(key, Arrays.copyOf(footer, object.indexBytes()));
        if (index.chunks().isEmpty() || index.chunks().getLast().nextOffset() != object.nextOffset()) {
            throw ObjectStoreException.damaged(key, "its batches do not end before offset " + object.nextOffset());
        }
        return index;
    }

    /** Downloads these chunks at the same time, and verifies each batch in them. */
    void batches(List<RemoteObjectIndex.Chunk> chunks) throws ObjectStoreException {
        List<CompletableFuture<ByteBuffer>> downloads = chunks.stream()
                .map(chunk -> new RemoteObjectDownloader(store).chunk(object, chunk))
                .toList();
        // All requests end first, so that those of damaged objects do not pile up.
        ObjectStoreRequestAwaiter.await(CompletableFuture.allOf(downloads.toArray(CompletableFuture[]::new)));
    }
}
