package io.lograft.broker.remote.inspect;

import io.lograft.broker.log.state.ProducerSnapshot;
import io.lograft.broker.remote.format.Downloads;
import io.lograft.broker.remote.format.ObjectIndex;
import io.lograft.broker.remote.format.ObjectTrailer;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.store.StoreCalls;
import io.lograft.broker.remote.store.StoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Downloads the parts of an object, and compares them with its entry in the manifest. Blocks. */
record ObjectVerifier(StoreCalls store, RemoteObject object) {
    /** Verifies the object's size and all that follows its batches, with one request. */
    ObjectIndex footer() throws StoreException {
        String key = object.key();
        int producersEnd = object.indexBytes() + object.producerBytes();
        int footerBytes = producersEnd + ObjectTrailer.SIZE_BYTES;
        // One more byte shows an object that is too long.
        byte[] footer = Awaited.answer(store.get(key, object.sizeBytes(), footerBytes + 1));
        if (footer.length != footerBytes) {
            throw StoreException.damaged(
                    key,
                    "it is " + (footer.length < footerBytes ? "shorter" : "longer") + " than the "
                            + object.storedBytes() + " bytes that were uploaded");
        }
        ObjectTrailer expected = new ObjectTrailer(object.sizeBytes(), object.indexBytes(), object.producerBytes());
        ByteBuffer trailer = ByteBuffer.wrap(footer, producersEnd, ObjectTrailer.SIZE_BYTES);
        if (!ObjectTrailer.decode(trailer, object.storedBytes()).equals(Optional.of(expected))) {
            throw StoreException.damaged(key, "its trailer does not match the manifest");
        }
        if (ProducerSnapshot.decode(Arrays.copyOfRange(footer, object.indexBytes(), producersEnd))
                .isEmpty()) {
            throw StoreException.damaged(key, "the checksum of the producers does not match");
        }
        ObjectIndex index = ObjectIndex.decode(key, Arrays.copyOf(footer, object.indexBytes()));
        if (index.chunks().isEmpty() || index.chunks().getLast().nextOffset() != object.nextOffset()) {
            throw StoreException.damaged(key, "its batches do not end before offset " + object.nextOffset());
        }
        return index;
    }

    /** Downloads these chunks at the same time, and verifies each batch in them. */
    void batches(List<ObjectIndex.Chunk> chunks) throws StoreException {
        List<CompletableFuture<ByteBuffer>> downloads = chunks.stream()
                .map(chunk -> new Downloads(store).chunk(object, chunk))
                .toList();
        // All requests end first, so that those of damaged objects do not pile up.
        Awaited.answer(CompletableFuture.allOf(downloads.toArray(CompletableFuture[]::new)));
    }
}
