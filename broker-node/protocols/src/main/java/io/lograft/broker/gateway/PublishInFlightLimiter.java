package io.lograft.broker.gateway;

import io.lograft.client.ProducerRecord;
import io.lograft.record.RecordHeader;
import java.util.concurrent.Semaphore;

/**
 * Limits the in-flight bytes of the gRPC Publish streams that share one producer inside the broker. Clients without an
 * SDK write records through such streams. Thread-safe; calls may block.
 */
final class PublishInFlightLimiter {
    private static final int OVERHEAD_BYTES = 100;

    private final int totalBytes;
    private final Semaphore free;

    PublishInFlightLimiter(int totalBytes) {
        this.totalBytes = totalBytes;
        this.free = new Semaphore(totalBytes, true);
    }

    /**
     * Blocks until the record's bytes are free, and returns the number reserved. An oversized record reserves the whole
     * limit.
     */
    int take(ProducerRecord record) throws InterruptedException {
        int size = (int) Math.min(totalBytes, sizeBytes(record));
        free.acquire(size);
        return size;
    }

    void free(int sizeBytes) {
        free.release(sizeBytes);
    }

    private static long sizeBytes(ProducerRecord record) {
        long size = OVERHEAD_BYTES + length(record.key()) + length(record.value());
        for (RecordHeader header : record.headers()) {
            size += OVERHEAD_BYTES + header.key().length() + length(header.value());
        }
        return size;
    }

    private static long length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
