package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Stores on real files whose platform or file system lacks a call, and the one in memory. */
public enum FileSystemKind {
    IN_MEMORY,
    THIS_MACHINE,
    /** As on macOS. */
    WITHOUT_NATIVE_CALLS,
    /** As on a kernel that refuses the call. */
    WITHOUT_FALLOCATE,
    /** A direct write is refused, after it has left garbage in its first page. */
    WITHOUT_DIRECT_WRITES;

    /** Returns whether a file of this kind can get a write buffer. */
    public boolean reservesAt(Path root) throws IOException {
        return switch (this) {
            case IN_MEMORY -> true;
            case THIS_MACHINE, WITHOUT_DIRECT_WRITES ->
                Libc.IS_AVAILABLE && NioFileStore.keepsReservations(Files.getFileStore(root));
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

    /** Returns a store that runs a task before each direct write. */
    public static FileStore withHookInDirectWrites(FileStore files, Runnable hook) {
        return withReservations(files, real -> withHook(real, hook));
    }

    /** Returns a store like {@link #WITHOUT_DIRECT_WRITES} on these files. */
    public static FileStore refusingDirectWrites(FileStore files) {
        return withReservations(files, FileSystemKind::withoutDirectWrites);
    }

    private static FileStore withReservations(FileStore files, UnaryOperator<FileReservation> change) {
        return new ForwardingStore(files) {
            @Override
            public LogFile open(String path, OpenMode mode) throws IOException {
                return new ForwardingFile(super.open(path, mode)) {
                    @Override
                    public Optional<FileReservation> openReservation() throws IOException {
                        return super.openReservation().map(change);
                    }
                };
            }
        };
    }

    private static FileReservation withHook(FileReservation real, Runnable hook) {
        return new ForwardingReservation(real) {
            @Override
            public boolean writeDirectly(long position, List<ByteBuffer> pages) throws IOException {
                hook.run();
                return super.writeDirectly(position, pages);
            }
        };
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
