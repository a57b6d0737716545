package io.lograft.broker.log.io;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The file operations of Linux's C library that Java lacks. They may be called only if {@link #IS_AVAILABLE}. None reports
 * the cause of a failure, because each caller continues with Java's own operations, which do. Thread-safe.
 */
final class Libc {
    /** The value of {@code O_DIRECT} on the usual processors. */
    private static final Map<String, Integer> DIRECT_FLAGS = Map.of("amd64", 0x4000, "aarch64", 0x10000);

    static final boolean IS_AVAILABLE = System.getProperty("os.name").equals("Linux");

    static final int O_RDONLY = 0;
    static final int O_WRONLY = 1;
    /** It is 0 on another processor. */
    static final int O_DIRECT = DIRECT_FLAGS.getOrDefault(System.getProperty("os.arch"), 0);

    /** The most buffers of one {@link #write}. */
    static final int IOV_MAX = 1_024;

    private static final int O_CLOEXEC = 0x80000;
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final int FALLOC_FL_KEEP_SIZE = 1;
    private static final int SEEK_END = 2;

    private Libc() {}

    /** The native functions. They are linked on first use, so that broker startup does not wait for that. */
    private static final class Functions {
        static final MethodHandle OPEN =
                link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), Linker.Option.firstVariadicArg(2));
        static final MethodHandle CLOSE = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        static final MethodHandle FADVISE =
                link("posix_fadvise", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
        static final MethodHandle FALLOCATE =
                link("fallocate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG));
        static final MethodHandle LSEEK =
                link("lseek", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT));
        static final MethodHandle FTRUNCATE = link("ftruncate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG));
        static final MethodHandle PWRITEV =
                link("pwritev", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT, JAVA_LONG));

        @SuppressWarnings("restricted")
        private static MethodHandle link(String name, FunctionDescriptor signature, Linker.Option... options) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
        }
    }

    private interface Call {
        long run() throws Throwable;
    }

    private static long call(Call call) {
        try {
            return call.run();
        } catch (Throwable impossible) {
            throw new IllegalStateException("a call of the C library threw", impossible);
        }
    }

    /** Returns a descriptor for a file that exists, or -1. */
    static int open(Path file, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(file.toString());
            return (int) call(() -> (int) Functions.OPEN.invokeExact(name, flags | O_CLOEXEC));
        }
    }

    static boolean close(int descriptor) {
        return call(() -> (int) Functions.CLOSE.invokeExact(descriptor)) == 0;
    }

    /** Frees the page cache of a file's first bytes, as far as they are on the disk. */
    static boolean evict(int descriptor, long bytes) {
        return call(() -> (int) Functions.FADVISE.invokeExact(descriptor, 0L, bytes, POSIX_FADV_DONTNEED)) == 0;
    }

    /** Allocates the disk's blocks for a range, without a change of the file's size. */
    static boolean allocate(int descriptor, long position, long bytes) {
        return call(() -> (int) Functions.FALLOCATE.invokeExact(descriptor, FALLOC_FL_KEEP_SIZE, position, bytes)) == 0;
    }

    /** Returns the file's size, or -1. */
    static long sizeBytes(int descriptor) {
        return call(() -> (long) Functions.LSEEK.invokeExact(descriptor, 0L, SEEK_END));
    }

    /** Sets the file's size. Unlike Java's method, it frees the blocks beyond the end even if the size stays the same. */
    static boolean truncate(int descriptor, long sizeBytes) {
        return call(() -> (int) Functions.FTRUNCATE.invokeExact(descriptor, sizeBytes)) == 0;
    }

    /** Writes buffers that lie outside the heap with one call, and returns the number of bytes written, or -1. */
    static long write(int descriptor, long position, List<ByteBuffer> sources) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment vector = arena.allocate(JAVA_LONG, 2L * sources.size());
            long index = 0;
            for (ByteBuffer source : sources) {
                vector.setAtIndex(
                        JAVA_LONG, index++, MemorySegment.ofBuffer(source).address());
                vector.setAtIndex(JAVA_LONG, index++, source.remaining());
            }
            int count = sources.size();
            return call(() -> (long) Functions.PWRITEV.invokeExact(descriptor, vector, count, position));
        } finally {
            Reference.reachabilityFence(sources);
        }
    }
}
