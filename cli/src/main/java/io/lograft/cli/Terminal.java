package io.lograft.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Detects whether the CLI's standard streams are terminals, and prompts for confirmation. */
public final class Terminal {
    private static final Path STDIN = Path.of("/proc/self/fd/0");
    private static final Path STDOUT = Path.of("/proc/self/fd/1");
    private static final Path STDERR = Path.of("/proc/self/fd/2");

    private Terminal() {}

    /** Returns true if stderr, where progress is shown, is a terminal. Returns false if that cannot be determined. */
    public static boolean isStderrTerminal() {
        return isTerminal(STDERR);
    }

    public static boolean isStdoutTerminal() {
        return isTerminal(STDOUT);
    }

    public static boolean isStdinTerminal() {
        return isTerminal(STDIN);
    }

    /** Returns true if the user can be prompted: both stdin and stdout are terminals. */
    public static boolean isInteractive() {
        return isTerminal(STDIN) && isTerminal(STDOUT);
    }

    /** Asks, and waits for a line; anything but yes is a no. */
    public static boolean confirms(String question, PrintStream shown) {
        shown.print(question + " [y/N] ");
        shown.flush();
        try {
            String answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            return answer != null && answer.strip().toLowerCase(Locale.ROOT).matches("y|yes");
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isTerminal(Path stream) {
        try {
            String target = Files.readSymbolicLink(stream).toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException e) {
            return false; // Another system than Linux: plain lines do there.
        }
    }
}
