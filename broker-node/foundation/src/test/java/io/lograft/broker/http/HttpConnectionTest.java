package io.lograft.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.usage.RequestMeters;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Failure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One connection without a socket. Time passes, and handlers run, only when the test says so. */
final class HttpConnectionTest {
    private static final InetSocketAddress HERE = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private final ArrayDeque<Runnable> handlers = new ArrayDeque<>();
    private final BrokerResourcePools budgets = BrokerResourcePools.ofHeap(256 << 20);
    private final RequestMeters meters = new RequestMeters();
    private final BrokerAuthorizer authorizer =
            new BrokerAuthorizer(SecurityMode.OPEN, Set.of(), ClusterImage::empty, line -> {}, Clock.SYSTEM);

    /** The header From has the caller's address. */
    private final HttpApi api = new HttpApi() {
        @Override
        public String protocol() {
            return "http";
        }

        @Override
        public Caller signIn(WebRequest request, String routeName) {
            CallerIdentity who = CallerIdentity.anonymous(request.header("From").orElse("127.0.0.1"));
            return Caller.uncounted(authorizer, who, "", routeName, false);
        }

        @Override
        public WebResponse errorResponse(Failure failure) {
            return WebResponse.refusal(failure);
        }
    };

    private final HttpRouter routes = new HttpRouter(api, meters, budgets);
    private EmbeddedChannel channel = newChannel();

    private static EmbeddedChannel newChannel() {
        return new EmbeddedChannel() {
            @Override
            protected SocketAddress localAddress0() {
                return HERE;
            }

            @Override
            protected SocketAddress remoteAddress0() {
                return HERE;
            }
        };
    }

    @BeforeEach
    void connect() {
        int largeBytes = (int) budgets.httpResponses().shareMax();
        routes.add(
                        api,
                        "GET",
                        "/echo",
                        "Query",
                        call -> WebResponse.line(200, "query " + call.request().query()))
                .add(
                        api,
                        "POST",
                        "/echo",
                        "Body",
                        call -> WebResponse.line(200, "body " + call.request().body()))
                .add(
                        api,
                        "GET",
                        "/a/{x}/b/{y}",
                        "Values",
                        call -> WebResponse.line(
                                200,
                                call.variables() + " "
                                        + call.request().parameters().texts("p")))
                .add(api, "GET", "/large", "Large", call -> WebResponse.line(200, "x".repeat(largeBytes)))
                .add(api, "GET", "/broken", "Broken", call -> {
                    throw new IllegalStateException("planted");
                });
        reconnect();
    }

