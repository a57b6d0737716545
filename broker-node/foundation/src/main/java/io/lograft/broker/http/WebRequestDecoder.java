package io.lograft.broker.http;

import io.lograft.broker.transport.BrokerTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Turns the bytes of one connection into {@link Arrival}s, with a bound on each part of a request. It copies a body as it
 * comes, because Netty's aggregator would keep a network buffer for each piece. Owned by: the connection's network loop.
 */
final class WebRequestDecoder extends HttpRequestDecoder {
    /** As much as gRPC takes, because tokens that name many groups are long. */
    static final int HEADER_BYTES_MAX = 64 << 10;

    /** A header takes far more memory than its bytes. */
    static final int HEADERS_MAX = 200;

    private static final int HEADER_COST_BYTES = 200;

    /** What has come from the client. */
    sealed interface Arrival {}

    /** Some bytes of a request that is not complete yet. */
    record Unfinished(boolean awaitsContinue) implements Arrival {}

    /** A request, and about how much memory it takes. */
    record Complete(WebRequest request, boolean keepsAlive, int sizeBytes) implements Arrival {}

    /** A request that cannot be served, and after which the connection is closed. */
    record Unreadable(WebResponse refusal) implements Arrival {}

    private final BodyBudget budget;
    private boolean hasLargePlace;
    private HttpRequest head;
    private ByteArrayOutputStream body = new ByteArrayOutputStream(0);
    private long bodyBytes;
    private int headerCount;

    WebRequestDecoder(BodyBudget budget) {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(HEADER_BYTES_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                // A request that is typed by hand has no carriage returns.
                .setStrictLineParsing(false));
        this.budget = budget;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> arrivals) throws Exception {
        context.fireChannelRead(new Unfinished(false));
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
        if (part.decoderResult().isFailure()) {
            context.fireChannelRead(malformed(part.decoderResult().cause().getMessage()));
            return;
        }
        if (part instanceof HttpRequest begun) {
            head = begun;
            context.fireChannelRead(new Unfinished(HttpUtil.is100ContinueExpected(begun)));
        }
        if (part instanceof HttpContent piece) {
            bodyBytes += piece.content().readableBytes();
            // The rest of a long body is still read, or closing the connection would destroy the refusal.
            if (hasRoom(piece.content().readableBytes())) {
                body.writeBytes(ByteBufUtil.getBytes(piece.content()));
            }
        }
        if (part instanceof LastHttpContent) {
            Arrival arrival = finish(context.channel());
            leaveLargePlace();
            head = null;
            body = new ByteArrayOutputStream(0);
            bodyBytes = 0;
            headerCount = 0;
            context.fireChannelRead(arrival);
        }
    }

    /** Once a piece is left out, so are all after it. */
    private boolean hasRoom(int pieceBytes) {
        if (bodyBytes > budget.bytesMax() || body.size() + (long) pieceBytes != bodyBytes) {
            return false;
        }
        if (bodyBytes > BodyBudget.SMALL_BYTES_MAX && !hasLargePlace) {
            hasLargePlace = budget.largePlaces().tryAcquire();
            return hasLargePlace;
        }
        return true;
    }

    private void leaveLargePlace() {
        if (hasLargePlace) {
            hasLargePlace = false;
            budget.largePlaces().release();
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) throws Exception {
        leaveLargePlace();
        super.handlerRemoved0(context);
    }

    private Arrival finish(Channel connection) {
        if (bodyBytes > budget.bytesMax()) {
            return new Unreadable(WebResponse.line(413, "a request's body may have " + budget.bytesMax() + " bytes"));
        }
        if (bodyBytes != body.size()) {
            return new Unreadable(WebResponse.line(503, "too many large requests are arriving; try again"));
        }
        URI target;
        try {
            target = new URI(head.uri());
        } catch (URISyntaxException wrong) {
            return malformed(wrong.getReason());
        }
        int sizeBytes = head.uri().length() + body.size() + (1 + headerCount) * HEADER_COST_BYTES;
        Map<String, List<String>> headers = new HashMap<>();
        for (Map.Entry<String, String> header : head.headers()) {
            headers.computeIfAbsent(header.getKey().toLowerCase(Locale.ROOT), first -> new ArrayList<>())
                    .add(header.getValue());
            sizeBytes += header.getKey().length() + header.getValue().length();
        }
        WebRequest request = new WebRequest(
                head.method().name(),
                Objects.toString(target.getPath(), ""),
                Objects.toString(target.getRawPath(), ""),
                Objects.toString(target.getRawQuery(), ""),
                headers,
                body.toString(StandardCharsets.UTF_8),
                new WebRequest.Link(
                        ((InetSocketAddress) connection.remoteAddress()).getAddress(),
                        ((InetSocketAddress) connection.localAddress()).getAddress(),
                        BrokerTls.sessionOf(connection)));
        return new Complete(request, HttpUtil.isKeepAlive(head), sizeBytes);
    }

    private static Unreadable malformed(String why) {
        return new Unreadable(
                WebResponse.line(400, "the request is malformed: " + why).with("X-Content-Type-Options", "nosniff"));
    }
}
