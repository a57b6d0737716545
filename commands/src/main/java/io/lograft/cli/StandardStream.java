package io.lograft.cli;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What a standard stream of this process is connected to. It uses only what Linux and macOS have in common. */
public enum StandardStream {
    INPUT(0),
    OUTPUT(1),
    ERROR(2);

    // The bits of a file's mode, as in stat(2).
    private static final int TYPE_MASK = 0xf000;
    private static final int PIPE = 0x1000;
    private static final int REGULAR_FILE = 0x8000;
    private static final int UNKNOWN_TYPE = 0;

    // The struct pollfd and its events, as in poll(2).
    private static final int POLL_BYTES = 8;
    private static final int WANTED_EVENTS_AT = 4;
    private static final int RETURNED_EVENTS_AT = 6;
    private static final short POLLOUT = 0x4;
    private static final short POLLERR = 0x8;
    private static final short POLLHUP = 0x10;

    private final int descriptor;

    StandardStream(int descriptor) {
        this.descriptor = descriptor;
    }

    /** Returns true if this is a pipe, and false if it is none or the system does not say. */
    public boolean isPipe() {
        return fileType() == PIPE;
    }

    /** Returns whether this is a terminal, or nothing if the system does not say. */
    Optional<Boolean> isTerminal() {
        // Linking a native function slows the start, so a script's pipes and files are recognised without it.
        int type = fileType();
        if (type == PIPE || type == REGULAR_FILE) {
            return Optional.of(false);
        }
        return IsAtty.FUNCTION.map(isatty -> call(isatty, descriptor) == 1);
    }

    /** Returns true if this is a pipe whose reader has closed it. It neither writes nor waits. */
    public boolean hasLostReader() {
        if (Poll.FUNCTION.isEmpty()) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = arena.allocate(POLL_BYTES, Integer.BYTES);
            request.set(JAVA_INT, 0, descriptor);
            request.set(JAVA_SHORT, WANTED_EVENTS_AT, POLLOUT);
            // Linux reports an error for such a pipe, and macOS a hang-up.
            return call(Poll.FUNCTION.get(), request, 1L, 0) > 0
                    && (request.get(JAVA_SHORT, RETURNED_EVENTS_AT) & (POLLERR | POLLHUP)) != 0;
        }
    }

    private int fileType() {
        try {
            return (Integer) Files.getAttribute(Path.of("/dev/fd/" + descriptor), "unix:mode") & TYPE_MASK;
        } catch (IOException | UnsupportedOperationException unknown) {
            return UNKNOWN_TYPE;
        }
    }

    /** Returns a function of the C library, or nothing if the library lacks it or this JVM may not call it. */
    @SuppressWarnings("restricted")
    private static Optional<MethodHandle> link(String name, FunctionDescriptor signature) {
        try {
            Linker linker = Linker.nativeLinker();
            return linker.defaultLookup().find(name).map(address -> linker.downcallHandle(address, signature));
        } catch (UnsupportedOperationException | IllegalCallerException unavailable) {
            return Optional.empty();
        }
    }

    private static int call(MethodHandle function, Object... arguments) {
        try {
            return (Integer) function.invokeWithArguments(arguments);
        } catch (Throwable impossible) {
            throw new IllegalStateException("a call of the C library threw", impossible);
        }
    }

    /** Links the function when it is first needed. */
    private static final class IsAtty {
        static final Optional<MethodHandle> FUNCTION = link("isatty", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    }

    /** Links the function when it is first needed. */
    private static final class Poll {
        static final Optional<MethodHandle> FUNCTION =
                link("poll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
    }
}