    private void reconnect() {
        channel.finishAndReleaseAll();
        channel = newChannel();
        channel.freezeTime();
        HttpConnection.serve(channel, routes, handlers::add);
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void theTableChoosesByPathAndMethod() {
        assertThat(ask("GET /ech%6f?a=%20 HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 200")
                .endsWith("query a=%20\n");
        assertThat(ask("HEAD /echo HTTP/1.1\r\n\r\n"))
                .contains("Content-Length: 7")
                .endsWith("\r\n\r\n");
        assertThat(ask("PUT /echo HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 405").contains("Allow: GET, HEAD, POST");
        assertThat(ask("GET /other HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 404");
        assertThat(ask("GET /broken HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 500")
                .contains("planted");
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void aBodyComesInPiecesAndHasABound() {
        assertThat(ask("POST /echo HTTP/1.1\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n"))
                .startsWith("HTTP/1.1 100");
        assertThat(ask("2\r\nab\r\n")).isEmpty();
        assertThat(ask("1\r\nc\r\n0\r\n\r\n")).endsWith("body abc\n");
        assertThat(ask(post(HttpBodyMemoryBudget.SMALL_BYTES_MAX))).startsWith("HTTP/1.1 200");
        assertThat(ask(post(HttpBodyMemoryBudget.SMALL_BYTES_MAX + 1))).startsWith("HTTP/1.1 413");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aLongBodyIsRefusedByItsLengthBeforeItIsSent() {
        assertThat(ask("POST /echo HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 9000000000\r\n\r\n"))
                .startsWith("HTTP/1.1 413")
                .contains("Connection: close");
        assertThat(ask("x".repeat(1 << 20))).isEmpty();
        assertClosedAfter(30);
        assertCounted("INVALID_REQUEST", OverloadLimitName.HTTP_BODY_SIZE);
    }

    @Test
    void aBodyWithoutALengthIsRefusedAtTheLimit() {
        String chunk = "8000\r\n" + "x".repeat(0x8000) + "\r\n";

        assertThat(ask("POST /echo HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk + chunk))
                .isEmpty();
        assertThat(ask(chunk)).startsWith("HTTP/1.1 413");
        assertThat(ask("0\r\n\r\n")).isEmpty();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aLargeBodyCountsUntilItsHandlerHasReturned() {
        TenantFairSharePool pool = TenantFairSharePool.withShare(100_000);
        routes.takingBodiesUpTo(1 << 20, pool);
        reconnect();

        send(post(90_000));
        assertThat(pool.held()).isEqualTo(90_000);
        assertThat(responses()).startsWith("HTTP/1.1 200");
        assertThat(pool.held()).isZero();
        assertThat(ask(post(110_000))).startsWith("HTTP/1.1 503").contains("Retry-After: 1");
        assertThat(pool.held()).isZero();
        assertCounted("BUSY", OverloadLimitName.HTTP_BODY_MEMORY);
    }

    @Test
    void aLongBodyHasTimeWhileItGrowsAndItsMemoryReturnsIfItStops() {
        TenantFairSharePool pool = TenantFairSharePool.withShare(1 << 20);
        routes.takingBodiesUpTo(1 << 20, pool);
        reconnect();

        send("POST /echo HTTP/1.1\r\nContent-Length: 1000000\r\n\r\n");
        for (int step = 0; step < 4; step++) {
            pass(29);
            send("x".repeat(WebRequestDecoder.PROGRESS_BYTES));
        }
        pass(29);
        assertThat(ask("x")).isEmpty();
        pass(1);

        assertThat(responses()).startsWith("HTTP/1.1 408").contains("Connection: close");
        assertThat(pool.held()).isZero();
        assertCounted("REQUEST_TIMED_OUT", OverloadLimitName.HTTP_BODY_RATE);
        assertClosedAfter(30);
    }

    @Test
    void aSlowUplinkDeliversItsBatch() {
        routes.takingBodiesUpTo(1 << 20, TenantFairSharePool.withShare(1 << 20));
        reconnect();

        send("POST /echo HTTP/1.1\r\nContent-Length: 300000\r\n\r\n");
        for (int second = 0; second < 150; second++) {
            pass(1);
            send("x".repeat(2_000));
        }

        assertThat(responses()).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            /a/1/b/2/                          ; [1, 2] []
            //a/1/b/2                          ; [1, 2] []
            http://broker:8082/a/1/b/2?p=3#top ; [1, 2] [3]
            /a/x%2Fy+z/b/%C3%BC?p=a+b&p        ; [x/y+z, ü] [a b, ]
            /a/1/b/ü?p={"a":[1]}|ü^            ; [1, ü] [{"a":[1]}|ü^]
            /a/1/b/2?p=100%&p=%zz%41           ; [1, 2] [100%, %zzA]
            /a//b/2                            ; not found
            """)
    void addressesAreReadAsClientsWriteThem(String target, String body) {
        assertThat(ask("GET " + target + " HTTP/1.1\r\n\r\n")).endsWith("\r\n\r\n" + body + "\n");
    }

    @Test
    void aCompressedBodyIsLimitedByItsDecompressedSize() throws IOException {
        TenantFairSharePool pool = TenantFairSharePool.withShare(150_000);
        routes.takingBodiesUpTo(100_000, pool);
        reconnect();

        assertThat(postEncoded("gzip", gzip("a"), gzip("b"))).endsWith("body ab\n");
        assertThat(postEncoded("GZIP", gzip("x".repeat(100_000)))).startsWith("HTTP/1.1 200");
        assertThat(postEncoded("gzip", gzip("x".repeat(100_001)))).startsWith("HTTP/1.1 413");
        assertCounted("INVALID_REQUEST", OverloadLimitName.HTTP_BODY_SIZE);
        try (TenantFairSharePool.Lease other = pool.lease(Tenant.at("127.0.0.1"))) {
            other.take(100_000);
            assertThat(postEncoded("gzip", gzip("x".repeat(100_000)))).startsWith("HTTP/1.1 503");
        }
        assertThat(pool.held()).isZero();
    }

    @Test
    void aGzipBodyMustEndWithAWholeMember() throws IOException {
        routes.takingBodiesUpTo(1 << 20, TenantFairSharePool.withShare(1 << 20));
        reconnect();
        byte[] second = gzip("b");
        for (int size = 1; size < second.length; size++) {
            assertThat(postEncoded("gzip", gzip("a"), Arrays.copyOf(second, size)))
                    .startsWith("HTTP/1.1 400");
        }
        assertThat(postEncoded("gzip", gzip("a"), new byte[50_000], second)).startsWith("HTTP/1.1 400");

        // These members end at every position around the end of the decompressor's buffer.
        for (int size = 16_340; size < 16_400; size++) {
            byte[] incompressible = new byte[size];
            new Random(size).nextBytes(incompressible);
            ByteArrayOutputStream stored = new ByteArrayOutputStream();
            try (OutputStream out = new GZIPOutputStream(stored)) {
                out.write(incompressible);
            }
            assertThat(postEncoded("gzip", stored.toByteArray())).startsWith("HTTP/1.1 200");
            assertThat(postEncoded("gzip", stored.toByteArray(), second)).endsWith("b\n");
            assertThat(postEncoded("gzip", stored.toByteArray(), new byte[1])).startsWith("HTTP/1.1 400");
        }
    }

    @Test
    void aGzipBodyMayHaveAnyNumberOfEmptyMembers() throws IOException {
        routes.takingBodiesUpTo(8 << 20, TenantFairSharePool.withShare(8 << 20));
        reconnect();
        byte[] empty = gzip("");
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        for (int member = 0; member < 200_000; member++) {
            members.write(empty);
        }

        assertThat(postEncoded("gzip", members.toByteArray(), gzip("a"))).endsWith("body a\n");
    }

    @Test
    void aBodyIsNeverPassedOnInAnEncodingThatWasNotUndone() throws IOException {
        ByteArrayOutputStream deflated = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(deflated)) {
            out.write('a');
        }

        assertThat(postEncoded("deflate", deflated.toByteArray())).endsWith("body a\n");
        assertThat(postEncoded("deflate", deflated.toByteArray(), deflated.toByteArray()))
                .startsWith("HTTP/1.1 400");
        assertThat(postEncoded("UTF-8", new byte[] {'a'})).endsWith("body a\n");
        assertThat(postEncoded("gzip", Arrays.copyOf(gzip("abc"), 15))).startsWith("HTTP/1.1 400");
        assertThat(postEncoded("br", gzip("a"))).startsWith("HTTP/1.1 415").contains("Accept-Encoding: gzip, deflate");
        assertThat(ask("POST /echo HTTP/1.1\r\nTransfer-Encoding: gzip, chunked\r\n\r\n1\r\na\r\n0\r\n\r\n"))
                .startsWith("HTTP/1.1 501")
                .doesNotContain("body a");
    }

    @Test
    void requestsThatReachNoRouteAreCounted() {
        ask("GET /other HTTP/1.1\r\n\r\n");
        ask("PUT /echo HTTP/1.1\r\n\r\n");
        ask("GET /broken HTTP/1.1\r\n\r\n");
        ask("this is no HTTP\r\n\r\n");

        assertThat(meters.metrics())
                .contains("request=\"(other)\",error=\"INVALID_REQUEST\"} 3", "\"Broken\",error=\"INTERNAL\"} 1");
    }

    @Test
    void tooManyHeadersAreRefused() {
        String most = "GET /echo HTTP/1.1\r\n" + "a: b\r\n".repeat(WebRequestDecoder.HEADERS_MAX);
        assertThat(ask(most + "\r\n")).startsWith("HTTP/1.1 200");
        assertThat(ask(most + "a: b\r\n\r\n")).startsWith("HTTP/1.1 400").contains("more than 200 headers");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aMalformedTargetIsRefused() {
        assertThat(ask("GET /%zz HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 400");
    }

    @Test
    void requestsThatAreSentTogetherAreAnsweredInOrderAfterTheInputHasEnded() {
        send("GET /echo?1 HTTP/1.1\r\n\r\nGET /echo?2 HTTP/1.1\r\n\r\n");
        channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        assertThat(handlers).hasSize(1);
        assertThat(responses()).containsSubsequence("query 1", "query 2");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aFloodOfRequestsIsCutOff() {
        String responses = ask("GET /echo HTTP/1.1\r\n\r\n".repeat(1_000));
        assertThat(responses.lines().filter(line -> line.startsWith("HTTP/1.1 200")))
                .hasSizeBetween(2, 200);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aRequestHasFiveSecondsHoweverItTrickles() {
        send("GET /e");
        pass(4);
        send("c");
        assertClosedAfter(1);
    }

    /** The network loop sends a response and reads the next request before the handler's thread runs again. */
    @Test
    void aLargeRequestThatFollowsAResponseAtOnceIsAnswered() {
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext socket) {
                socket.flush();
                socket.pipeline().remove(this);
                send(post(HttpBodyMemoryBudget.SMALL_BYTES_MAX));
            }
        });
        assertThat(ask("GET /echo HTTP/1.1\r\n\r\n")).contains("query ", "body xxx");
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void anIdleConnectionIsClosed() {
        pass(89);
        ask("GET /echo HTTP/1.1\r\n\r\n");
        assertClosedAfter(90);
    }

    @Test
    void anUnreadResponseCountsForItsUserUntilTheConnectionIsClosed() {
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext fullSocket) {}
        });
        assertThat(ask("GET /large HTTP/1.1\r\n\r\n")).isEmpty();
        assertThat(large("127.0.0.1").body()).contains("(limit http-responses)");
        WebResponse ofOther = large("192.0.2.1");
        assertThat(ofOther.status()).isEqualTo(200);
        ofOther.onEnd().run();

        assertClosedAfter(60);
        assertThat(budgets.httpResponses().held()).isZero();
    }

    private WebResponse large(String address) {
        WebRequest.Link link = new WebRequest.Link(HERE.getAddress(), HERE.getAddress(), Optional.empty(), () -> false);
        return routes.serve(new WebRequest("GET", "/large", Map.of("from", List.of(address)), ByteString.EMPTY, link));
    }

    private void assertCounted(String error, OverloadLimitName limit) {
        assertThat(meters.metrics()).contains("request=\"Body\",error=\"" + error + "\"} 1");
        assertThat(budgets.refusals().of(limit)).isOne();
    }

    private String postEncoded(String coding, byte[]... parts) {
        ByteBuf body = Unpooled.wrappedBuffer(parts);
        send("POST /echo HTTP/1.1\r\nContent-Encoding: " + coding + "\r\nContent-Length: " + body.readableBytes()
                + "\r\n\r\n");
        channel.writeInbound(body);
        return responses();
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    private static String post(int bytes) {
        return "POST /echo HTTP/1.1\r\nContent-Length: " + bytes + "\r\n\r\n" + "x".repeat(bytes);
    }

    private void assertClosedAfter(int seconds) {
        pass(seconds - 1);
        assertThat(channel.isOpen()).isTrue();
        pass(1);
        assertThat(channel.isOpen()).isFalse();
    }

    private void pass(int seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }

    private String ask(String bytes) {
        send(bytes);
        return responses();
    }

    private void send(String bytes) {
        channel.writeInbound(Unpooled.copiedBuffer(bytes, StandardCharsets.UTF_8));
    }

    private String responses() {
        while (!handlers.isEmpty()) {
            handlers.remove().run();
        }
        StringBuilder all = new StringBuilder();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            all.append(part.toString(StandardCharsets.UTF_8));
            part.release();
        }
        return all.toString();
    }
}
