package io.lograft.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two ends of HTTP/2 in virtual time. Each exchange is one round trip. */
class Http2WindowTunerTest {
    private static final int MIB = 1 << 20;
    private static final int STREAM = 3;
    private static final byte[] DATA = new byte[MIB];

    private long budgetBytes = Long.MAX_VALUE;
    private long heldBytes;
    private long unreadAtEndBytes;
    private long receivedBytes;
    private long offeredBytes;
    private boolean isReading = true;

    private final Http2ConnectionHandler sender = new Http2ConnectionHandlerBuilder()
            .server(false)
            .frameListener(new Http2FrameAdapter())
            .gracefulShutdownTimeoutMillis(0)
            .build();
    private final Http2ConnectionHandler receiver = new Http2ConnectionHandlerBuilder()
            .initialSettings(new Http2Settings().initialWindowSize(MIB))
            .gracefulShutdownTimeoutMillis(0)
            .frameListener(new Http2FrameAdapter() {
                @Override
                public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isEnd) {
                    receivedBytes += data.readableBytes();
                    return isReading ? data.readableBytes() : 0;
                }
            })
            .build();
    private final EmbeddedChannel near = new EmbeddedChannel(sender);
    private final EmbeddedChannel far = new EmbeddedChannel(receiver);
    private final ChannelHandlerContext sending = near.pipeline().context(sender);

    @BeforeEach
    void connect() throws Http2Exception {
        far.freezeTime();
        receiver.decoder()
                .flowController()
                .incrementWindowSize(
                        receiver.connection().connectionStream(), MIB - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
        Http2WindowTuner.watch(receiver, new Http2WindowTuner.Memory() {
            @Override
            public boolean tryTake(long bytes) {
                boolean fits = heldBytes + bytes <= budgetBytes;
                heldBytes += fits ? bytes : 0;
                return fits;
            }

            @Override
            public void release(long bytes) {
                heldBytes -= bytes;
            }

            @Override
            public void releaseUnread(long bytes) {
                unreadAtEndBytes += bytes;
            }
        });
        sender.encoder().writeHeaders(sending, STREAM, new DefaultHttp2Headers(), 0, false, sending.newPromise());
        exchange(3, 1, 0);
    }

    @AfterEach
    void disconnect() {
        near.finishAndReleaseAll();
        far.finishAndReleaseAll();
    }

    @Test
    void aLongLinkIsFilledWithinTenRoundTrips() {
        assertThat(exchange(1, 60, 32 * MIB)).isLessThanOrEqualTo(MIB);
        assertThat(exchange(9, 60, 32 * MIB)).isBetween(12L * MIB, 16L * MIB);
        far.close();
        assertThat(heldBytes).isZero();
    }

    @Test
    void aSenderThatNeedsNoMoreKeepsItsFirstWindow() {
        exchange(50, 1, MIB / 4);
        assertThat(heldBytes).isZero();
    }

    @Test
    void aLinkThatGetsLongerIsMeasuredAgain() {
        exchange(20, 1, MIB / 4);
        assertThat(exchange(30, 60, 32 * MIB)).isGreaterThanOrEqualTo(12L * MIB);
    }

    @Test
    void aStreamThatIsNotReadHoldsNoMoreThanItsBudgetCovers() {
        budgetBytes = 3 * MIB;
        exchange(10, 60, 32 * MIB);
        isReading = false;
        long readBytes = receivedBytes;
        exchange(10, 60, 32 * MIB);
        assertThat(receivedBytes - readBytes).isBetween(3L * MIB, 4L * MIB);
        far.close();
        assertThat(unreadAtEndBytes).isEqualTo(3 * MIB);
    }

    @Test
    void aStreamThatSlowsDownGivesItsMemoryBack() {
        exchange(10, 60, 32 * MIB);
        assertThat(heldBytes).isEqualTo(15 * MIB);
        exchange(200, 60, MIB / 4);
        assertThat(heldBytes).isZero();
    }

    /** Returns the bytes of the last round trip. The sender keeps so many bytes ready. */
    private long exchange(int roundTrips, long roundTripMs, int readyBytes) {
        long beforeBytes = 0;
        for (int i = 0; i < roundTrips; i++) {
            beforeBytes = receivedBytes;
            while (offeredBytes - receivedBytes < readyBytes) {
                int bytes = Math.min(readyBytes, DATA.length);
                sender.encoder()
                        .writeData(
                                sending,
                                STREAM,
                                Unpooled.wrappedBuffer(DATA, 0, bytes),
                                0,
                                false,
                                sending.newPromise());
                offeredBytes += bytes;
            }
            far.advanceTimeBy(roundTripMs, TimeUnit.MILLISECONDS);
            carry(near, far);
            carry(far, near);
        }
        return receivedBytes - beforeBytes;
    }

    private static void carry(EmbeddedChannel from, EmbeddedChannel to) {
        from.flushOutbound();
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }
}
