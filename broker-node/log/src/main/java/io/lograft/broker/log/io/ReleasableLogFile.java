package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Optional;

/**
 * A {@link LogFile} that can give up the store's open file, which takes about 300 bytes of heap, and opens it again by its
 * name with the next use. The store does not know a released file. So its owner must call {@link #keepOpen} or
 * {@link #close} before the name is renamed, replaced or deleted. Thread-safe.
 */
public final class ReleasableLogFile implements LogFile {
    /** Names the files of one segment, so that none of them has to keep its path. */
    public interface Location {
        FileStore store();

        String path(String suffix);
    }

    private final Location location;
    private final String suffix;

    // The rest is guarded by this object's monitor.
    /** Null while the file is released, and once it is closed. */
    private LogFile open;

    private int users;
    /** Only the open file that has taken a write can report that the write was lost. */
    private boolean hasUnforcedChanges;
    /** Whether the name may belong to another file by now. */
    private boolean isNameGivenUp;

    /** Takes over an open, writable file that has this name. */
    public ReleasableLogFile(Location location, String suffix, LogFile open) {
        this.location = location;
        this.suffix = suffix;
        this.open = open;
    }

    /** Gives up the open file, unless it is in use, has changes that are not fsynced, or could not be opened again. */
    public void release() throws IOException {
        LogFile idle;
        synchronized (this) {
            if (open == null || users > 0 || hasUnforcedChanges || isNameGivenUp) {
                return;
            }
            idle = open;
            open = null;
        }
        idle.close();
    }

    /** Keeps the file usable without its name. A released file that is missing counts as closed from now on. */
    public synchronized void keepOpen() throws IOException {
        if (open == null && !isNameGivenUp && location.store().exists(location.path(suffix))) {
            reopen();
        }
        isNameGivenUp = true;
    }

    private void reopen() throws IOException {
        if (isNameGivenUp) {
            throw new ClosedChannelException();
        }
        open = location.store().open(location.path(suffix), FileStore.OpenMode.WRITE);
    }

    private synchronized LogFile beginUse() throws IOException {
        if (open == null) {
            reopen();
        }
        users++;
        return open;
    }

    private synchronized void endUse(boolean leavesChanges) {
        users--;
        hasUnforcedChanges |= leavesChanges;
    }

    private synchronized LogFile beginForce() throws IOException {
        LogFile file = beginUse();
        hasUnforcedChanges = false;
        return file;
    }

    private synchronized LogFile openOrNull() {
        return open;
    }

    @Override
    public String path() {
        LogFile file = openOrNull();
        return file == null ? location.path(suffix) : file.path();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        LogFile file = beginUse();
        try {
            return file.read(target, position);
        } finally {
            endUse(false);
        }
    }

    @Override
    public void write(long position, ByteBuffer... sources) throws IOException {
        LogFile file = beginUse();
        try {
            file.write(position, sources);
        } finally {
            endUse(true);
        }
    }

    /** The file counts as in use while the reservation is open. */
    @Override
    public Optional<FileReservation> openReservation() throws IOException {
        LogFile file = beginUse();
        try {
            Optional<FileReservation> opened = file.openReservation();
            if (opened.isPresent()) {
                beginUse();
            }
            return opened.map(Reservation::new);
        } finally {
            endUse(false);
        }
    }

    private final class Reservation extends ForwardingReservation {
        Reservation(FileReservation reservation) {
            super(reservation);
        }

        @Override
        public boolean writeDirectly(long position, List<ByteBuffer> pages) throws IOException {
            beginUse();
            try {
                return super.writeDirectly(position, pages);
            } finally {
                endUse(true);
            }
        }

        @Override
        public void close() throws IOException {
            try {
                super.close();
            } finally {
                endUse(false);
            }
        }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        LogFile file = beginUse();
        boolean isCut = true;
        try {
            isCut = file.sizeBytes() > sizeBytes;
            file.truncate(sizeBytes);
        } finally {
            endUse(isCut);
        }
    }

    @Override
    public void force() throws IOException {
        LogFile file = beginForce();
        boolean isForced = false;
        try {
            file.force();
            isForced = true;
        } finally {
            endUse(!isForced);
        }
    }

    @Override
    public void evict(long bytes) {
        LogFile file = openOrNull();
        if (file != null) {
            file.evict(bytes);
        }
    }

    @Override
    public long sizeBytes() throws IOException {
        LogFile file = beginUse();
        try {
            return file.sizeBytes();
        } finally {
            endUse(false);
        }
    }

    @Override
    public void close() throws IOException {
        LogFile file;
        synchronized (this) {
            isNameGivenUp = true;
            file = open;
            // The read cache may refer to this object long after its segment is gone.
            open = null;
        }
        if (file != null) {
            file.close();
        }
    }

    @Override
    public String toString() {
        return path();
    }
}
