package io.lograft.broker.kafka.connection;

import io.lograft.access.Quota;
import io.lograft.broker.access.RequestQuotaThrottle;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.transport.ConnectionCloser;
import io.lograft.model.FutureErrors;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Processes the requests of one Kafka client connection in order.
 *
 * <p>Clients expect responses in request order, and most expect each request to take effect before the next. So a
 * request starts only after the earlier ones have their responses. Only Produce requests overlap: they start in order,
 * and many wait for the same fsync.
 *
 * <p>Owned by: the connection's network loop.
 */
public final class KafkaConnection extends ChannelInboundHandlerAdapter implements KafkaRequestContext.Connection {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);
    private static final int CALLS_MAX = 256;
    private static final int CALL_BYTES_MAX = 8 << 20;
    private static final int SESSION_PARTITIONS_MAX = 10_000;
    private static final long WATCH_INTERVAL_MS = 250;
    private static final AtomicLong ACCEPTED = new AtomicLong();

    private final long number = ACCEPTED.incrementAndGet();
    private final KafkaRequestHandler handler;
    private final KafkaRequestMemoryPool.Frames memory;
    private final KafkaFrameDecoder decoder;
    private final int listener;
    private final KafkaAuthenticator authenticator;
    private final KafkaRequestMetrics usage;
    private final ArrayDeque<KafkaRequestContext> calls = new ArrayDeque<>();
    private final AtomicBoolean isWriteQueued = new AtomicBoolean();
    private final IncrementalFetchSession fetchSession = new IncrementalFetchSession(SESSION_PARTITIONS_MAX);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final UnreadResponseTimer unread = new UnreadResponseTimer();
    private ChannelHandlerContext context;
    private final RequestQuotaThrottle throttle = new RequestQuotaThrottle(
            (delayMs, task) -> context.executor().schedule(task, delayMs, TimeUnit.MILLISECONDS),
            () -> context.channel().isActive(),
            this::resume);
    /** The number of queued requests that have started, counted from the oldest. */
    private int begun;

    private long callBytes;
    private boolean isBeginning;
    private boolean isPaused;
    private boolean isWatchScheduled;

    /** The preparation of the next request to start. Null until that request is due. */
    private CompletableFuture<Void> preparation;

    private ProduceBatchDispatcher intake;
    private EventLoop fetchLoop;

    KafkaConnection(
            KafkaRequestHandler handler,
            KafkaRequestMemoryPool.Frames memory,
            KafkaFrameDecoder decoder,
            int listener,
            KafkaAuthenticator authenticator) {
        this.authenticator = authenticator;
        this.usage = new KafkaRequestMetrics(authenticator);
        this.handler = handler;
        this.memory = memory;
        this.decoder = decoder;
        this.listener = listener;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    /** Closes the meters. A connection that is proxied to the gRPC port is counted there. */
    @Override
    public void handlerRemoved(ChannelHandlerContext removed) {
        authenticator.meters().close();
    }

    @Override
    public int listener() {
        return listener;
    }

    @Override
    public long number() {
        return number;
    }

    @Override
    public String clientHost() {
        return authenticator.host();
    }

    @Override
    public boolean isOpen() {
        return context.channel().isActive();
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended;
    }

    @Override
    public KafkaAuthenticator authenticator() {
        return authenticator;
    }

    /** Returns whether a request that needs authentication is in progress. */
    boolean isServing() {
        return begun > 0
                && !KafkaAuthenticator.REQUESTS.contains(calls.getFirst().api());
    }

    @Override
    public ProduceBatchDispatcher produceIntake(Supplier<ProduceBatchDispatcher> first) {
        if (intake == null) {
            intake = first.get();
        }
        return intake;
    }

    @Override
    public EventLoop fetchLoop(Supplier<EventLoop> first) {
        if (fetchLoop == null) {
            fetchLoop = first.get();
        }
        return fetchLoop;
    }

    @Override
    public IncrementalFetchSession fetchSession() {
        return fetchSession;
    }

    @Override
    public long unreadMs() {
        return unread.durationMs();
    }

    @Override
    public void drop() {
        context.executor().execute(() -> ConnectionCloser.closeNow(context.channel()));
    }

    @Override
    public void fail(Throwable cause) {
        Throwable reason = FutureErrors.unwrap(cause);
        context.executor().execute(() -> exceptionCaught(context, reason));
    }

    @Override
    public void end(String why) {
        LOG.info("ending a Kafka connection of {}: {}", clientHost(), why);
        context.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext reading, Object frame) {
        ByteBuffer bytes = (ByteBuffer) frame;
        int frameBytes = bytes.remaining();
        if (authenticator.isRawSasl(bytes)) {
            if (frameBytes > 0) {
                memory.release(frameBytes);
            }
            // The last message of Kerberos has no answer, so the client's first request follows it at once.
            decoder.mute(true);
            authenticator.authenticate(bytes).thenRunAsync(() -> decoder.mute(false), reading.executor());
            return;
        }
        try {
            calls.addLast(KafkaRequestContext.read(bytes, this));
        } catch (UnreadableRequestException unreadable) {
            memory.release(frameBytes);
            exceptionCaught(reading, unreadable);
            return;
        }
        callBytes += frameBytes;
        usage.arrived(calls.getLast());
        updateBackpressure();
        begin();
    }

    private void updateBackpressure() {
        decoder.holdBack(isPaused
                || calls.size() >= (authenticator.needsAuthentication() ? 1 : CALLS_MAX)
                || callBytes >= CALL_BYTES_MAX);
    }

    private void begin() {
        if (isBeginning) {
            return;
        }
        isBeginning = true;
        try {
            for (KafkaRequestContext next = nextToBegin();
                    next != null && isPrepared(next) && !pausesFor(next);
                    next = nextToBegin()) {
                begun++;
                preparation = null;
                handler.handle(next);
            }
            expireBlockingFetch();
        } catch (RuntimeException failed) {
            exceptionCaught(context, failed);
        } finally {
            isBeginning = false;
        }
    }

    /**
     * Ends the wait of a fetch that blocks a request of another type. A second fetch does not end it: a client that
     * always pipelines two would spin, and Kafka's own tests expect a closing consumer to wait.
     */
    private void expireBlockingFetch() {
        if (begun > 0 && isFetch(calls.getFirst()) && !calls.stream().allMatch(KafkaConnection::isFetch)) {
            calls.getFirst().blockingOthers().complete(null);
        }
    }

    private static boolean isFetch(KafkaRequestContext call) {
        return call.api() == ApiKeys.FETCH || call.api() == ApiKeys.SHARE_FETCH;
    }

    private boolean isPrepared(KafkaRequestContext call) {
        if (preparation == null) {
            preparation = handler.prepare(call);
            if (!preparation.isDone()) {
                preparation.thenRunAsync(this::begin, context.executor());
            }
        }
        return preparation.isDone();
    }

    /** Pauses the connection if the request has to wait for its quota, and returns true if the connection is paused. */
    private boolean pausesFor(KafkaRequestContext call) {
        Quota.Kind kind = KafkaQuotaCharger.kind(call.api());
        if (isPaused
                || KafkaAuthenticator.REQUESTS.contains(call.api())
                || !throttle.isThrottled(call.caller(), kind)) {
            return isPaused;
        }
        isPaused = throttle.tryReserveMemory(call.caller(), kind, (int) callBytes + decoder.unfinishedBytes());
        if (isPaused) {
            updateBackpressure();
        } else {
            // The request is served at once and the connection is muted instead, as Kafka always does.
            decoder.mute(true);
        }
        return isPaused;
    }

    private void resume() {
        throttle.releaseMemory();
        isPaused = false;
        if (throttle.isOnCredit() && (throttle.settle() || !context.channel().isActive())) {
            decoder.mute(false);
        }
        begin();
        updateBackpressure();
    }

    /** Returns the next request that may start, or null. */
    private KafkaRequestContext nextToBegin() {
        if (begun == calls.size() || !context.channel().isWritable()) {
            return null;
        }
        Iterator<KafkaRequestContext> inOrder = calls.iterator();
        boolean isOverlapping = true;
        for (int i = 0; i < begun; i++) {
            isOverlapping &= inOrder.next().api() == ApiKeys.PRODUCE;
        }
        KafkaRequestContext next = inOrder.next();
        return begun == 0 || (isOverlapping && next.api() == ApiKeys.PRODUCE) ? next : null;
    }

    @Override
    public void ready() {
        if (isWriteQueued.compareAndSet(false, true)) {
            context.executor().execute(this::write);
        }
    }

    private void write() {
        isWriteQueued.set(false);
        try {
            writeResponses();
        } catch (RuntimeException failed) {
            exceptionCaught(context, failed);
        }
    }

    private void writeResponses() {
        boolean hasWritten = false;
        while (!calls.isEmpty() && calls.peekFirst().isReady()) {
            KafkaRequestContext call = calls.peekFirst();
            if (call.response() != null) {
                hasWritten = true;
                write(call);
            } else {
                call.finished().complete(null);
            }
            usage.ended(call);
            // Removed only after the write, so that closing the connection cleans up a request whose response cannot be
            // written.
            calls.removeFirst();
            begun--;
            callBytes -= call.frameBytes();
            memory.release(call.frameBytes());
        }
        if (hasWritten) {
            context.flush();
        }
        watchIfNeeded();
        updateBackpressure();
        begin();
    }

    /** Only a connection with an unread response has a timer. */
    private void watchIfNeeded() {
        boolean hasUnread = unread.sample(context.channel());
        if (!isWatchScheduled && isOpen() && hasUnread) {
            isWatchScheduled = true;
            context.executor().schedule(this::watch, WATCH_INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void watch() {
        isWatchScheduled = false;
        watchIfNeeded();
    }

    private void write(KafkaRequestContext call) {
        boolean isUnderstood = call.isParsed();
        List<ByteBuf> parts = KafkaResponseWriter.write(
                context.alloc(),
                call.correlationId(),
                isUnderstood ? call.api().responseHeaderVersion(call.version()) : 0,
                call.amendedResponse(),
                isUnderstood ? call.version() : 0);
        usage.sent(call, parts);
        for (ByteBuf part : parts.subList(0, parts.size() - 1)) {
            context.write(part, context.voidPromise());
        }
        CompletableFuture<Void> over = call.finished();
        context.write(parts.getLast())
                .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE)
                .addListener(written -> over.complete(null));
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext changed) {
        begin();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext idle, Object event) {
        if (event instanceof IdleStateEvent) {
            idle.close();
        }
    }

    /**
     * Serves the remaining requests of a disconnected client, such as LeaveGroup, without responding. Transactional
     * requests are dropped, because the producer resends them and a late copy could affect its next transaction.
     * Fetches are dropped too, because the session serves one at a time.
     */
    @Override
    public void channelInactive(ChannelHandlerContext inactive) {
        if (preparation != null && !preparation.isDone()) {
            // A producer with acks=0 may leave as soon as it has sent its records.
            preparation.thenRunAsync(() -> channelInactive(inactive), context.executor());
            return;
        }
        List<KafkaRequestContext> unanswered = List.copyOf(calls);
        List<KafkaRequestContext> unbegun = unanswered.subList(begun, unanswered.size());
        calls.clear();
        begun = 0;
        throttle.releaseMemory();
        try {
            unbegun.stream()
                    .filter(call -> !call.isTransactional() && !KafkaQuotaCharger.isThrottledWrite(call))
                    .filter(call -> call.api() != ApiKeys.FETCH)
                    .forEach(handler::handle);
        } catch (RuntimeException failed) {
            exceptionCaught(inactive, failed);
        }
        ended.complete(null);
        for (KafkaRequestContext call : unanswered) {
            memory.release(call.frameBytes());
            call.finished().complete(null);
        }
        authenticator.meters().close();
    }

    /** Closes the connection. Logs a warning or an error unless the connection merely broke. */
    @Override
    public void exceptionCaught(ChannelHandlerContext failed, Throwable cause) {
        if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
            LOG.debug("connection of {} broke: {}", clientHost(), cause.getMessage());
        } else if (cause instanceof UnreadableRequestException || cause instanceof IllegalArgumentException) {
            LOG.warn("ending a Kafka connection of {}: {}", clientHost(), cause.getMessage());
        } else {
            LOG.error("ending a Kafka connection of {}", clientHost(), cause);
        }
        failed.close();
    }
}
