package io.lograft.broker.log.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class DiskFaultTest {
    private static final String PATH = "orders-0/00000000000000000000.log";

    private static FileSystemException named(String reason) {
        return new FileSystemException(PATH, null, reason);
    }

    private static Arguments is(DiskFault fault, IOException failure) {
        return Arguments.of(fault, failure);
    }

    static Stream<Arguments> table() {
        return Stream.of(
                // What one file or name has to itself.
                is(DiskFault.FILE, named("File name too long")),
                is(DiskFault.FILE, new AccessDeniedException(PATH)),
                is(DiskFault.FILE, named("Operation not permitted")),
                is(DiskFault.FILE, new NoSuchFileException(PATH)),
                is(DiskFault.FILE, new FileNotFoundException(PATH)),
                is(DiskFault.FILE, new FileAlreadyExistsException(PATH)),
                is(DiskFault.FILE, new DirectoryNotEmptyException(PATH)),
                is(DiskFault.FILE, new NotDirectoryException(PATH)),
                is(DiskFault.FILE, named("Is a directory")),
                is(DiskFault.FILE, new EOFException(PATH + " ended after 3 of 8 bytes")),
                is(DiskFault.FILE, new DiskFault.UnreadableException(PATH, "Input/output error", null)),
                is(DiskFault.FILE, new IOException("no room to start over", new DiskFullException("full", null))),
                // What was to be written or forced, and what befalls all files.
                is(DiskFault.DIRECTORY, new IOException("Input/output error")),
                is(DiskFault.DIRECTORY, new IOException(PATH + ": earlier writes could not be fsynced")),
                is(DiskFault.DIRECTORY, new ClosedChannelException()),
                is(DiskFault.DIRECTORY, named("Input/output error")),
                is(DiskFault.DIRECTORY, named("Read-only file system")),
                is(DiskFault.DIRECTORY, named("Stale file handle")),
                is(DiskFault.DIRECTORY, named("Structure needs cleaning")),
                is(DiskFault.DIRECTORY, named("Transport endpoint is not connected")),
                is(DiskFault.DIRECTORY, named("No such device or address")),
                is(DiskFault.ROOM, new DiskFullException("No space left on device", null)));
    }

    @ParameterizedTest
    @MethodSource("table")
    void aFaultIsOfAFileUnlessNothingCanBeTrustedAnyMore(DiskFault fault, IOException failure) {
        assertThat(DiskFault.of(failure)).isEqualTo(fault);
    }

    @Test
    void exceptionsThatHoldOnlyAPathAreDescribedInWords() {
        assertThat(DiskFault.describe(new AccessDeniedException("/data/x"))).isEqualTo("permission denied: /data/x");
        assertThat(DiskFault.describe(new NoSuchFileException("/data/x")))
                .isEqualTo("no such file or directory: /data/x");
        assertThat(DiskFault.describe(new FileSystemException("/data/x", null, "File name too long")))
                .isEqualTo("file name too long: /data/x");
        assertThat(DiskFault.describe(new IOException("Input/output error"))).isEqualTo("Input/output error");
        assertThat(DiskFault.describe(new IOException())).isEqualTo("java.io.IOException");
    }
}
