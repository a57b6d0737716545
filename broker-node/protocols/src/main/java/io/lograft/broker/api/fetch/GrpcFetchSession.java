package io.lograft.broker.api.fetch;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.Caller;
import io.lograft.broker.api.BrokerClusterView;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchCursorState;
import io.lograft.broker.service.read.FetchReadResult;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.SerializedGrpcResponse;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.FetchPosition;
import io.lograft.proto.v1.FetchRemoval;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchedPartition;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WireIsolation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Serves one gRPC fetch stream. Pushes committed batches, round-robin across partitions, while the client has credit
 * (the amount of data that it has declared itself ready to receive) and the stream is writable. Everything except the
 * gRPC callbacks runs on the session's loop, which owns the state.
 */
public final class GrpcFetchSession implements StreamObserver<FetchRequest> {
    private static final int PARTITION_BYTES_DEFAULT = 1 << 20;
    private static final int PARTITION_BYTES_MAX = 8 << 20;
    private static final int POSITIONS_MAX = 100_000;
    private static final long RETRY_BACKOFF_MS = 20;
    /** Smaller pieces of several partitions share a response. A larger one has a response to itself. */
    private static final int SHARED_BYTES_MAX = 32 << 10;
    /** The errors that are sent with a leader hint. */
    private static final Set<ErrorCode> HINTED = Set.of(
            ErrorCode.NOT_LEADER, ErrorCode.FENCED_LEADER_EPOCH, ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_PARTITION);

    /** The parts that all sessions of a broker share. */
    public record Environment(
            PartitionFetchCursorFactory reader,
            BrokerClusterView cluster,
            BrokerMetrics metrics,
            FetchSendBufferLimiter backlog) {}

    private final Environment environment;
    private final EventLoop loop;
    private final ServerCallStreamObserver<Object> observer;
    private final Optional<Caller> caller = GrpcCallerContext.current();
    private final Tenant tenant =
            caller.map(reader -> Tenant.of(reader.identity())).orElse(Tenant.UNKNOWN);
    private final AtomicBoolean isPumpQueued = new AtomicBoolean();
    /** The partitions whose cursors have signalled a change since the last pump. */
    private final Set<PartitionId> woken = ConcurrentHashMap.newKeySet();

    // Owned by the loop.
    private final FetchSendBufferLimiter.StreamLimit share;
    private final Map<PartitionId, GrpcFetchSessionPartition> positions = new HashMap<>();

    /** The partitions that may have data, in round-robin order. The others are skipped until they are woken. */
    private final SequencedSet<PartitionId> readyPartitions = new LinkedHashSet<>();

    /** The partition for which the disk reads, or null. No other one is read meanwhile. */
    private GrpcFetchSessionPartition atDisk;

    private final List<FetchedPartition> unsent = new ArrayList<>();
    private int unsentBytes;
    private long creditBytes;
    private int partitionBytesMax;
    private boolean isClosed;

    GrpcFetchSession(Environment environment, EventLoop loop, ServerCallStreamObserver<Object> observer) {
        this.environment = environment;
        this.loop = loop;
        this.observer = observer;
        this.share = environment.backlog().open();
        observer.disableAutoRequest();
        observer.setOnReadyThreshold(share.unsentBytesMax());
        observer.setOnReadyHandler(this::wake);
        observer.setOnCancelHandler(() -> loop.execute(this::close));
        observer.request(1);
    }

    // ---- callbacks

    @Override
    public void onNext(FetchRequest request) {
        loop.execute(() -> {
            if (!isClosed) {
                accept(request);
                observer.request(1);
            }
        });
    }

    @Override
    public void onError(Throwable failure) {
        loop.execute(this::close);
    }

    @Override
    public void onCompleted() {
        loop.execute(() -> {
            if (!isClosed) {
                close();
                observer.onCompleted();
            }
        });
    }

    /** Schedules a pump. May be called from any thread, and repeated calls are coalesced. */
    private void wake() {
        if (isPumpQueued.compareAndSet(false, true)) {
            loop.execute(this::pump);
        }
    }

    private void wake(PartitionId partition) {
        woken.add(partition);
        wake();
    }

    // ---- on the loop

    private void accept(FetchRequest request) {
        if (partitionBytesMax == 0) {
            if (request.getCreditBytes() <= 0) {
                abort("the first message must carry credit_bytes");
                return;
            }
            int requested = request.getMaxPartitionBytes();
            partitionBytesMax = requested <= 0 ? PARTITION_BYTES_DEFAULT : Math.min(requested, PARTITION_BYTES_MAX);
        }
        if (request.getCreditBytes() < 0) {
            abort("credit_bytes is " + request.getCreditBytes() + ", must not be negative");
            return;
        }
        creditBytes += request.getCreditBytes();
        try {
            for (FetchRemoval removal : request.getRemoveList()) {
                remove(new PartitionId(WireBytes.topicId(removal.getTopicId()), removal.getPartition()));
            }
            for (FetchPosition position : request.getAssignList()) {
                assign(position);
            }
        } catch (IllegalArgumentException malformed) {
            abort(malformed.getMessage());
            return;
        }
        if (positions.size() > POSITIONS_MAX) {
            abort("more than " + POSITIONS_MAX + " partitions in one session");
            return;
        }
        pump();
    }

