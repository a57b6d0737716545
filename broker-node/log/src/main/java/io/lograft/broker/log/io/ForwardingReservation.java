package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Forwards to another {@link FileReservation}. A file that wraps another overrides what it has to keep track of. */
abstract class ForwardingReservation implements FileReservation {
    private final FileReservation reservation;

    ForwardingReservation(FileReservation reservation) {
        this.reservation = reservation;
    }

    @Override
    public boolean extendTo(long sizeBytes) throws IOException {
        return reservation.extendTo(sizeBytes);
    }

    @Override
    public boolean writeDirectly(long position, List<ByteBuffer> pages) throws IOException {
        return reservation.writeDirectly(position, pages);
    }

    @Override
    public void close() throws IOException {
        reservation.close();
    }
}
