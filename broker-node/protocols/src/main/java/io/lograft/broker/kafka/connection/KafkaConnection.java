package io.lograft.broker.kafka.connection;

import io.lograft.access.Quota;
import io.lograft.broker.access.QuotaHold;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.ProduceIntake;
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
public final class KafkaConnection extends ChannelInboundHandlerAdapter implements Call.Connection {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);
    private static final int CALLS_MAX = 256;
    private static final int CALL_BYTES_MAX = 8 << 20;
    private static final int SESSION_PARTITIONS_MAX = 10_000;
    private static final AtomicLong ACCEPTED = new AtomicLong();

    private final long number = ACCEPTED.incrementAndGet();
    private final RequestHandler handler;
    private final FrameMemory.Frames memory;
    private final FrameDecoder decoder;
    private final int listener;
    private final SignIn signIn;
    private final KafkaUsage usage;
    private final ArrayDeque<Call> calls = new ArrayDeque<>();
    private final AtomicBoolean isWriteQueued = new AtomicBoolean();
    private final IncrementalFetch fetchSession = new IncrementalFetch(SESSION_PARTITIONS_MAX);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private ChannelHandlerContext context;
    private final QuotaHold quotaHold = new QuotaHold(
            (delayMs, task) -> context.executor().schedule(task, delayMs, TimeUnit.MILLISECONDS),
            () -> context.channel().isActive(),
            this::resume);
    /** The number of queued requests that have started, counted from the oldest. */
    private int begun;

    private long callBytes;
    private boolean isBeginning;
    private boolean isPaused;

    /** The preparation of the next request to start. Null until that request is due. */
    private CompletableFuture<Void> preparation;

    private ProduceIntake intake;
    private EventLoop fetchLoop;

    KafkaConnection(
            RequestHandler handler, FrameMemory.Frames memory, FrameDecoder decoder, int listener, SignIn signIn) {
        this.signIn = signIn;
        this.usage = new KafkaUsage(signIn);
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
        signIn.meters().close();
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
        return signIn.host();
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
    public SignIn signIn() {
        return signIn;
    }

    /** Returns whether a request that needs authentication is in progress. */
    boolean isServing() {
        return begun > 0 && !SignIn.REQUESTS.contains(calls.getFirst().api());
    }

    @Override
    public ProduceIntake produceIntake(Supplier<ProduceIntake> first) {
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
    public IncrementalFetch fetchSession() {
        return fetchSession;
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
        if (signIn.isBareMessage(bytes)) {
            if (frameBytes > 0) {
                memory.release(frameBytes);
            }
            // The last message of Kerberos has no answer, so the client's first request follows it at once.
            decoder.mute(true);
            signIn.authenticate(bytes).thenRunAsync(() -> decoder.mute(false), reading.executor());
            return;
        }
        try {
            calls.addLast(Call.read(bytes, this));
        } catch (UnreadableRequestException unreadable) {
            memory.release(frameBytes);
            exceptionCaught(reading, unreadable);
            return;
        }
        callBytes += frameBytes;
        usage.arrived(calls.getLast());
        holdBackOrRead();
        begin();
    }

    private void holdBackOrRead() {
        decoder.holdBack(
                isPaused || calls.size() >= (signIn.isAwaited() ? 1 : CALLS_MAX) || callBytes >= CALL_BYTES_MAX);
    }

    private void begin() {
        if (isBeginning) {
            return;
        }
        isBeginning = true;
        try {
            for (Call next = nextToBegin();
                    next != null && isPrepared(next) && !pausesFor(next);
                    next = nextToBegin()) {
                begun++;
                preparation = null;
                handler.handle(next);
            }
            hurryFetch();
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
    private void hurryFetch() {
        if (begun > 0 && isFetch(calls.getFirst()) && !calls.stream().allMatch(KafkaConnection::isFetch)) {
            calls.getFirst().inTheWay().complete(null);
        }
    }

    private static boolean isFetch(Call call) {
        return call.api() == ApiKeys.FETCH || call.api() == ApiKeys.SHARE_FETCH;
    }

    private boolean isPrepared(Call call) {
        if (preparation == null) {
            preparation = handler.prepare(call);
            if (!preparation.isDone()) {
                preparation.thenRunAsync(this::begin, context.executor());
            }
        }
        return preparation.isDone();
    }

    /** True while the call has to wait for its quota. */
    private boolean pausesFor(Call call) {
        Quota.Kind kind = RequestCosts.kind(call.api());
        if (isPaused || SignIn.REQUESTS.contains(call.api()) || !quotaHold.isHeldBack(call.caller(), kind)) {
            return isPaused;
        }
        isPaused = quotaHold.waits(call.caller(), kind, (int) callBytes + decoder.unfinishedBytes());
        if (isPaused) {
            holdBackOrRead();
        } else {
            // The request is served at once and the connection is muted instead, as Kafka always does.
            decoder.mute(true);
        }
        return isPaused;
    }

    private void resume() {
        quotaHold.releaseRoom();
        isPaused = false;
        if (quotaHold.isOnCredit() && (quotaHold.settle() || !context.channel().isActive())) {
            decoder.mute(false);
        }
        begin();
        holdBackOrRead();
    }

    /** Returns the next request that may start, or null. */
    private Call nextToBegin() {
        if (begun == calls.size() || !context.channel().isWritable()) {
            return null;
        }
        Iterator<Call> inOrder = calls.iterator();
        boolean isOverlapping = true;
        for (int i = 0; i < begun; i++) {
            isOverlapping &= inOrder.next().api() == ApiKeys.PRODUCE;
        }
        Call next = inOrder.next();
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
            writeAnswers();
        } catch (RuntimeException failed) {
            exceptionCaught(context, failed);
        }
    }

    private void writeAnswers() {
        boolean hasWritten = false;
        while (!calls.isEmpty() && calls.peekFirst().isReady()) {
            Call call = calls.peekFirst();
            if (call.answer() != null) {
                hasWritten = true;
                write(call);
            } else {
                call.over().complete(null);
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
        holdBackOrRead();
        begin();
    }

    private void write(Call call) {
        boolean isUnderstood = call.isUnderstood();
        List<ByteBuf> parts = AnswerWriter.write(
                context.alloc(),
                call.correlationId(),
                isUnderstood ? call.api().responseHeaderVersion(call.version()) : 0,
                call.amendedAnswer(),
                isUnderstood ? call.version() : 0);
        usage.sent(call, parts);
        for (ByteBuf part : parts.subList(0, parts.size() - 1)) {
            context.write(part, context.voidPromise());
        }
        CompletableFuture<Void> over = call.over();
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
        List<Call> unanswered = List.copyOf(calls);
        List<Call> unbegun = unanswered.subList(begun, unanswered.size());
        calls.clear();
        begun = 0;
        quotaHold.releaseRoom();
        try {
            unbegun.stream()
                    .filter(call -> !call.isTransactional() && !RequestCosts.isUnpaidWrite(call))
                    .filter(call -> call.api() != ApiKeys.FETCH)
                    .forEach(handler::handle);
        } catch (RuntimeException failed) {
            exceptionCaught(inactive, failed);
        }
        ended.complete(null);
        for (Call call : unanswered) {
            memory.release(call.frameBytes());
            call.over().complete(null);
        }
        signIn.meters().close();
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
