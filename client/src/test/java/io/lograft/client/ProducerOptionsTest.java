package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.record.Compression;
import org.junit.jupiter.api.Test;

final class ProducerOptionsTest {
    @Test
    void aCodecEnlargesTheDefaultBatchAsFarAsTheBufferAllows() {
        assertThat(ProducerOptions.defaults().batchBytes()).isEqualTo(128 << 10);
        assertThat(withLz4().build().batchBytes()).isEqualTo(512 << 10);
        assertThat(withLz4().bufferBytes(128 << 10).build().batchBytes()).isEqualTo(128 << 10);
        assertThat(withLz4().batchBytes(16 << 10).build().batchBytes()).isEqualTo(16 << 10);
    }

    private static ProducerOptions.Builder withLz4() {
        return ProducerOptions.builder().compression(Compression.LZ4);
    }
}
