package io.lograft.broker.http;

import com.google.protobuf.ByteString;
import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.transport.BrokerTls;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Decodes the bytes of one HTTP connection into requests and progress events ({@link Arrival}), and limits the size of
 * each part of a request. It copies a body as it arrives, because Netty's aggregator would retain a network buffer for
 * each piece. Owned by: the connection's network loop.
 */
final class WebRequestDecoder extends HttpRequestDecoder {
    /** As much as gRPC takes, because tokens that name many groups are long. */
    static final int HEADER_BYTES_MAX = 64 << 10;

    /** A header takes far more memory than its bytes. */
    static final int HEADERS_MAX = 200;

    private static final int HEADER_COST_BYTES = 200;

    static final int PROGRESS_BYTES = 32 << 10;

    /** The scheme and host that a client of a proxy puts before the path, and a fragment. */
    private static final Pattern AROUND_TARGET = Pattern.compile("(?is)^https?://[^/?#]*|#.*");

    private static final Pattern MALFORMED_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

    /** An event that the decoder emits. */
    sealed interface Arrival {}

    /** Some bytes of a request that is not complete yet. */
    record Unfinished(boolean isInBody, boolean awaitsContinue) implements Arrival {}

    /** A long body has grown by a step, which earns it more time. */
    record Progress() implements Arrival {}

    /**
     * A request, and about how much memory it takes.
     *
     * @param release gives the memory of its body back, on any thread
     */
    record Complete(WebRequest request, boolean keepsAlive, int sizeBytes, Runnable release) implements Arrival {}

    /**
     * A request that cannot be served, and after which the connection is closed.
     *
     * @param isBodyPending the rest of its body may still come, and ends with {@link Discarded}
     */
    record Unreadable(WebResponse refusal, boolean isBodyPending) implements Arrival {}

    /** The end of a body that was refused. */
    record Discarded() implements Arrival {}

    private final HttpRouter routes;
    private final HttpBodyMemoryBudget budget;
    private final LimitRejectionCounter refusals;

    /** Null unless a large body is arriving. */
    private TenantFairSharePool.Lease largeBytes;

    private HttpRequest head;
    private ByteString.Output body = ByteString.newOutput();
    private boolean isRefused;
    private int headerCount;
    private volatile boolean hasInputEnded;

    WebRequestDecoder(HttpRouter routes) {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(HEADER_BYTES_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                // A request that is typed by hand has no carriage returns.
                .setStrictLineParsing(false));
        this.routes = routes;
        this.budget = routes.bodies();
        this.refusals = routes.chain().limitRefusals();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> arrivals) throws Exception {
        context.fireChannelRead(new Unfinished(head != null, false));
        List<Object> parts = new ArrayList<>();
        try {
            super.decode(context, bytes, parts);
            parts.forEach(part -> take((HttpObject) part, context));
        } finally {
            parts.forEach(ReferenceCountUtil::release);
        }
    }