    private void abort(String message) {
        close();
        observer.onError(GrpcErrors.exception(ErrorCode.INVALID_REQUEST, message));
    }

    private void remove(PartitionId id) {
        GrpcFetchSessionPartition old = positions.remove(id);
        if (old != null) {
            old.cursor().close();
            readyPartitions.remove(id);
        }
    }

    private void assign(FetchPosition request) {
        PartitionId id = new PartitionId(WireBytes.topicId(request.getTopicId()), request.getPartition());
        remove(id);
        FetchStartPosition start = new FetchStartPosition(
                request.getOffset(),
                request.getCurrentLeaderEpoch(),
                request.getLastReadEpoch(),
                FetchStartPosition.Style.STREAM,
                WireIsolation.of(request.getIsolation()),
                request.getRack());
        PartitionFetchCursor cursor = environment.reader().open(id, start, tenant, loop, () -> wake(id));
        if (cursor.state() instanceof FetchCursorState.Refused refused) {
            sendError(request, refused.why());
        } else if (request.getOffset() < 0) {
            cursor.close();
            String message = cursor.name() + ": offset " + request.getOffset() + " is negative";
            send(failure(request, ErrorCode.INVALID_REQUEST, message).build());
        } else {
            GrpcFetchSessionPartition state = new GrpcFetchSessionPartition(id, request, cursor);
            positions.put(id, state);
            readyPartitions.add(id);
            cursor.watch();
        }
    }

    /**
     * If the position has an error, stops serving it and returns true. The error is sent, or the position is retried
     * later.
     */
    private boolean endIfRefused(GrpcFetchSessionPartition state) {
        if (!(state.cursor().state() instanceof FetchCursorState.Refused ended)) {
            return false;
        }
        FetchDecision.Refused refused = ended.why();
        readyPartitions.remove(state.id());
        if (refused.code() == ErrorCode.OFFSET_NOT_AVAILABLE || refused.code() == ErrorCode.UNKNOWN_LEADER_EPOCH) {
            // A new leader does not know yet whether the offset may be read.
            loop.schedule(RETRY_BACKOFF_MS, () -> retryAssign(state));
        } else {
            positions.remove(state.id());
            sendError(state.request(), refused);
        }
        return true;
    }

    /**
     * Assigns the position again and schedules a pump, because a follower accepts a position at once without waking the
     * session.
     */
    private void retryAssign(GrpcFetchSessionPartition state) {
        if (state.equals(positions.get(state.id()))) {
            assign(state.request());
            wake();
        }
    }

    private void sendError(FetchPosition request, FetchDecision.Refused refused) {
        FetchedPartition.Builder response = failure(request, refused.failure())
                .setLogStartOffset(refused.logStartOffset())
                .setHighWatermark(refused.logEndOffset())
                .setLeaderEpoch(refused.leaderEpoch());
        if (HINTED.contains(refused.code())) {
            response.setLeaderHint(environment.cluster().hint(refused.leader(), refused.leaderEpoch()));
        }
        send(response.build());
    }

    private static FetchedPartition.Builder failure(FetchPosition request, ErrorCode code, String message) {
        return failure(request, new Failure(code, String.valueOf(message)));
    }

    private static FetchedPartition.Builder failure(FetchPosition request, Failure failure) {
        return FetchedPartition.newBuilder()
                .setTopicId(request.getTopicId())
                .setPartition(request.getPartition())
                .setNumber(request.getNumber())
                .setFailure(GrpcItemFailureBuilder.of(failure));
    }

    private void send(FetchedPartition partition) {
        add(partition);
        sendUnsent();
    }

    private void add(FetchedPartition partition) {
        int sizeBytes = partition.getSerializedSize();
        if (sizeBytes >= SHARED_BYTES_MAX) {
            sendUnsent();
        }
        unsent.add(partition);
        unsentBytes += sizeBytes;
        if (unsentBytes >= SHARED_BYTES_MAX) {
            sendUnsent();
        }
    }

    private void sendUnsent() {
        if (!isClosed && !unsent.isEmpty()) {
            observer.onNext(FetchResponse.newBuilder().addAllPartitions(unsent).build());
        }
        unsent.clear();
        unsentBytes = 0;
    }

