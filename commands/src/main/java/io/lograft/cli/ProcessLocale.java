package io.lograft.cli;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Keeps Lograft's own processes in English, and the programs that it starts for the user in the user's locale. English
 * is needed because the JDK does not expose {@code errno}: Lograft must match the C library's error messages to tell a
 * refused connection from a timeout, and a full disk from a broken one.
 */
public final class ProcessLocale {
    /** The variables that {@code bin/jvm-options} has removed, as NAME=VALUE with spaces between them. */
    private static final String SAVED_VARIABLES = "_LOGRAFT_USER_LOCALE";

    private static final int LC_MESSAGES_ON_LINUX = 5;

    private ProcessLocale() {}

    /** Switches the JVM to English, in case no launcher script has done so. Call it before other threads start. */
    public static void useEnglish() {
        Locale.setDefault(Locale.US);
        // Linking a native function slows the start, so skip it if a launcher has set the locale.
        boolean isEnglish = "C".equals(System.getenv().getOrDefault("LC_ALL", System.getenv("LC_MESSAGES")));
        if (!isEnglish && System.getProperty("os.name").equals("Linux")) {
            useUntranslatedMessages();
        }
    }

    /** The locale C always exists, and makes the C library ignore the variable LANGUAGE too. */
    @SuppressWarnings("restricted")
    private static void useUntranslatedMessages() {
        Linker linker = Linker.nativeLinker();
        MethodHandle setLocale = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("setlocale"), FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS));
        try (Arena arena = Arena.ofConfined()) {
            setLocale.invoke(LC_MESSAGES_ON_LINUX, arena.allocateFrom("C"));
        } catch (Throwable impossible) {
            throw new IllegalStateException("a call of the C library threw", impossible);
        }
    }

    /** Prepares a program of the user, with the user's locale. If the user has set none, it keeps the launcher's UTF-8. */
    public static ProcessBuilder usersProgram(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        String saved = environment.remove(SAVED_VARIABLES);
        if (saved == null) {
            return builder;
        }
        environment.remove("LC_MESSAGES");
        if (!saved.isEmpty()) {
            environment.remove("LC_CTYPE");
            for (String variable : saved.strip().split(" (?=[A-Z_]+=)", -1)) {
                String[] nameAndValue = variable.split("=", 2);
                environment.put(nameAndValue[0], nameAndValue[1]);
            }
        }
        return builder;
    }
}
