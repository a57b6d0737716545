package io.lograft.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What becomes of Kafka's batches on their way. */
class ChunkBuilderTest {

    private static RecordBatch batch(long baseOffset, int records) {
        BatchBuilder builder = new BatchBuilder(10_000);
        for (int i = 0; i < records; i++) {
            builder.append(i, new byte[] {1}, new byte[] {2});
        }
        RecordBatch batch = RecordBatch.of(builder.build(BatchOptions.idempotent(Compression.GZIP, 5, (short) 2, 7)));
        batch.assign(baseOffset, 33);
        return batch;
    }

    /** Offsets and number of records of each batch; all of them are such as a leader takes. */
    private static List<String> shape(ByteBuffer chunk) {
        List<String> shape = new ArrayList<>();
        BatchReader batches = BatchReader.over(chunk);
        while (batches.advance()) {
            RecordBatch batch = batches.batch();
            assertThat(BatchValidator.forOtherLogs(1 << 20).check(batch)).isEmpty();
            shape.add(batch.baseOffset() + "-" + batch.lastOffset() + ": " + batch.recordCount());
        }
        assertThat(batches.fault()).isEmpty();
        return shape;
    }

    @Test
    void offsetsStayAndGapsAreFilled() {
        ChunkBuilder builder = new ChunkBuilder(0);
        builder.add(batch(10, 3));
        builder.add(batch(13, 2));
        builder.add(batch(20, 1));
        builder.fillTo(25);
        assertThat(shape(builder.take()))
                .containsExactly("0-9: 0", "10-12: 3", "13-14: 2", "15-19: 0", "20-20: 1", "21-24: 0");
        assertThat(builder.isEmpty()).isTrue();
        assertThat(builder.nextOffset()).isEqualTo(25);
    }

    @Test
    void aGapMayBeLongerThanABatchCanBe() {
        ChunkBuilder builder = new ChunkBuilder(0);
        builder.fillTo(5_000_000_000L);
        assertThat(shape(builder.take()))
                .containsExactly("0-2147483646: 0", "2147483647-4294967293: 0", "4294967294-4999999999: 0");
    }

    @Test
    void aBatchThatBeginsWithinTheOneBeforeIsRefused() {
        ChunkBuilder builder = new ChunkBuilder(11);
        assertThatThrownBy(() -> builder.add(batch(10, 3)))
                .hasMessageContaining("begins at offset 10")
                .hasMessageContaining("ends at 11");
    }
}
