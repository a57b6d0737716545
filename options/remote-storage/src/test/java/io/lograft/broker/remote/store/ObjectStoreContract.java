package io.lograft.broker.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What every {@link ObjectStore} does. */
public abstract class ObjectStoreContract {
    /** Returns the store under test. It starts empty, and every call within one test returns the same store. */
    protected abstract ObjectStore store();

    private void put(String key, String... parts) throws ObjectStoreException {
        store().put(key, Stream.of(parts).map(StandardCharsets.UTF_8::encode).toList());
    }

    @Test
    public void readsAnObjectWholeOrInRanges() throws ObjectStoreException {
        put("a/b", "012", "", "3456");

        assertThat(store().get("a/b")).asString().isEqualTo("0123456");
        assertThat(store().get("a/b", 2, 3)).asString().isEqualTo("234");
        assertThat(store().get("a/b", 5, 10)).asString().isEqualTo("56");
        assertThat(store().get("a/b", 9, 10)).isEmpty();
    }

    @Test
    public void namesAMissingObject() {
        assertThatThrownBy(() -> store().get("a/none"))
                .hasMessageContaining("a/none")
                .extracting(failure -> ((ObjectStoreException) failure).kind())
                .isEqualTo(ObjectStoreException.Kind.MISSING);
    }

    @Test
    public void listsInOrderBelowAPrefixAndAfterAKey() throws ObjectStoreException {
        for (String key : List.of("t/10/a", "t/1/b", "t/1/a", "u/1/a")) {
            put(key, "xy");
        }

        assertThat(store().list("t/1/", ""))
                .containsExactly(new ObjectStore.Listed("t/1/a", 2), new ObjectStore.Listed("t/1/b", 2));
        assertThat(store().list("", "t/1/a")).map(ObjectStore.Listed::key).containsExactly("t/1/b", "t/10/a", "u/1/a");
        assertThat(store().list("v/", "")).isEmpty();
    }

    @Test
    public void writesALargeObjectFromBuffersThatStayAsTheyAre() throws ObjectStoreException {
        byte[] bytes = new byte[3 << 20];
        new Random(1).nextBytes(bytes);
        List<ByteBuffer> parts = List.of(
                ByteBuffer.wrap(bytes, 0, 100).asReadOnlyBuffer(), ByteBuffer.wrap(bytes, 100, bytes.length - 100));

        store().put("large", parts);

        assertThat(parts).map(ByteBuffer::position).containsExactly(0, 100);
        assertThat(store().get("large")).isEqualTo(bytes);
        assertThat(store().get("large", 1 << 20, Integer.MAX_VALUE))
                .isEqualTo(Arrays.copyOfRange(bytes, 1 << 20, bytes.length));
    }

    @Test
    public void deletesWhatExistsAndIgnoresTheRest() throws ObjectStoreException {
        put("t/1/a", "x");
        put("t/2/a", "x");

        store().delete(List.of("t/1/a", "t/3/a"));

        assertThat(store().list("", "")).map(ObjectStore.Listed::key).containsExactly("t/2/a");
    }
}
