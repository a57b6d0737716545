package io.lograft.broker.schema.store;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.LogReadFailures;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.schema.registry.SchemaIdJump;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.service.OffsetPreservingAppender;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AppendSchemaLogRequest;
import io.lograft.proto.v1.AppendSchemaLogResponse;
import io.lograft.proto.v1.AwaitSchemaTurnRequest;
import io.lograft.proto.v1.AwaitSchemaTurnResponse;
import io.lograft.proto.v1.ReadSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogResponse;
import io.lograft.proto.v1.SchemaLogEntry;
import io.lograft.proto.v1.SchemaLogPlace;
import io.lograft.proto.v1.SchemaLogServiceGrpc;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchReader;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The gRPC service through which all brokers read and append to {@code __schemas}, the schema registry's log. It serves
 * only while this broker leads that partition. Thread-safe.
 */
public final class SchemaLogLeaderServiceApi extends SchemaLogServiceGrpc.SchemaLogServiceImplBase {
    static final int PAGE_BYTES = 1 << 20;
    static final long COMMIT_MS_MAX = 3_000;

    private final Supplier<ClusterImage> image;
    private final LocalReplicaRegistry partitions;
    private final LeaderOffsetLookup offsets;
    private final Clock clock;
    private final SchemaRegistryGrpcCallRunner calls;
    private final SchemaWriterQueue turns = new SchemaWriterQueue();

    public SchemaLogLeaderServiceApi(
            Supplier<ClusterImage> image,
            LocalReplicaRegistry partitions,
            LeaderOffsetLookup offsets,
            Clock clock,
            SchemaRegistryGrpcCallRunner calls) {
        this.image = image;
        this.partitions = partitions;
        this.offsets = offsets;
        this.clock = clock;
        this.calls = calls;
    }

    @Override
    public void readSchemaLog(ReadSchemaLogRequest request, StreamObserver<ReadSchemaLogResponse> broker) {
        calls.serve(broker, () -> read(leaderPartition(), request));
    }

    @Override
    public void awaitSchemaTurn(AwaitSchemaTurnRequest request, StreamObserver<AwaitSchemaTurnResponse> broker) {
        calls.serve(broker, () -> {
            var unused = leaderPartition();
            turns.next().join();
            return AwaitSchemaTurnResponse.getDefaultInstance();
        });
    }

    @Override
    public void appendSchemaLog(AppendSchemaLogRequest request, StreamObserver<AppendSchemaLogResponse> broker) {
        calls.serve(broker, () -> {
            try {
                if (request.getEntriesCount() > 0) {
                    append(leaderPartition(), request);
                }
                return AppendSchemaLogResponse.getDefaultInstance();
            } finally {
                turns.endCurrentTurn();
            }
        });
    }

    /**
     * Makes the registry skip the ids that damaged records may have assigned. It must be committed before a range is given up,
     * because the log shows no loss afterwards.
     */
    public CompletableFuture<Void> skipIdsOfDamagedRecords() {
        return calls.run(this::appendIdJump);
    }

    private void appendIdJump() {
        ReplicaRuntime partition = leaderPartition();
        long endOffset = confirmedEnd(partition);
        SchemaRegistryImage readable = SchemaRegistryImage.EMPTY;
        long offset = partition.view().logStartOffset();
        long lostCount = 0;
        for (DamagedRange range : partition.log().damage().ranges()) {
            readable = replay(readable, partition, offset, Math.min(endOffset, range.startOffset()));
            lostCount += range.endOffset() - range.startOffset();
            offset = range.endOffset();
        }
        readable = replay(readable, partition, offset, endOffset);
        AppendSchemaLogRequest.Builder jump =
                AppendSchemaLogRequest.newBuilder().setOffset(endOffset);
        SchemaIdJump.afterLoss(readable, lostCount, clock.wallMs())
                .decide(readable)
                .records()
                .forEach(record -> jump.addEntries(SchemaRegistryRecordCodec.encode(record)));
        if (jump.getEntriesCount() > 0) {
            append(partition, jump.build());
        }
    }

    private static SchemaRegistryImage replay(
            SchemaRegistryImage before, ReplicaRuntime partition, long fromOffset, long endOffset) {
        SchemaRegistryImage replayed = before;
        for (long offset = fromOffset; offset < endOffset; ) {
            ReadSchemaLogResponse.Builder page = ReadSchemaLogResponse.newBuilder();
            offset = addEntries(partition, offset, endOffset, page);
            replayed = replayed.apply(page.getEntriesList().stream()
                    .map(SchemaRegistryRecordCodec::decode)
                    .toList());
        }
        return replayed;
    }

