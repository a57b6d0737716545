package io.lograft.broker.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A bucket without a trace of the cluster's uploads is neither written to, nor taken for one that has lost them. */
final class WrongBucketGuardTest {
    private static final List<ByteBuffer> BYTE = List.of(ByteBuffer.allocate(1));
    private static final String MANIFEST = "cluster/topic/0/1.manifest";

    private final MemoryStore bucket = new MemoryStore();
    private final List<String> manifests = new ArrayList<>();
    private final ObjectStore store = new WrongBucketGuard(bucket, manifests::stream, () -> "cluster/leases/");

    @Test
    void anyBucketServesTheFirstUpload() throws ObjectStoreException {
        store.put(MANIFEST, BYTE);

        assertThat(bucket.objects).containsOnlyKeys(MANIFEST);
    }

    @Test
    void aBucketWithOnlyOtherObjectsIsRefused() throws ObjectStoreException {
        manifests.add(MANIFEST);
        bucket.put("other-cluster/topic/0/1.manifest", BYTE);

        assertThatThrownBy(() -> store.put("cluster/new/0/1.log", BYTE))
                .hasMessageContainingAll("correct the URL", "cluster/topic/0/");
        assertThatThrownBy(() -> store.get(MANIFEST)).matches(failure -> !ObjectStoreException.isLoss(failure));
        assertThat(bucket.objects).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster/leases/any", "cluster/topic/0/any"})
    void oneTraceEndsTheGuard(String key) throws ObjectStoreException {
        manifests.add(MANIFEST);
        bucket.put(key, BYTE);

        assertThatThrownBy(() -> store.get(MANIFEST)).matches(ObjectStoreException::isLoss);
        bucket.objects.clear();
        store.put(MANIFEST, BYTE);
        assertThat(bucket.objects).containsOnlyKeys(MANIFEST);
    }
}
