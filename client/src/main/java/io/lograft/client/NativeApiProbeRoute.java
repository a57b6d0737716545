package io.lograft.client;

import com.google.protobuf.ByteString;
import io.lograft.client.transport.ProbeCallSender;
import io.lograft.proto.v1.FetchPosition;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.FetchedPartition;
import io.lograft.proto.v1.HoldProbeTopicResponse;
import io.lograft.proto.v1.ProduceBatch;
import io.lograft.proto.v1.ProduceRequest;
import io.lograft.proto.v1.ProduceResult;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchReader;
import io.lograft.record.Compression;
import io.lograft.record.RecordCursor;
import io.lograft.wire.ErrorCodes;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Writes and reads a probe's records with the calls of the SDK's producer and consumer. Thread-safe. */
record NativeApiProbeRoute(ProbeCallSender calls, ProbeCallSender.Path entry, HoldProbeTopicResponse topic)
        implements ClusterProbe.Route {
    private static final int NO_EPOCH = -1;
    private static final int BATCH_BYTES = 1 << 10;

    @Override
    public long write(int partition, byte[] value) {
        BatchBuilder batch = new BatchBuilder(BATCH_BYTES);
        batch.append(System.currentTimeMillis(), null, value);
        ProduceRequest request = ProduceRequest.newBuilder()
                .addBatches(ProduceBatch.newBuilder()
                        .setTopicId(topic.getTopicId())
                        .setPartition(partition)
                        .setCurrentLeaderEpoch(NO_EPOCH)
                        .setRecords(ByteString.copyFrom(batch.build(BatchOptions.plain(Compression.NONE)))))
                .build();
        ProduceResult result = ClusterProbe.responseOf(calls.exchange(
                        toLeaderOf(partition),
                        ProduceServiceGrpc.getProduceMethod(),
                        request,
                        response -> response.getResultsCount() > 0,
                        ClusterProbe.TIMEOUT.toMillis()))
                .getResults(0);
        if (result.hasFailure()) {
            throw new LograftException(ErrorCodes.read(result.getFailure()));
        }
        return result.getBaseOffset();
    }

    @Override
    public byte[] read(int partition, long offset) {
        FetchRequest request = FetchRequest.newBuilder()
                .setCreditBytes(BATCH_BYTES)
                .addAssign(FetchPosition.newBuilder()
                        .setTopicId(topic.getTopicId())
                        .setPartition(partition)
                        .setOffset(offset)
                        .setCurrentLeaderEpoch(NO_EPOCH)
                        .setLastReadEpoch(NO_EPOCH))
                .build();
        FetchedPartition fetched = outcomeIn(ClusterProbe.responseOf(calls.exchange(
                        toLeaderOf(partition),
                        FetchServiceGrpc.getFetchMethod(),
                        request,
                        response -> outcomeIn(response).isPresent(),
                        ClusterProbe.TIMEOUT.toMillis())))
                .orElseThrow();
        if (fetched.hasFailure()) {
            throw new LograftException(ErrorCodes.read(fetched.getFailure()));
        }
        BatchReader batches =
                BatchReader.over(ByteBuffer.wrap(fetched.getRecords().toByteArray()));
        if (batches.advance()) {
            RecordCursor records = batches.batch().records();
            if (records.advance() && records.record().offset() == offset) {
                return records.record().value();
            }
        }
        throw ClusterProbe.missingRecord(offset);
    }

    /** Returns empty for a response that only announces a high watermark. */
    private static Optional<FetchedPartition> outcomeIn(FetchResponse response) {
        return response.getPartitionsList().stream()
                .filter(fetched -> fetched.hasFailure() || !fetched.getRecords().isEmpty())
                .findFirst();
    }

    private ProbeCallSender.Path toLeaderOf(int partition) {
        return new ProbeCallSender.Path(entry.address(), entry.entryId(), topic.getLeaders(partition));
    }
}
