package io.lograft.broker.transport;

import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.client.transport.Http2Tuning;
import io.lograft.client.transport.Http2WindowTuner;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.wire.GrpcErrors;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory and time that the requests of one gRPC connection use before their service reads them.
 *
 * <p>gRPC buffers a request until it is complete without notifying any interceptor, so this listens to the HTTP/2
 * frames. A call that exceeds a limit is cancelled, and its client gets a status that names the limit.
 *
 * <p>Owned by: the connection's network loop.
 */
final class GrpcInboundRequestLimiter extends Http2FrameListenerDecorator {
    /** The ticks, one per second, that a client has to send its first request, and to finish each later one. */
    static final int WAIT_TICKS_MAX = 30;

    static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    /** The approximate memory of a call, excluding its headers and requests. */
    private static final int CALL_BYTES = 4 << 10;

    private static final int HEADER_COST_BYTES = 64;

    /** A call, and what it holds of each lease. */
    private static final class Call {
        private final GrpcRequestReadProgress progress = new GrpcRequestReadProgress();
        /** Null if the client has sent none. */
        private CharSequence path;

        private long callBytes;
        private long ordinaryBytes;
        private long largeBytes;
        private boolean isOver;
    }

    private final Http2ConnectionHandler http2;
    private final Http2Connection.PropertyKey key;
    private final ConnectionAdmission admission;
    private final Duration tickInterval;
    /** These five are set by the first call. */
    private ChannelHandlerContext context;

    private ConnectionPermit permit;
    private TenantFairSharePool.Lease calls;
    private TenantFairSharePool.Lease ordinary;
    private TenantFairSharePool.Lease large;
    private Http2WindowTuner windows;
    private boolean isTickScheduled;
    private boolean hasLargeFrames;