    /** Pushes until credit, stream or data end. Each partition has its turn, so a busy one does not starve others. */
    private void pump() {
        isPumpQueued.set(false);
        long startNs = System.nanoTime();
        enqueueWoken();
        long diskTimeNs = finishDiskRead();
        int idle = 0;
        while (!isClosed && atDisk == null && creditBytes > 0 && idle < readyPartitions.size() && observer.isReady()) {
            GrpcFetchSessionPartition state = positions.get(readyPartitions.removeFirst());
            if (state.cursor().poll()) {
                readyPartitions.add(state.id());
                idle = push(state) || endIfRefused(state) ? 0 : idle + 1;
            } else {
                endIfRefused(state);
            }
        }
        sendUnsent();
        caller.ifPresent(reader -> reader.chargeTime(System.nanoTime() - startNs + diskTimeNs));
        share.backedUp(!isClosed && !observer.isReady());
        if (isClosed || creditBytes > 0) {
            return;
        }
        // Nothing is read without credit, but errors and lost leaderships must still be reported.
        for (GrpcFetchSessionPartition state :
                readyPartitions.stream().map(positions::get).toList()) {
            state.cursor().poll();
            endIfRefused(state);
        }
    }

    /**
     * Pushes what the disk has read, even if the stream is no longer writable, so that no cursor keeps batches. Returns
     * how long the disk has taken.
     */
    private long finishDiskRead() {
        GrpcFetchSessionPartition state = atDisk;
        if (state == null || state.cursor().state() instanceof FetchCursorState.WaitingForDisk) {
            return 0;
        }
        atDisk = null;
        if (state.equals(positions.get(state.id()))) {
            // After an empty result the partition waits for a change. Another turn would only repeat the disk read.
            readyPartitions.remove(state.id());
            if (state.cursor().poll() && push(state)) {
                readyPartitions.add(state.id());
            } else {
                endIfRefused(state);
            }
        }
        return state.cursor().takeDiskTimeNs();
    }

    private void enqueueWoken() {
        for (Iterator<PartitionId> each = woken.iterator(); each.hasNext(); ) {
            PartitionId id = each.next();
            each.remove();
            if (positions.containsKey(id)) {
                readyPartitions.add(id);
            }
        }
    }

    /** Pushes one chunk of a partition whose cursor has records. Returns false if none can be read now. */
    private boolean push(GrpcFetchSessionPartition state) {
        PartitionFetchCursor cursor = state.cursor();
        int bytesMax = (int) Math.min(share.pieceBytesMax(partitionBytesMax), creditBytes);
        FetchBufferPool.Loan loan = environment.reader().buffers().loan();
        FetchReadResult read = cursor.read(bytesMax, Integer.MAX_VALUE, loan);
        if (read instanceof FetchCursorState.WaitingForDisk) {
            atDisk = state;
        }
        if (!(read instanceof FetchReadResult.Batches batches)) {
            loan.close();
            return false;
        }
        List<ByteBuffer> slices = batches.aborted().emptiedIn(batches.slices());
        int sizeBytes = 0;
        boolean isOffHeap = false;
        for (ByteBuffer slice : slices) {
            sizeBytes += slice.remaining();
            isOffHeap |= slice.isDirect();
        }
        if (sizeBytes == 0) {
            loan.close();
            return false;
        }
        // The client returns credit only for the bytes that it gets.
        creditBytes -= sizeBytes;
        cursor.countSent(sizeBytes);
        environment.metrics().fetched(sizeBytes);
        FetchedPartition.Builder partition = FetchedPartition.newBuilder()
                .setTopicId(state.request().getTopicId())
                .setPartition(state.id().partition())
                .setNumber(state.request().getNumber())
                .setHighWatermark(cursor.limit())
                .setLogStartOffset(cursor.logStartOffset())
                .setLeaderEpoch(cursor.leaderEpoch());
        if (isOffHeap && sizeBytes >= SHARED_BYTES_MAX) {
            sendFromCache(FetchResponseSerializer.serialize(partition.build(), slices, sizeBytes), loan);
        } else {
            partition.setRecords(onHeap(slices));
            loan.close();
            add(partition.build());
        }
        return true;
    }

    /** Sends a response whose records are in the read cache. The loan ends once gRPC no longer needs them. */
    private void sendFromCache(List<ByteBuffer> parts, FetchBufferPool.Loan loan) {
        sendUnsent();
        SerializedGrpcResponse.Delivery delivery =
                environment.reader().buffers().isMostlyLent()
                        ? SerializedGrpcResponse.Delivery.COPY
                        : SerializedGrpcResponse.Delivery.LEND;
        try (SerializedGrpcResponse response = new SerializedGrpcResponse(parts, delivery, loan::close)) {
            observer.onNext(response);
        }
    }

    /** Concatenates the slices. Those of the read cache are copied, so the result outlasts their loan. */
    private static ByteString onHeap(List<ByteBuffer> slices) {
        ByteString records = ByteString.EMPTY;
        for (ByteBuffer slice : slices) {
            records = records.concat(slice.isDirect() ? ByteString.copyFrom(slice.duplicate()) : WireBytes.give(slice));
        }
        return records;
    }

    private void close() {
        if (!isClosed) {
            share.close();
        }
        isClosed = true;
        positions.values().forEach(state -> state.cursor().close());
        positions.clear();
        readyPartitions.clear();
    }
}
