package io.lograft.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One connection without a socket. Time passes, and handlers run, only when the test says so. */
final class HttpConnectionTest {
    private static final InetSocketAddress HERE = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private final ArrayDeque<Runnable> handlers = new ArrayDeque<>();
    private final BrokerResourcePools budgets = BrokerResourcePools.ofHeap(256 << 20);
    private final HttpResponseMemoryLimiter unread = new HttpResponseMemoryLimiter(budgets);
    private final HttpRouter routes = new HttpRouter();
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
        routes.get("/echo", request -> WebResponse.line(200, "query " + request.query()))
                .add("POST", "/echo", request -> WebResponse.line(200, "body " + request.body()))
                .get("/large", request -> large("greedy"))
                .get("/broken", request -> {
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
        assertClosedAfter(5);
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
        assertThat(ask(post(110_000))).startsWith("HTTP/1.1 503");
        assertThat(pool.held()).isZero();
    }

    @Test
    void aLongBodyHasTimeWhileItGrowsAndItsMemoryReturnsIfItStops() {
        TenantFairSharePool pool = TenantFairSharePool.withShare(1 << 20);
        routes.takingBodiesUpTo(1 << 20, pool);
        reconnect();

        send("POST /echo HTTP/1.1\r\nContent-Length: 1000000\r\n\r\n");
        for (int step = 0; step < 2; step++) {
            pass(4);
            send("x".repeat(WebRequestDecoder.PROGRESS_BYTES));
        }

        assertClosedAfter(5);
        assertThat(pool.held()).isZero();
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

    @Test
    void anIdleConnectionIsClosed() {
        pass(29);
        ask("GET /echo HTTP/1.1\r\n\r\n");
        assertClosedAfter(30);
    }

    @Test
    void anUnreadResponseCountsForItsUserUntilTheConnectionIsClosed() {
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext fullSocket) {}
        });
        assertThat(ask("GET /large HTTP/1.1\r\n\r\n")).isEmpty();
        assertThat(large("greedy").body()).startsWith("BUSY").contains("(limit http-responses)");
        WebResponse ofOther = large("other");
        assertThat(ofOther.status()).isEqualTo(200);
        ofOther.onEnd().run();

        assertClosedAfter(60);
        assertThat(budgets.httpResponses().held()).isZero();
    }

    private WebResponse large(String user) {
        int bytes = (int) budgets.httpResponses().shareMax();
        return unread.counted(new Tenant(user), () -> WebResponse.line(200, "x".repeat(bytes)));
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
