package io.lograft.cli;

import io.lograft.broker.text.TerminalEscaper;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * The UTF-8 stream to which CLI commands print. Their output includes names and messages that any client of the cluster
 * may have chosen. So the stream escapes characters that could control the terminal or forge a line of output:
 *
 * <ul>
 *   <li>{@code println} prints exactly one line, and escapes line breaks and tabs too.
 *   <li>{@code print} and {@code printf} keep line breaks and tabs, for text that is laid out already.
 *   <li>{@code write} passes bytes unchanged, for the keys and values of records.
 * </ul>
 */
public class EscapingPrintStream extends PrintStream {
    public EscapingPrintStream(OutputStream out) {
        super(out, true, StandardCharsets.UTF_8);
    }

    @Override
    public void print(String text) {
        super.print(TerminalEscaper.escapeLines(String.valueOf(text)));
    }

    @Override
    public void print(Object value) {
        print(String.valueOf(value));
    }

    @Override
    public void print(char character) {
        print(String.valueOf(character));
    }

    @Override
    public void print(char[] text) {
        print(String.valueOf(text));
    }

    @Override
    public void println(String line) {
        super.print(TerminalEscaper.escapeLine(String.valueOf(line)) + "\n");
    }

    @Override
    public void println(Object value) {
        println(String.valueOf(value));
    }

    @Override
    public void println(char[] line) {
        println(String.valueOf(line));
    }
}
