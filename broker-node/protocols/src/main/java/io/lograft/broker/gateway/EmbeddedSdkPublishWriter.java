package io.lograft.broker.gateway;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantByteBudget;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.NamedProducer;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.client.SendCallback;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.record.RecordHeader;
import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * Writes the records that a client sends on one gRPC Publish stream, using an SDK producer inside the broker. A write
 * blocks while the client's tenant has used up its share of that producer's in-flight bytes.
 *
 * <p>If a topic does not exist, further records for it fail at once for a second, instead of each waiting for a lookup.
 * This shortcut is not used for a named producer (one that avoids duplicates under a name that the client chose),
 * because such a producer already fails all further records for that topic.
 */
final class EmbeddedSdkPublishWriter implements PublishStreamWriter {
    private static final int OVERHEAD_BYTES = 100;
    private static final long MISSING_NS = 1_000_000_000;
    private static final Missing NONE_MISSING = new Missing("", 0);

    private final TenantByteBudget.Claim bytes;
    private final Tenant tenant;
    private final ForwardedRequestTracker forwarded;
    private final Lograft cluster;
    private final Sender sender;
    private final Runnable closer;
    private final boolean isNamed;
    private final IntSupplier partitions;
    private volatile Missing missing = NONE_MISSING;

    /** A topic that was not there a moment ago. */
    private record Missing(String topic, long sinceNs) {}

    /** How a record is sent. */
    private interface Sender {
        void send(ProducerRecord record, long sequence, SendCallback callback);
    }

    private EmbeddedSdkPublishWriter(
            TenantByteBudget bytes,
            Tenant tenant,
            ForwardedRequestTracker forwarded,
            Lograft cluster,
            Sender sender,
            Runnable closer,
            boolean isNamed,
            IntSupplier partitions) {
        this.partitions = partitions;
        this.isNamed = isNamed;
        this.bytes = bytes.claim();
        this.tenant = tenant;
        this.forwarded = forwarded.forStream();
        this.cluster = cluster;
        this.sender = sender;
        this.closer = closer;
    }

    /** Creates a writer on the producer that all unnamed streams share. */
    static EmbeddedSdkPublishWriter plain(
            TenantByteBudget bytes,
            Tenant tenant,
            ForwardedRequestTracker forwarded,
            Lograft cluster,
            Producer shared) {
        return new EmbeddedSdkPublishWriter(
                bytes,
                tenant,
                forwarded,
                cluster,
                (record, sequence, callback) -> shared.send(record, callback),
                () -> {},
                false,
                () -> 0);
    }

    /** Creates a writer on a dedicated named producer, which is closed with the writer. */
    static EmbeddedSdkPublishWriter named(
            TenantByteBudget bytes,
            Tenant tenant,
            ForwardedRequestTracker forwarded,
            Lograft cluster,
            NamedProducer own,
            Runnable afterClosing) {
        Runnable closer = () -> {
            try {
                own.close(Duration.ZERO);
            } finally {
                afterClosing.run();
            }
        };
        return new EmbeddedSdkPublishWriter(
                bytes, tenant, forwarded, cluster, own::send, closer, true, own::partitionCount);
    }

    @Override
    public void write(ProducerRecord record, long sequence, ResultCallback onResult) throws InterruptedException {
        Missing last = missing;
        if (record.topic().equals(last.topic()) && System.nanoTime() - last.sinceNs() < MISSING_NS) {
            onResult.failed(new Failure(ErrorCode.UNKNOWN_TOPIC, "no topic '" + last.topic() + "' a moment ago"));
            return;
        }
        cluster.awaitMetadata();
        long size = sizeBytes(record);
        bytes.await(tenant, size);
        forwarded.write(record.topic(), callback -> sender.send(record, sequence, callback), (written, failure) -> {
            bytes.release(size);
            if (!isNamed && failure != null && failure.code() == ErrorCode.UNKNOWN_TOPIC) {
                missing = new Missing(record.topic(), System.nanoTime());
            }
            report(written, failure, onResult);
        });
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

    private static void report(RecordMetadata written, LograftException failure, ResultCallback onResult) {
        if (failure == null) {
            onResult.written(new SimpleApiBackend.Written(
                    written.partition(), written.offset(), written.timestampMs(), written.isDuplicate()));
        } else {
            onResult.failed(failure.failure());
        }
    }

    @Override
    public int partitionCount() {
        return partitions.getAsInt();
    }

    @Override
    public void close() {
        if (isNamed) {
            forwarded.abort();
        }
        bytes.close();
        closer.run();
    }
}