    /** A request that the end of the input cuts short gets no response. */
    @Override
    protected void decodeLast(ChannelHandlerContext context, ByteBuf bytes, List<Object> arrivals) {}

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        if (++headerCount > HEADERS_MAX) {
            throw new IllegalArgumentException("it has more than " + HEADERS_MAX + " headers");
        }
        return super.splitHeaderName(line, start, length);
    }

    private void take(HttpObject part, ChannelHandlerContext context) {
        if (part instanceof HttpRequest begun) {
            head = begun;
        }
        if (part.decoderResult().isFailure()) {
            // The connection has its last response already if the body was refused.
            context.fireChannelRead(
                    isRefused
                            ? new Discarded()
                            : malformed(part.decoderResult().cause().getMessage(), context.channel()));
            return;
        }
        if (part instanceof HttpRequest begun && !isRefused) {
            begin(begun, context);
        }
        if (part instanceof HttpContent piece && !isRefused) {
            append(piece.content(), context);
        }
        if (part instanceof LastHttpContent) {
            Arrival arrival = isRefused ? new Discarded() : finish(context.channel());
            dropBody();
            head = null;
            headerCount = 0;
            context.fireChannelRead(arrival);
        }
    }

    private void begin(HttpRequest begun, ChannelHandlerContext context) {
        String codings = String.join(",", begun.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING));
        if (!codings.matches("(?i)|chunked|identity")) {
            refuse(
                    HttpFailures.of(501, "Transfer-Encoding must be chunked; name a compression in Content-Encoding"),
                    context);
        } else if (HttpUtil.getContentLength(begun, 0L) > budget.bytesMax()) {
            refuse(tooLarge(), context);
        } else {
            context.fireChannelRead(new Unfinished(true, HttpUtil.is100ContinueExpected(begun)));
        }
    }

    /** Refuses the request whose body has not grown by {@link #PROGRESS_BYTES} within this time. */
    void refuseAsSlow(Duration stepTimeMax, ChannelHandlerContext context) {
        Failure slow = refusals.refuse(
                OverloadLimitName.HTTP_BODY_RATE,
                "a request's body must arrive at " + PROGRESS_BYTES + " bytes in " + stepTimeMax.toSeconds()
                        + " s, or faster");
        refuse(HttpFailures.withStatus(slow.withCode(ErrorCode.REQUEST_TIMED_OUT), 408), context);
    }

    private void append(ByteBuf piece, ChannelHandlerContext context) {
        int before = body.size();
        long after = (long) before + piece.readableBytes();
        if (after > budget.bytesMax()) {
            refuse(tooLarge(), context);
        } else if (after > HttpBodyMemoryBudget.SMALL_BYTES_MAX
                && !takeRoom(piece.readableBytes(), context.channel())) {
            refuse(HttpBodyMemoryBudget.noRoom(refusals), context);
        } else {
            body.write(ByteBufUtil.getBytes(piece), 0, piece.readableBytes());
            if (after / PROGRESS_BYTES > before / PROGRESS_BYTES) {
                context.fireChannelRead(new Progress());
            }
        }
    }

    private boolean takeRoom(int pieceBytes, Channel connection) {
        if (largeBytes != null) {
            return largeBytes.tryTake(pieceBytes);
        }
        largeBytes = budget.largeBytes()
                .lease(Tenant.at(addressOf(connection.remoteAddress()).getHostAddress()));
        return largeBytes.tryTake((long) body.size() + pieceBytes);
    }

    private static InetAddress addressOf(SocketAddress end) {
        return ((InetSocketAddress) end).getAddress();
    }

    private Failure tooLarge() {
        return budget.tooLarge("a request's body", refusals);
    }

    /** No later request of the connection is served. */
    private void refuse(Failure failure, ChannelHandlerContext context) {
        isRefused = true;
        dropBody();
        context.fireChannelRead(new Unreadable(routes.refuseUnread(request(context.channel()), failure), true));
    }

    private void dropBody() {
        body = ByteString.newOutput();
        if (largeBytes != null) {
            largeBytes.close();
            largeBytes = null;
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof ChannelInputShutdownEvent) {
            hasInputEnded = true;
        }
        super.userEventTriggered(context, event);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) throws Exception {
        hasInputEnded = true;
        dropBody();
        super.handlerRemoved0(context);
    }

    private Arrival finish(Channel connection) {
        if (MALFORMED_ESCAPE.matcher(head.uri().split("\\?", 2)[0]).find()) {
            return malformed("its path has a % without two hexadecimal digits", connection);
        }
        int sizeBytes = head.uri().length() + body.size() + (1 + headerCount) * HEADER_COST_BYTES;
        for (Map.Entry<String, String> header : head.headers()) {
            sizeBytes += header.getKey().length() + header.getValue().length();
        }
        Runnable release = largeBytes == null ? () -> {} : largeBytes::close;
        largeBytes = null;
        return new Complete(request(connection), HttpUtil.isKeepAlive(head), sizeBytes, release);
    }

    /** Characters that a URI must escape are accepted as they are, because many clients send them so. */
    private WebRequest request(Channel connection) {
        Map<String, List<String>> headers = new HashMap<>();
        for (Map.Entry<String, String> header : head.headers()) {
            headers.computeIfAbsent(header.getKey().toLowerCase(Locale.ROOT), first -> new ArrayList<>())
                    .add(header.getValue());
        }
        return new WebRequest(
                head.method().name(),
                AROUND_TARGET.matcher(head.uri()).replaceAll(""),
                headers,
                body.toByteString(),
                new WebRequest.Link(
                        addressOf(connection.remoteAddress()),
                        addressOf(connection.localAddress()),
                        BrokerTls.sessionOf(connection),
                        () -> hasInputEnded));
    }

    private Unreadable malformed(String why, Channel connection) {
        isRefused = true;
        dropBody();
        Failure failure = HttpFailures.of(400, "the request is malformed: " + why);
        return new Unreadable(routes.refuseUnread(request(connection), failure), false);
    }
}