    private GrpcInboundRequestLimiter(
            Http2ConnectionHandler http2, ConnectionAdmission admission, Duration tickInterval) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.key = http2.connection().newKey();
        this.admission = admission;
        this.tickInterval = tickInterval;
    }

    /** Puts a listener in front of gRPC's own. */
    static void install(Http2ConnectionHandler http2, ConnectionAdmission admission, Duration tickInterval) {
        GrpcInboundRequestLimiter requests = new GrpcInboundRequestLimiter(http2, admission, tickInterval);
        http2.decoder().frameListener(requests);
        requests.windows =
                Http2WindowTuner.watch(http2, admission.windows().ofConnection(() -> requests.permit.tenant()));
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                requests.release(stream.getProperty(requests.key));
            }
        });
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext reading,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isEnd)
            throws Http2Exception {
        if (context == null) {
            begin(reading);
        }
        Http2Stream stream = http2.connection().stream(streamId);
        if (stream.getProperty(key) != null || admits(stream, headers)) {
            super.onHeadersRead(reading, streamId, headers, dependency, weight, isExclusive, padding, isEnd);
        }
    }

    private void begin(ChannelHandlerContext first) {
        context = first;
        permit = ConnectionPermit.of(first.channel()).orElseThrow();
        calls = permit.lease(admission.budgets().openCalls());
        ordinary = permit.lease(admission.budgets().ordinaryRequests());
        large = permit.lease(admission.budgets().largeRequests());
    }

    private boolean admits(Http2Stream stream, Http2Headers headers) throws Http2Exception {
        Call call = new Call();
        call.path = headers.path();
        stream.setProperty(key, call);
        long bytes = CALL_BYTES;
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            bytes += HEADER_COST_BYTES
                    + header.getValue().length()
                    + header.getKey().length();
        }
        if (!calls.tryTake(bytes)) {
            refuse(stream, OverloadLimitName.OPEN_CALLS, permit.tenant() + " has too many calls open at this broker");
            return false;
        }
        call.callBytes = bytes;
        scheduleTick();
        return true;
    }

    @Override
    public int onDataRead(ChannelHandlerContext reading, int streamId, ByteBuf data, int padding, boolean isEnd)
            throws Http2Exception {
        if (!hasLargeFrames && data.readableBytes() >= Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE) {
            offerLargeFrames();
        }
        Http2Stream stream = http2.connection().stream(streamId);
        Call call = stream.getProperty(key);
        if (call == null || call.isOver) {
            return data.readableBytes() + padding;
        }
        if (permit.isExempt()) {
            return super.onDataRead(reading, streamId, data, padding, isEnd);
        }
        call.progress.read(data);
        if (isEnd) {
            call.progress.end();
        }
        int processed = super.onDataRead(reading, streamId, data, padding, isEnd);
        call.progress.unread(unreadBytes(stream) - processed);
        charge(stream, call);
        return processed;
    }

    private void offerLargeFrames() {
        if (permit.isBroker()) {
            hasLargeFrames = true;
            calls.take(Http2Tuning.FRAME_BYTES_MAX);
        } else if (permit.isAdmitted() && admission.largeFrames().tryAcquire()) {
            hasLargeFrames = true;
            context.channel()
                    .closeFuture()
                    .addListener(closed -> admission.largeFrames().release());
        }
        if (hasLargeFrames) {
            Http2Tuning.allowLargeFrames(context.channel());
        }
    }

    private int unreadBytes(Http2Stream stream) {
        return http2.decoder().flowController().unconsumedBytes(stream);
    }

    /** Brings the leases up to date. A request that is read as it comes changes nothing, and takes no lock. */
    private void charge(Http2Stream stream, Call call) throws Http2Exception {
        long ordinaryBytes = Math.max(0, call.progress.ordinaryBytes() - windows.heldBytes(stream));
        long largeBytes = call.progress.largeBytes();
        if (call.isOver || (ordinaryBytes == call.ordinaryBytes && largeBytes == call.largeBytes)) {
            return;
        }
        if (ordinary.tryTake(ordinaryBytes - call.ordinaryBytes)) {
            call.ordinaryBytes = ordinaryBytes;
            if (largeBytes == call.largeBytes || large.tryTake(largeBytes - call.largeBytes)) {
                call.largeBytes = largeBytes;
                scheduleTick();
                return;
            }
        }
        refuse(
                stream,
                OverloadLimitName.REQUEST_MEMORY,
                "this broker has no memory for more requests of " + permit.tenant());
    }

    private void scheduleTick() {
        if (!isTickScheduled && !permit.isExempt()) {
            isTickScheduled = true;
            context.executor().schedule(this::tick, tickInterval.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void tick() {
        isTickScheduled = false;
        try {
            http2.connection().forEachActiveStream(stream -> {
                checkCall(stream, stream.getProperty(key));
                return true;
            });
        } catch (Http2Exception broken) {
            http2.onError(context, false, broken);
        }
        context.channel().flush();
    }

    private void checkCall(Http2Stream stream, Call call) throws Http2Exception {
        if (call == null || call.isOver || permit.isExempt()) {
            return;
        }
        if (call.progress.tick(unreadBytes(stream)) > WAIT_TICKS_MAX
                && !stream.isTrailersSent()
                && !permit.isBroker()) {
            refuse(
                    stream,
                    OverloadLimitName.REQUEST_TIME,
                    "a request of " + permit.tenant() + " did not arrive within " + WAIT_TICKS_MAX + " s");
            return;
        }
        charge(stream, call);
        if (call.ordinaryBytes > 0 || (call.progress.isIncomplete() && !stream.isTrailersSent())) {
            scheduleTick();
        }
    }

    private void refuse(Http2Stream stream, OverloadLimitName limit, String why) throws Http2Exception {
        Call call = stream.getProperty(key);
        release(call);
        Failure failure = admission.budgets().refusals().refuse(limit, why);
        // Trailers would wait behind responses that the client does not read.
        boolean canSendStatus =
                !stream.isTrailersSent() && !http2.encoder().flowController().hasFlowControlled(stream);
        listener.onRstStreamRead(context, stream.id(), Http2Error.CANCEL.code());
        if (canSendStatus) {
            StatusRuntimeException end = GrpcErrors.exception(
                    limit == OverloadLimitName.REQUEST_TIME ? failure.withCode(ErrorCode.REQUEST_TIMED_OUT) : failure);
            Status status = StatusProto.fromThrowable(SimpleApiStreamStatus.atPath(String.valueOf(call.path), end));
            Http2Headers trailers = new DefaultHttp2Headers();
            if (!stream.isHeadersSent()) {
                trailers.status("200").set("content-type", "application/grpc");
            }
            trailers.setInt("grpc-status", status.getCode())
                    .set("grpc-message", failure.message().replaceAll("[^ -$&-~]", "?"))
                    .set(
                            "grpc-status-details-bin",
                            Base64.getEncoder().withoutPadding().encodeToString(status.toByteArray()));
            http2.encoder().writeHeaders(context, stream.id(), trailers, 0, true, context.newPromise());
        }
        // gRPC's clients read ENHANCE_YOUR_CALM as RESOURCE_EXHAUSTED.
        Http2Error error = canSendStatus ? Http2Error.NO_ERROR : Http2Error.ENHANCE_YOUR_CALM;
        http2.resetStream(context, stream.id(), error.code(), context.newPromise());
    }

    private void release(Call call) {
        if (call != null && !call.isOver) {
            call.isOver = true;
            calls.release(call.callBytes);
            ordinary.release(call.ordinaryBytes);
            large.release(call.largeBytes);
        }
    }
}
