package io.lograft.cli.broker;

import io.lograft.broker.app.logging.StdoutFileRotator;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Starts a broker as a separate process. It uses this JVM's java binary and class path, so no shell is needed. The
 * process runs in a new operating system session, so it outlives the terminal.
 */
public final class BrokerLauncher {
    /** System property with the JVM flags of a broker, a line each. {@code bin/lograft} sets it. */
    public static final String FLAGS_PROPERTY = "lograft.broker.flags";

    private BrokerLauncher() {}

    /**
     * Starts {@code broker start} with these arguments.
     *
     * @param arguments the words after {@code broker start}
     * @param output file that the broker's output is appended to, and that the broker rotates
     * @param shadowed configuration keys that the environment must not override
     */
    public static Process start(List<String> arguments, Path output, Set<String> shadowed) throws IOException {
        List<String> command = new ArrayList<>(inNewSession());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(System.getProperty(FLAGS_PROPERTY, "").lines().toList());
        command.add("-D" + StdoutFileRotator.FILE_PROPERTY + "=" + output);
        command.add("-cp");
        command.add(System.getProperty("java.class.path"));
        command.add(BrokerProcess.MAIN_CLASS);
        command.add("start");
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        shadowed.forEach(key -> builder.environment()
                .remove("LOGRAFT_" + key.toUpperCase(Locale.ROOT).replace('.', '_')));
        return builder.start();
    }

    /** Returns the words that run the rest of a command in a new session. macOS has no setsid, but it has Perl. */
    private static List<String> inNewSession() {
        if (Files.isExecutable(Path.of("/usr/bin/setsid"))) {
            return List.of("/usr/bin/setsid");
        }
        if (Files.isExecutable(Path.of("/usr/bin/perl"))) {
            return List.of("/usr/bin/perl", "-MPOSIX=setsid", "-e", "setsid; exec @ARGV or die \"$ARGV[0]: $!\\n\"");
        }
        return List.of();
    }
}
