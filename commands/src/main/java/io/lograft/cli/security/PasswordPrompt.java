package io.lograft.cli.security;

import io.lograft.cli.LineReader;
import io.lograft.cli.Terminal;
import io.lograft.model.NotUtf8Exception;
import io.lograft.model.Utf8Text;
import java.io.Console;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;

/**
 * Prompts for a user's password, or generates one. Passwords never come from the command line, which every user of the
 * machine can read.
 */
final class PasswordPrompt {
    private static final int GENERATED_BYTES = 24;
    private static final SecureRandom RANDOM = new SecureRandom();

    private PasswordPrompt() {}

    static String generate() {
        byte[] bytes = new byte[GENERATED_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    /** Prompts twice without echo on a terminal. Otherwise it reads the first line of standard input. */
    @SuppressWarnings("SystemConsoleNull") // Commands run on JDK 25, which has none without a terminal.
    static String prompt(String user) throws IOException {
        Console console = System.console();
        if (console == null) {
            if (Terminal.isStdinTerminal()) {
                throw new IllegalArgumentException(
                        "cannot prompt for a password while the output is redirected; use --password-file");
            }
            byte[] line = new LineReader(System.in).next();
            if (line == null) {
                throw new IllegalArgumentException(
                        "standard input has no password; there are also --password-file and --generate");
            }
            try {
                return Utf8Text.decode(line).lines().findFirst().orElse("");
            } catch (NotUtf8Exception notText) {
                throw new IllegalArgumentException("the password on standard input is not UTF-8 text", notText);
            }
        }
        char[] first = console.readPassword("Password of %s: ", user);
        if (first == null || !Arrays.equals(first, console.readPassword("Once more: "))) {
            throw new IllegalArgumentException("the two passwords differ");
        }
        return new String(first);
    }
}
