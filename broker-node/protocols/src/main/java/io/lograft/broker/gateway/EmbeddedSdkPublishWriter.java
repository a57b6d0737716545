package io.lograft.broker.gateway;

import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.NamedProducer;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.client.SendCallback;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * Writes the records that a client sends on one gRPC Publish stream, using an SDK producer inside the broker. A write
 * blocks while that producer is at its limit of in-flight bytes.
 *
 * <p>If a topic does not exist, further records for it fail at once for a second, instead of each waiting for a lookup.
 * This shortcut is not used for a named producer (one that avoids duplicates under a name that the client chose),
 * because such a producer already fails all further records for that topic.
 */
final class EmbeddedSdkPublishWriter implements PublishStreamWriter {
    private static final long MISSING_NS = 1_000_000_000;
    private static final Missing NONE_MISSING = new Missing("", 0);

    private final PublishInFlightLimiter bytes;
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
            PublishInFlightLimiter bytes,
            ForwardedRequestTracker forwarded,
            Lograft cluster,
            Sender sender,
            Runnable closer,
            boolean isNamed,
            IntSupplier partitions) {
        this.partitions = partitions;
        this.isNamed = isNamed;
        this.bytes = bytes;
        this.forwarded = forwarded.forStream();
        this.cluster = cluster;
        this.sender = sender;
        this.closer = closer;
    }

    /** Creates a writer on the producer that all unnamed streams share. */
    static EmbeddedSdkPublishWriter plain(
            PublishInFlightLimiter bytes, ForwardedRequestTracker forwarded, Lograft cluster, Producer shared) {
        return new EmbeddedSdkPublishWriter(
                bytes,
                forwarded,
                cluster,
                (record, sequence, callback) -> shared.send(record, callback),
                () -> {},
                false,
                () -> 0);
    }

    /** Creates a writer on a dedicated named producer, which is closed with the writer. */
    static EmbeddedSdkPublishWriter named(
            PublishInFlightLimiter bytes,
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
        return new EmbeddedSdkPublishWriter(bytes, forwarded, cluster, own::send, closer, true, own::partitionCount);
    }

    @Override
    public void write(ProducerRecord record, long sequence, ResultCallback onResult) throws InterruptedException {
        Missing last = missing;
        if (record.topic().equals(last.topic()) && System.nanoTime() - last.sinceNs() < MISSING_NS) {
            onResult.failed(new Failure(ErrorCode.UNKNOWN_TOPIC, "no topic '" + last.topic() + "' a moment ago"));
            return;
        }
        cluster.awaitMetadata();
        int size = bytes.take(record);
        forwarded.write(record.topic(), callback -> sender.send(record, sequence, callback), (written, failure) -> {
            bytes.free(size);
            if (!isNamed && failure != null && failure.code() == ErrorCode.UNKNOWN_TOPIC) {
                missing = new Missing(record.topic(), System.nanoTime());
            }
            report(written, failure, onResult);
        });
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
        closer.run();
    }
}
