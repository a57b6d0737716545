package io.lograft.broker.log.io;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * Evicts file pages from Linux's page cache with {@code posix_fadvise}, which Java lacks. Does nothing on other
 * systems. Thread-safe.
 */
final class PageCacheEvictor {
    private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");
    private static final int O_RDONLY = 0;
    private static final int POSIX_FADV_DONTNEED = 4;

    private PageCacheEvictor() {}

    /** The native functions. They are linked on first use, so that broker startup does not wait for that. */
    private static final class Libc {
        static final MethodHandle OPEN =
                link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), Linker.Option.firstVariadicArg(2));
        static final MethodHandle FADVISE =
                link("posix_fadvise", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
        static final MethodHandle CLOSE = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

        @SuppressWarnings("restricted")
        private static MethodHandle link(String name, FunctionDescriptor signature, Linker.Option... options) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
        }
    }

    /**
     * Frees the pages of a file's first bytes, as far as they are on the disk. False where the system did not take the
     * advice, as for a file that is gone.
     */
    static boolean evict(Path file, long bytes) {
        // To the system a length of 0 means the whole file.
        if (!IS_LINUX || bytes <= 0) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) Libc.OPEN.invokeExact(arena.allocateFrom(file.toString()), O_RDONLY);
            if (descriptor < 0) {
                return false;
            }
            int error = (int) Libc.FADVISE.invokeExact(descriptor, 0L, bytes, POSIX_FADV_DONTNEED);
            return (int) Libc.CLOSE.invokeExact(descriptor) == 0 && error == 0;
        } catch (Throwable impossible) {
            throw new IllegalStateException("a call of the C library threw", impossible);
        }
    }
}
