package io.lograft.broker.remote.inspect;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.CheckedStore;
import io.lograft.proto.v1.ProbeStorageRequest;
import io.lograft.proto.v1.ProbeStorageResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Tests whether this broker can use remote storage, by writing, reading and deleting a test object. This is one
 * broker's part of an {@link ObjectStoreAccessCheck}. The test object has the key
 * {@code CLUSTER-ID/check/CHECK-ID/BROKER-ID}. Blocking; thread-safe.
 *
 * @param url the URL of the object store; empty if this broker has none
 */
public record ObjectStoreProbe(BrokerId self, String url, AsyncObjectStore store, Clock clock) {
    private static final long REQUEST_SECONDS = 20;

    /** A step has two requests at most. */
    public static final long STEP_MS_MAX = 2 * REQUEST_SECONDS * 1_000;

    /** Runs the requested step. A failure of the store is reported in the response. */
    public ProbeStorageResponse runStep(String clusterId, ProbeStorageRequest request) {
        ProbeStorageResponse.Builder response = ProbeStorageResponse.newBuilder();
        CheckedStore.Builder result =
                response.getStoreBuilder().setBrokerId(self.value()).setUrl(url);
        String folder = clusterId + "/check/" + HexFormat.of().toHexDigits(request.getCheckId()) + "/";
        String key = folder + self.value();
        try {
            switch (request.getStep()) {
                case STEP_WRITE ->
                    timed(() -> store.put(key, List.of(ByteBuffer.wrap(content(key)))), result::setWriteMs);
                case STEP_READ -> {
                    read(key, result);
                    response.addAllSeenBrokers(writers(folder, timed(() -> store.list(folder, ""), result::setListMs)));
                }
                case STEP_DELETE -> timed(() -> store.delete(List.of(key)), result::setDeleteMs);
                case STEP_UNSPECIFIED, UNRECOGNIZED -> result.setFailure("the check has an unknown step");
            }
        } catch (ObjectStoreException failed) {
            result.setFailure(failed.getMessage());
        }
        return response.build();
    }

    private static byte[] content(String key) {
        return ("\"lograft storage check\" wrote " + key + ". You can delete it.\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Consumers read ranges, which not every store or proxy supports. */
    private void read(String key, CheckedStore.Builder result) throws ObjectStoreException {
        byte[] written = content(key);
        byte[] read = timed(() -> store.get(key, 1, written.length - 2), result::setReadMs);
        if (!Arrays.equals(read, Arrays.copyOfRange(written, 1, written.length - 1))) {
            result.clearReadMs();
            throw ObjectStoreException.damaged(key, "a range of it has other bytes than were written");
        }
    }

    private static List<Integer> writers(String folder, List<ObjectStore.Listed> listing) {
        return listing.stream()
                .map(listed -> listed.key().substring(folder.length()))
                .filter(name -> name.matches("[0-9]{1,10}"))
                .map(name -> (int) Long.parseLong(name))
                .toList();
    }

    private <T> T timed(Supplier<CompletableFuture<T>> request, LongConsumer durationMs) throws ObjectStoreException {
        long beginMs = clock.nowMs();
        T response = ObjectStoreRequestAwaiter.await(request.get(), REQUEST_SECONDS);
        durationMs.accept(clock.nowMs() - beginMs);
        return response;
    }
}
