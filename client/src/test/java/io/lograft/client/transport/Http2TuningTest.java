package io.lograft.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class Http2TuningTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int PATIENCE_MS = 30_000;
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NO_SETTINGS = {0, 0, 0, Http2FrameTypes.SETTINGS, 0, 0, 0, 0, 0};

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void aServerAsksForLargeFrames() throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0));
        Server server = Http2Tuning.applyTo(builder, NioServerSocketChannel::new, Http2Tuning::allowLargeFrames)
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .build()
                .start();
        try (Socket client = new Socket(LOOPBACK, server.getPort())) {
            client.getOutputStream().write(PREFACE);
            assertThat(frameBytesAskedBy(client)).isEqualTo(256 << 10);
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void aClientAsksForLargeFrames() throws IOException {
        try (ServerSocket listening = new ServerSocket(0, 1, LOOPBACK)) {
            listening.setSoTimeout(PATIENCE_MS);
            NettyChannelBuilder builder = NettyChannelBuilder.forAddress(listening.getLocalSocketAddress());
            ManagedChannel client = Http2Tuning.applyTo(builder, NioSocketChannel::new)
                    .eventLoopGroup(loops)
                    .usePlaintext()
                    .build();
            client.getState(true);
            try (Socket server = listening.accept()) {
                assertThat(server.getInputStream().readNBytes(PREFACE.length)).isEqualTo(PREFACE);
                assertThat(frameBytesAskedBy(server)).isEqualTo(256 << 10);
            } finally {
                client.shutdownNow();
            }
        }
    }

    @Test
    void aFrameThatTricklesInHoldsFewBuffers() {
        byte[] frame = "a frame that arrives byte by byte, over a slow link".getBytes(StandardCharsets.US_ASCII);
        List<ByteBuf> reads = new ArrayList<>();
        ByteBuf all = Unpooled.EMPTY_BUFFER;
        for (byte next : frame) {
            ByteBuf read = Unpooled.buffer().writeByte(next);
            reads.add(read);
            all = Http2Tuning.joined(UnpooledByteBufAllocator.DEFAULT, all, read);
            assertThat(reads).filteredOn(held -> held.refCnt() > 0).hasSizeLessThanOrEqualTo(Http2Tuning.PIECES_MAX);
        }

        assertThat(ByteBufUtil.getBytes(all)).isEqualTo(frame);
        all.release();
        assertThat(reads).allMatch(read -> read.refCnt() == 0);
    }

    /** The largest frame that the other end names, above HTTP/2's own limit. */
    private static int frameBytesAskedBy(Socket peer) throws IOException {
        peer.setSoTimeout(PATIENCE_MS);
        peer.getOutputStream().write(NO_SETTINGS);
        DataInputStream frames = new DataInputStream(peer.getInputStream());
        while (true) {
            int lengthAndType = frames.readInt();
            frames.skipNBytes(5);
            ByteBuffer payload = ByteBuffer.wrap(frames.readNBytes(lengthAndType >>> 8));
            while ((byte) lengthAndType == Http2FrameTypes.SETTINGS && payload.hasRemaining()) {
                char setting = payload.getChar();
                int value = payload.getInt();
                if (setting == Http2CodecUtil.SETTINGS_MAX_FRAME_SIZE
                        && value > Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE) {
                    return value;
                }
            }
        }
    }
}
