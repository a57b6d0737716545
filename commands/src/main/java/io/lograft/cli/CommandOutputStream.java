package io.lograft.cli;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * The UTF-8 stream to which a CLI command prints its results. Unlike a plain PrintStream it keeps the cause of a failed
 * write, to distinguish a full disk, which is an error, from a closed pipe, which is not.
 */
public final class CommandOutputStream extends EscapingPrintStream {
    private final FirstFailure target;

    private CommandOutputStream(FirstFailure target) {
        super(target);
        this.target = target;
    }

    /** Prints to this stream. */
    public static CommandOutputStream to(OutputStream out) {
        return new CommandOutputStream(new FirstFailure(out, false));
    }

    /** Prints to the standard output of the process. */
    public static CommandOutputStream standard() {
        return new CommandOutputStream(new FirstFailure(
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)), StandardStream.OUTPUT.isPipe()));
    }

    /** Prints a table with aligned columns. */
    public void print(TextTable table) {
        print(table.render());
    }

    /**
     * Flushes the output. False once the reader of a pipe has gone: the command ends quietly then. Throws CliFailure
     * where the output cannot be written.
     */
    public boolean flushChecked() {
        flush();
        if (target.failure == null) {
            return true;
        }
        if (target.isReaderGone()) {
            return false;
        }
        throw new CliFailure("OUTPUT", "cannot write the output: " + target.failure.getMessage());
    }

    /** Remembers the first write that failed. */
    private static final class FirstFailure extends FilterOutputStream {
        private final boolean isPipe;
        private volatile IOException failure;

        FirstFailure(OutputStream out, boolean isPipe) {
            super(out);
            this.isPipe = isPipe;
        }

        /** Returns whether the pipe's reader has exited, which is the only reason for a write to a pipe to fail. */
        boolean isReaderGone() {
            return isPipe || String.valueOf(failure.getMessage()).contains("Broken pipe");
        }

        @Override
        public void write(int b) throws IOException {
            try {
                out.write(b);
            } catch (IOException e) {
                throw remembered(e);
            }
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                out.write(bytes, offset, length);
            } catch (IOException e) {
                throw remembered(e);
            }
        }

        @Override
        public void flush() throws IOException {
            try {
                out.flush();
            } catch (IOException e) {
                throw remembered(e);
            }
        }

        private IOException remembered(IOException e) {
            if (failure == null) {
                failure = e;
            }
            return e;
        }
    }
}