    private ReplicaRuntime leaderPartition() {
        return SchemaLogGrpcClient.topicIn(image.get())
                .flatMap(topic -> partitions.find(new PartitionId(topic.id(), 0)))
                .filter(partition -> partition.view().isLeader())
                .orElseThrow(() -> GrpcErrors.exception(ErrorCode.NOT_LEADER, "this broker does not lead it now"));
    }

    private ReadSchemaLogResponse read(ReplicaRuntime partition, ReadSchemaLogRequest request) {
        SchemaLogPlace from = request.getFrom();
        String topicId = partition.id().topic().toString();
        // An unclean election, or a restore of the metadata, can take away records that a broker has read.
        boolean isRestart = from.getOffset() == 0
                || !from.getTopicId().equals(topicId)
                || partition.log().epochAt(from.getOffset() - 1) != from.getLastEpoch();
        long endOffset = request.getIsConfirmed() || isRestart
                ? confirmedEnd(partition)
                : partition.view().highWatermark();
        long offset = isRestart ? partition.view().logStartOffset() : from.getOffset();
        ReadSchemaLogResponse.Builder page = ReadSchemaLogResponse.newBuilder().setIsRestart(isRestart);
        long nextOffset = offset < endOffset ? addEntries(partition, offset, endOffset, page) : offset;
        page.getNextBuilder()
                .setTopicId(topicId)
                .setOffset(nextOffset)
                .setLastEpoch(nextOffset == 0 ? -1 : partition.log().epochAt(nextOffset - 1));
        return page.setIsLast(nextOffset >= endOffset).build();
    }

    private long confirmedEnd(ReplicaRuntime partition) {
        OffsetLookupQuery latest = new OffsetLookupQuery(
                partition.id(), -1, new OffsetLookupQuery.Position.Latest(), Isolation.UNCOMMITTED);
        return switch (offsets.find(latest).join()) {
            case OffsetLookupResult.Found found -> found.offset();
            case OffsetLookupResult.Refused refused -> throw GrpcErrors.exception(refused.code(), refused.message());
        };
    }

    /** Adds the next entries to the page, and returns the offset after them. */
    private static long addEntries(
            ReplicaRuntime partition, long offset, long endOffset, ReadSchemaLogResponse.Builder page) {
        try {
            if (!(partition.read(offset, PAGE_BYTES, endOffset) instanceof LogReadResult.Batches batches)) {
                throw GrpcErrors.exception(ErrorCode.OFFSET_NOT_AVAILABLE, "the log has changed during the read");
            }
            for (ByteBuffer slice : batches.slices()) {
                addEntries(BatchReader.over(slice), page);
            }
            return batches.sizeBytes() == 0 ? endOffset : batches.nextOffset();
        } catch (IOException failed) {
            partition.readFailed(failed);
            throw GrpcErrors.exception(LogReadFailures.of(partition.topicPartition(), failed));
        }
    }

    private static void addEntries(BatchReader batches, ReadSchemaLogResponse.Builder page) throws IOException {
        while (batches.advance()) {
            page.addAllEntries(SchemaRegistryRecordCodec.entriesOf(batches.batch()));
        }
        SchemaRegistryRecordCodec.check(batches.fault());
    }

    private void append(ReplicaRuntime partition, AppendSchemaLogRequest request) {
        BatchBuilder builder = new BatchBuilder(RecordBatch.SIZE_BYTES_LIMIT);
        long timeMs = clock.wallMs();
        for (SchemaLogEntry entry : request.getEntriesList()) {
            if (!builder.append(
                    timeMs, entry.getKeyBytes().toByteArray(), entry.getValue().toByteArray())) {
                throw GrpcErrors.exception(ErrorCode.RECORD_TOO_LARGE, "the change does not fit into one batch");
            }
        }
        RecordBatch batch = RecordBatch.of(builder.build(BatchOptions.plain(Compression.NONE)));
        batch.assign(request.getOffset(), -1);
        CompletableFuture<OffsetPreservingAppender.Outcome> outcome = new CompletableFuture<>();
        OffsetPreservingAppender.appendChecked(
                partition, List.of(batch), new OffsetPreservingAppender.Options(-1, COMMIT_MS_MAX), outcome::complete);
        if (outcome.join() instanceof OffsetPreservingAppender.Stopped(ProduceOutcome.Refused refused)) {
            throw GrpcErrors.exception(refused.failure());
        }
    }
}
