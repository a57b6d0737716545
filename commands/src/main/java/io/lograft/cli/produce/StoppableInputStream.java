package io.lograft.cli.produce;

import java.io.IOException;
import java.io.InputStream;

/**
 * An input stream that another thread can end, so that {@code produce} stops reading stdin on a signal. Bytes that were
 * already read are still delivered. A blocking read cannot be cancelled, so a background thread reads one chunk ahead.
 * Only one thread may read.
 */
final class StoppableInputStream extends InputStream {
    private static final int PIECE_BYTES = 64 << 10;
    /** How long a read in flight may still complete after the stop. */
    private static final long IN_FLIGHT_READ_NS = 100_000_000;

    private final InputStream in;
    private final byte[] piece = new byte[PIECE_BYTES];
    private int start;
    private int end;
    private boolean isAtEnd;
    private boolean isReading;
    private boolean isStopped;
    private long stoppedNs;
    private IOException failure;
    private Thread reader;

    StoppableInputStream(InputStream in) {
        this.in = in;
    }

    /** Ends the input behind the bytes already taken from it. */
    synchronized void stop() {
        isStopped = true;
        stoppedNs = System.nanoTime();
        notifyAll();
    }

    synchronized boolean isStopped() {
        return isStopped;
    }

    /** Returns whether a read in flight delivered bytes after the stop. */
    synchronized boolean hasMore() {
        return isStopped && start < end;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public synchronized int read(byte[] bytes, int offset, int length) throws IOException {
        if (reader == null) {
            reader = new Thread(this::readAhead, "standard input");
            reader.setDaemon(true);
            reader.start();
        }
        while (start == end && !isAtEnd && failure == null) {
            long leftMs = (stoppedNs + IN_FLIGHT_READ_NS - System.nanoTime()) / 1_000_000;
            if (isStopped && (!isReading || leftMs <= 0)) {
                return -1;
            }
            try {
                wait(isStopped ? leftMs : 0);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
        if (start == end) {
            if (failure != null) {
                throw failure;
            }
            return -1;
        }
        int count = Math.min(length, end - start);
        System.arraycopy(piece, start, bytes, offset, count);
        start += count;
        if (start == end) {
            notifyAll();
        }
        return count;
    }

    private void readAhead() {
        while (mayRead()) {
            int count = -1;
            IOException thrown = null;
            try {
                count = in.read(piece, 0, piece.length);
            } catch (IOException e) {
                thrown = e;
            }
            taken(count, thrown);
        }
    }

    private synchronized void taken(int count, IOException thrown) {
        isReading = false;
        failure = thrown;
        isAtEnd = count < 0;
        start = 0;
        end = Math.max(0, count);
        notifyAll();
    }

    /** Waits until the last piece was handed over; false where nothing more is to be read. */
    private synchronized boolean mayRead() {
        while (start < end && !isStopped) {
            try {
                wait();
            } catch (InterruptedException e) {
                return false;
            }
        }
        isReading = !isAtEnd && !isStopped;
        return isReading;
    }
}
