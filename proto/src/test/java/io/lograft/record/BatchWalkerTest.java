package io.lograft.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Where the walker stops, and how much it reads. */
class BatchWalkerTest {
    private static final int WINDOW_BYTES = 8 << 10;

    private final List<Integer> reads = new ArrayList<>();

    private static byte[] file(int... valueSizes) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        for (int size : valueSizes) {
            BatchBuilder builder = new BatchBuilder(1 << 20);
            builder.append(1, null, new byte[size]);
            file.writeBytes(builder.build(BatchOptions.idempotent(Compression.NONE, 1, (short) 0, 0)));
        }
        return file.toByteArray();
    }

    private BatchWalker<RuntimeException> walker(byte[] file, long endPosition) {
        return new BatchWalker<>(
                (target, position) -> {
                    reads.add(target.remaining());
                    int count = (int) Math.min(target.remaining(), file.length - position);
                    target.put(file, (int) position, count);
                    return count;
                },
                at -> at.load(BatchHeader.SIZE_BYTES) && at.statedSizeBytes() <= at.bytesLeft() ? null : "cut",
                0,
                endPosition,
                WINDOW_BYTES);
    }

    @Test
    void stopsForGoodWhereThePolicyFindsDamage() {
        byte[] file = file(10, 10);
        BatchWalker<RuntimeException> walker = walker(file, file.length - 1);

        assertThat(walker.next()).isTrue();
        assertThat(walker.copy()).isEqualTo(ByteBuffer.wrap(file(10)));
        assertThat(walker.next()).isFalse();
        assertThat(walker.next()).isFalse();
        assertThat(walker.damage()).isEqualTo("cut");
        assertThat(walker.position()).isEqualTo(file.length / 2);
    }

    @Test
    void readsOnlyTheHeadersOfLargeBatches() {
        byte[] file = file(50_000, 50_000, 50_000);
        BatchWalker<RuntimeException> walker = walker(file, file.length);
        int count = 0;
        while (walker.next()) {
            count++;
        }

        assertThat(count).isEqualTo(3);
        assertThat(walker.damage()).isNull();
        assertThat(reads).containsExactly(4 << 10, BatchHeader.SIZE_BYTES, BatchHeader.SIZE_BYTES);
    }

    @Test
    void verifiesLargeBatchesWithinItsWindow() {
        byte[] file = file(50_000, 50_000, 10);
        file[80_000] ^= 1;
        BatchWalker<RuntimeException> walker = walker(file, file.length);
        List<Boolean> valid = new ArrayList<>();
        while (walker.next()) {
            valid.add(walker.hasValidChecksum(walker.header()));
        }

        assertThat(valid).containsExactly(true, false, true);
        assertThat(reads).allMatch(count -> count <= WINDOW_BYTES);
    }

    @Test
    void aBatchThatIsTruncatedDuringTheWalkIsNotValid() {
        byte[] file = file(50_000);
        BatchWalker<RuntimeException> walker = walker(Arrays.copyOf(file, 20_000), file.length);

        assertThat(walker.next()).isTrue();
        assertThat(walker.hasValidChecksum(walker.header())).isFalse();
    }
}
