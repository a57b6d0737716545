package io.lograft.broker.http;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.http.WebRequestDecoder.Arrival;
import io.lograft.broker.http.WebRequestDecoder.Complete;
import io.lograft.broker.http.WebRequestDecoder.Discarded;
import io.lograft.broker.http.WebRequestDecoder.Progress;
import io.lograft.broker.http.WebRequestDecoder.Unfinished;
import io.lograft.broker.http.WebRequestDecoder.Unreadable;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of one HTTP connection, one at a time and in their order. The connection is closed if it stays too
 * long in one {@link Phase}. Owned by: its network loop; only the handlers run on other threads.
 */
final class HttpConnection extends SimpleChannelInboundHandler<Arrival> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    /** The memory for requests that a client sends before it has the response to an earlier one. */
    private static final int WAITING_BYTES_MAX = 32 << 10;

    enum Phase {
        /** Longer than the minute for which load balancers reuse a connection, so that it is they who close it. */
        IDLE(Duration.ofSeconds(90)),
        /** From the first byte of a request. A prober that speaks another protocol may never finish one. */
        READING_HEAD(Duration.ofSeconds(5)),
        /** From the end of the headers, or the last step of a long body. Then the request gets status 408. */
        READING_BODY(Duration.ofSeconds(30)),
        /** While a refused body still arrives. Many clients read no response before they have sent all of it. */
        DISCARDING(Duration.ofSeconds(30)),
        /** Until the response is sent. A client that does not read it would keep it in memory for ever. */
        ANSWERING(Duration.ofSeconds(60));

        private final Duration timeMax;

        Phase(Duration timeMax) {
            this.timeMax = timeMax;
        }
    }

    private final Channel channel;
    private final HttpRouter routes;
    private final Executor threads;
    private final WebRequestDecoder decoder;
    private final ArrayDeque<Arrival> waiting = new ArrayDeque<>();
    private int waitingBytes;
    private Phase phase;
    private Future<?> timer;
    /** True once no further request is accepted. The connection is closed after the last response. */
    private boolean isEnding;
    /** True while a refused body may still arrive. Closing the connection then would destroy the refusal. */
    private boolean isBodyPending;

    private HttpConnection(Channel channel, HttpRouter routes, Executor threads) {
        this.channel = channel;
        this.routes = routes;
        this.threads = threads;
        this.decoder = new WebRequestDecoder(routes);
    }

    /** Adds the handlers to a new connection, on its loop. */
    static void serve(Channel channel, HttpRouter routes, Executor threads) {
        HttpConnection connection = new HttpConnection(channel, routes, threads);
        channel.pipeline().addLast(new HttpResponseEncoder(), connection.decoder, connection);
        connection.enter(Phase.IDLE);
        channel.closeFuture().addListener(closed -> connection.timer.cancel(false));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Arrival arrival) {
        if (isEnding && !(arrival instanceof Discarded)) {
            if (arrival instanceof Complete dropped) {
                dropped.release().run();
            }
            return;
        }
        switch (arrival) {
            case Progress _ -> {
                if (phase == Phase.READING_BODY) {
                    enter(Phase.READING_BODY);
                }
            }
            case Discarded _ -> endInput();
            case Unfinished part -> {
                if (part.isInBody() && (phase == Phase.IDLE || phase == Phase.READING_HEAD)) {
                    enter(Phase.READING_BODY);
                } else if (phase == Phase.IDLE) {
                    enter(Phase.READING_HEAD);
                }
                if (part.awaitsContinue() && phase == Phase.READING_BODY) {
                    channel.writeAndFlush(
                            new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
                }
            }
            case Unreadable unreadable -> {
                isEnding = true;
                isBodyPending = unreadable.isBodyPending();
                accept(unreadable);
            }
            // HTTP has the client repeat the requests that a closed connection has left unanswered.
            case Complete tooMany
            when phase == Phase.ANSWERING && waitingBytes + tooMany.sizeBytes() > WAITING_BYTES_MAX -> {
                isEnding = true;
                tooMany.release().run();
            }
            case Complete complete -> {
                isEnding = !complete.keepsAlive();
                waitingBytes += complete.sizeBytes();
                accept(complete);
            }
        }
    }

    private void accept(Arrival request) {
        waiting.add(request);
        if (phase != Phase.ANSWERING) {
            serveNext();
        }
    }

    private void serveNext() {
        Arrival next = waiting.poll();
        if (next instanceof Complete complete) {
            enter(Phase.ANSWERING);
            waitingBytes -= complete.sizeBytes();
            boolean isLast = isEnding && waiting.isEmpty();
            threads.execute(() -> send(responseTo(complete), complete.request().method(), isLast));
        } else if (next instanceof Unreadable unreadable) {
            enter(Phase.ANSWERING);
            send(unreadable.refusal(), "GET", true);
        } else if (isBodyPending) {
            enter(Phase.DISCARDING);
        } else if (isEnding) {
            channel.close();
        } else {
            enter(Phase.IDLE);
        }
    }

    /** The top frame of a handler's thread. A fault in a page must not end the broker. */
    private WebResponse responseTo(Complete complete) {
        try {
            return routes.serve(complete.request());
        } catch (RuntimeException broken) {
            LOG.warn("an HTTP request failed", broken);
            return WebResponse.line(500, "INTERNAL: " + broken).with("X-Content-Type-Options", "nosniff");
        } finally {
            complete.release().run();
        }
    }

    /** Sends a response from any thread. The completion listener runs on the loop. */
    private void send(WebResponse response, String method, boolean isLast) {
        byte[] body = response.content().toByteArray();
        FullHttpResponse message = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(response.status()),
                method.equals("HEAD") ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body));
        response.headers().forEach(message.headers()::set);
        message.headers()
                .set("Date", DATE.format(Instant.ofEpochMilli(Clock.SYSTEM.wallMs())))
                .setInt("Content-Length", body.length)
                .set("Connection", isLast ? "close" : "keep-alive");
        Runnable onEnd = response.onEnd();
        // The listener comes before the write. Otherwise the loop could send the response, and read the client's next
        // request, while this connection still counts as answering.
        ChannelPromise sent = channel.newPromise().addListener(written -> {
            onEnd.run();
            if (written.isSuccess() && channel.isActive()) {
                serveNext();
            } else {
                channel.close();
            }
        });
        channel.writeAndFlush(message, sent);
    }

    private void enter(Phase next) {
        if (timer != null) {
            timer.cancel(false);
        }
        phase = next;
        timer = channel.eventLoop().schedule(this::timeOut, next.timeMax.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void timeOut() {
        if (phase == Phase.READING_BODY) {
            decoder.refuseAsSlow(phase.timeMax, channel.pipeline().context(decoder));
        } else {
            channel.close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            endInput();
        }
    }

    private void endInput() {
        isEnding = true;
        isBodyPending = false;
        if (phase != Phase.ANSWERING) {
            channel.close();
        }
    }

    /** The connection was reset, or its handshake failed, which the audit log has already. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("closing the HTTP connection of {}", channel.remoteAddress(), cause);
        channel.close();
    }
}
