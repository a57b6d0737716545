package io.lograft.broker.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Splits the bytes of a Kafka connection into frames, each a four-byte size and a request. Each frame gets its own
 * array, because the log retains the batches in it. A large frame's buffer grows as its bytes arrive, so announcing a
 * size costs little.
 *
 * <p>Emits {@link ByteBuffer}s, whose sizes are reserved in {@link KafkaRequestMemoryPool}. Owned by: the connection's
 * network loop.
 */
final class KafkaFrameDecoder extends ChannelInboundHandlerAdapter {
    static final int UNFINISHED_SECONDS = 15;

    private static final int SIZE_BYTES = 4;
    private static final int FIRST_BYTES = KafkaRequestMemoryPool.ORDINARY_BYTES_MAX;
    private static final int GROWTH = 4;
    /** The smallest request: API key, version and correlation id. */
    private static final int FRAME_BYTES_MIN = 8;

    private static final int TLS_HANDSHAKE = 0x16;

    private final KafkaRequestMemoryPool.Frames memory;
    private final IntSupplier frameBytesMax;
    private final BooleanSupplier expectsRawSasl;
    private final Runnable granted = this::resumeOnLoop;
    /** Bytes that came behind a size while there was no memory for its frame, or while muted. */
    private ByteBuf held;

    private int size;
    private int sizeBytesRead;
    private byte[] frame;
    private int filled;
    private boolean isClosed;
    private boolean isHeldBack;
    private boolean isMuted;
    private boolean wasIncomplete;
    private ChannelHandlerContext context;
    private Future<?> progressCheck;

    /**
     * Creates a decoder. Raw SASL messages have no request header, so they may be shorter than any request, or empty.
     */
    KafkaFrameDecoder(KafkaRequestMemoryPool.Frames memory, IntSupplier frameBytesMax, BooleanSupplier expectsRawSasl) {
        this.expectsRawSasl = expectsRawSasl;
        this.memory = memory;
        this.frameBytesMax = frameBytesMax;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        progressCheck = added.executor()
                .scheduleWithFixedDelay(this::checkProgress, UNFINISHED_SECONDS, UNFINISHED_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext removed) {
        progressCheck.cancel(false);
        memory.close();
    }

    /** Pauses or resumes reading, depending on whether too many requests are in flight. */
    void holdBack(boolean isBacklogged) {
        if (isHeldBack != isBacklogged) {
            isHeldBack = isBacklogged;
            updateAutoRead();
        }
    }

    /** The memory of the frame that is being read. */
    int unfinishedBytes() {
        return frame == null ? 0 : size;
    }

    /** A muted connection finishes its frame and begins no other, so it holds no memory that others need. */
    void mute(boolean muted) {
        isMuted = muted;
        if (!muted && held != null && sizeBytesRead == 0) {
            consumeHeld();
        }
    }

    private void updateAutoRead() {
        context.channel().config().setAutoRead(!isHeldBack && held == null);
    }

    /**
     * Closes a connection whose frame is still incomplete at two consecutive checks, because others may be waiting for
     * its memory.
     */
    private void checkProgress() {
        boolean isIncomplete = held == null && !isHeldBack && sizeBytesRead > 0;
        if (isIncomplete && wasIncomplete) {
            context.fireExceptionCaught(new UnreadableRequestException(
                    "a request that was not completely received within " + UNFINISHED_SECONDS + " s"));
        }
        wasIncomplete = isIncomplete;
    }

    @Override
    public void channelRead(ChannelHandlerContext reading, Object message) {
        ByteBuf input = (ByteBuf) message;
        if (isClosed) {
            input.release();
        } else if (held != null) {
            held = context.alloc()
                    .compositeBuffer(Integer.MAX_VALUE)
                    .addComponent(true, held)
                    .addComponent(true, input);
        } else {
            consume(input);
        }
    }

    private void consume(ByteBuf input) {
        while (input.isReadable() && !isClosed) {
            if (isMuted && sizeBytesRead == 0) {
                held = input;
                updateAutoRead();
                return;
            }
            if (frame == null && !begin(input)) {
                if (held != null) {
                    return;
                }
                continue;
            }
            fill(input);
            if (filled == size) {
                ByteBuffer complete = ByteBuffer.wrap(frame, 0, size);
                frame = null;
                sizeBytesRead = 0;
                wasIncomplete = false;
                context.fireChannelRead(complete);
            }
        }
        input.release();
    }

    /** Reads the size; true once there is memory for the frame. */
    private boolean begin(ByteBuf input) {
        while (sizeBytesRead < SIZE_BYTES && input.isReadable()) {
            size = (size << 8) | (input.readByte() & 0xFF);
            sizeBytesRead++;
        }
        if (sizeBytesRead < SIZE_BYTES) {
            return false;
        }
        if (size < (expectsRawSasl.getAsBoolean() ? 0 : FRAME_BYTES_MIN) || size > frameBytesMax.getAsInt()) {
            isClosed = true;
            context.fireExceptionCaught(new UnreadableRequestException(describe(size, frameBytesMax.getAsInt())));
            return false;
        }
        if (size > 0 && !memory.take(size, granted)) {
            held = input;
            updateAutoRead();
            return false;
        }
        open();
        return true;
    }

    private void open() {
        frame = new byte[Math.min(size, FIRST_BYTES)];
        filled = 0;
    }

    private void resumeOnLoop() {
        context.executor().execute(this::resume);
    }

    /** Continues reading once the frame's memory has been granted. */
    private void resume() {
        memory.resumed();
        if (isClosed) {
            memory.release(size);
            return;
        }
        open();
        consumeHeld();
    }

    private void consumeHeld() {
        ByteBuf input = held;
        held = null;
        updateAutoRead();
        consume(input);
    }

    private void fill(ByteBuf input) {
        if (filled == frame.length) {
            frame = Arrays.copyOf(frame, (int) Math.min(size, (long) frame.length * GROWTH));
        }
        int count = Math.min(input.readableBytes(), frame.length - filled);
        input.readBytes(frame, filled, count);
        filled += count;
    }

    /** Explains an impossible size, which often is the start of another protocol. */
    static String describe(int size, int frameBytesMax) {
        byte[] first = {(byte) (size >>> 24), (byte) (size >>> 16), (byte) (size >>> 8), (byte) size};
        String text = new String(first, StandardCharsets.ISO_8859_1);
        if (first[0] == TLS_HANDSHAKE && first[1] == 3) {
            return "the client speaks TLS, which this listener does not";
        }
        if (text.matches("GET |POST|HEAD|PUT |OPTI|PRI ")) {
            return "the client speaks HTTP, which this listener does not";
        }
        return "a request of " + Integer.toUnsignedString(size) + " bytes; from " + FRAME_BYTES_MIN + " to "
                + frameBytesMax + " are allowed";
    }

    @Override
    public void channelInactive(ChannelHandlerContext ended) {
        if (!isClosed) {
            // A client's last requests are served, also those that a quota has held back.
            mute(false);
        }
        isClosed = true;
        if (frame != null) {
            memory.release(size);
            frame = null;
        } else if (held != null && sizeBytesRead == SIZE_BYTES) {
            memory.cancel(size);
        }
        if (held != null) {
            held.release();
            held = null;
        }
        ended.fireChannelInactive();
    }
}
