package io.lograft.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** Detects whether the CLI's standard streams are terminals, and prompts for confirmation. */
public final class Terminal {
    private Terminal() {}

    /** Returns true if stderr, where progress is shown, is a terminal. Returns false if that cannot be determined. */
    public static boolean isStderrTerminal() {
        return StandardStream.ERROR.isTerminal().orElse(false);
    }

    public static boolean isStdoutTerminal() {
        return StandardStream.OUTPUT.isTerminal().orElse(false);
    }

    public static boolean isStdinTerminal() {
        return StandardStream.INPUT.isTerminal().orElse(false);
    }

    /**
     * Returns true if a destructive command must ask first, because stdin and stdout are terminals. A stream about which
     * the system says nothing counts as a terminal, since a needless question costs less than a missing one.
     */
    public static boolean isInteractive() {
        return isInteractive(StandardStream.INPUT.isTerminal(), StandardStream.OUTPUT.isTerminal());
    }

    static boolean isInteractive(Optional<Boolean> isInputTerminal, Optional<Boolean> isOutputTerminal) {
        return isInputTerminal.orElse(true) && isOutputTerminal.orElse(true);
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
}
