package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Stores on real files whose platform or file system lacks a call, and the one in memory. */
public enum FileSystemKind {
    IN_MEMORY,
    THIS_MACHINE,
    /** As on macOS. */
    WITHOUT_NATIVE_CALLS,
    /** As on NFS 3. */
    WITHOUT_FALLOCATE,
    /** A direct write is refused, after it has left garbage in its first page. */
    WITHOUT_DIRECT_WRITES;

    /** Returns whether a file of this kind can get a write buffer. */
    public boolean reserves() {
        return switch (this) {
            case IN_MEMORY -> true;
            case THIS_MACHINE, WITHOUT_DIRECT_WRITES -> Libc.IS_AVAILABLE;
            case WITHOUT_NATIVE_CALLS, WITHOUT_FALLOCATE -> false;
        };
    }

    public FileStore storeAt(Path root) {
        return switch (this) {
            case IN_MEMORY -> new FaultyFileStore();
            case THIS_MACHINE -> new NioFileStore(root);
            case WITHOUT_NATIVE_CALLS -> storeAt(root, path -> Optional.empty());
            case WITHOUT_FALLOCATE ->
                storeAt(root, path -> LinuxFileReservation.open(path).map(FileSystemKind::withoutFallocate));
            case WITHOUT_DIRECT_WRITES ->
                storeAt(root, path -> LinuxFileReservation.open(path).map(FileSystemKind::withoutDirectWrites));
        };
    }

    private static FileStore storeAt(Path root, Function<Path, Optional<FileReservation>> reservations) {
        return new NioFileStore(root, new OpenFileCache(64), reservations);
    }

    private static FileReservation withoutFallocate(FileReservation real) {
        return new ForwardingReservation(real) {
            @Override
            public boolean extendTo(long sizeBytes) {
                return false;
            }
        };
    }

    private static FileReservation withoutDirectWrites(FileReservation real) {
        return new ForwardingReservation(real) {
            @Override
            public boolean writeDirectly(long position, List<ByteBuffer> pages) throws IOException {
                super.writeDirectly(position, List.of(DirectIo.allocate(DirectIo.PAGE_BYTES)));
                return false;
            }
        };
    }
}
