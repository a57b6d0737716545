package io.lograft.broker.gateway.read;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lograft.broker.gateway.read.BatchSource.Chunk;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.FetchPosition;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.FetchedPartition;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WireIsolation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Reads a replica of another broker with one {@code Fetch} call, which ends after its first batches. */
final class RemoteReplicaReader extends ClientCall.Listener<FetchResponse> {
    /** Has the first batches or failure. All that follows is dropped. */
    private final CompletableFuture<FetchedPartition> first = new CompletableFuture<>();

    private final CountDownLatch answered = new CountDownLatch(1);

    private RemoteReplicaReader() {}

    /** Fetches as {@link BatchSource#fetch} does. Without a rack, only a leader serves the request. */
    static Optional<Chunk> fetch(Channel broker, BatchSource.Request request, String rack, LongSupplier timeLeftMs)
            throws InterruptedException {
        RemoteReplicaReader reader = new RemoteReplicaReader();
        ClientCall<FetchRequest, FetchResponse> call =
                broker.newCall(FetchServiceGrpc.getFetchMethod(), CallOptions.DEFAULT);
        call.start(reader, new Metadata());
        Optional<FetchedPartition> answer = Optional.empty();
        try {
            // The credit limits the responses.
            call.request(Integer.MAX_VALUE);
            call.sendMessage(message(request, rack));
            answer = reader.await(timeLeftMs);
            return answer.map(RemoteReplicaReader::chunk);
        } finally {
            if (answer.isPresent()) {
                call.halfClose();
            } else {
                call.cancel("no records have arrived", null);
            }
        }
    }

    private static FetchRequest message(BatchSource.Request request, String rack) {
        return FetchRequest.newBuilder()
                .setCreditBytes(request.bytesMax())
                .setMaxPartitionBytes(request.bytesMax())
                .addAssign(FetchPosition.newBuilder()
                        .setTopicId(WireBytes.topicId(request.partition().topic()))
                        .setPartition(request.partition().partition())
                        .setOffset(request.offset())
                        .setCurrentLeaderEpoch(-1)
                        .setLastReadEpoch(-1)
                        .setIsolation(WireIsolation.message(request.isolation()))
                        .setRack(rack))
                .build();
    }

    private Optional<FetchedPartition> await(LongSupplier timeLeftMs) throws InterruptedException {
        for (long leftMs = timeLeftMs.getAsLong(); leftMs > 0; leftMs = timeLeftMs.getAsLong()) {
            if (answered.await(Math.min(leftMs, BatchSource.CHECK_INTERVAL_MS), TimeUnit.MILLISECONDS)) {
                return Optional.of(first.join());
            }
        }
        return Optional.empty();
    }

    private static Chunk chunk(FetchedPartition answer) {
        if (answer.hasFailure()) {
            throw new LograftException(ErrorCodes.read(answer.getFailure()));
        }
        return new Chunk(WireBytes.take(answer.getRecords()), answer.getLogStartOffset(), answer.getHighWatermark());
    }

    @Override
    public void onMessage(FetchResponse response) {
        response.getPartitionsList().stream()
                .filter(answer -> answer.hasFailure() || !answer.getRecords().isEmpty())
                .findFirst()
                .ifPresent(this::answer);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (status.isOk() || status.getCode() == Status.Code.CANCELLED) {
            fail(new Failure(ErrorCode.UNAVAILABLE, "the broker that was read has ended the fetch"));
        } else {
            fail(GrpcErrors.of(status.asRuntimeException(trailers)).failure());
        }
    }

    private void fail(Failure failure) {
        answer(FetchedPartition.newBuilder()
                .setFailure(ErrorCodes.failure(failure))
                .build());
    }

    private void answer(FetchedPartition answer) {
        first.complete(answer);
        answered.countDown();
    }
}
