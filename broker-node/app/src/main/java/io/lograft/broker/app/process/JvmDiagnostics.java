package io.lograft.broker.app.process;

import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadInfo;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the broker's JVM process for a debug bundle, the diagnostic files that an operator collects. It leaves out
 * environment variables and system properties, which may hold secrets.
 */
public final class JvmDiagnostics {
    private JvmDiagnostics() {}

    /** The JVM, its memory flags and the machine. */
    public static String summary() {
        RuntimeMXBean jvm = ManagementFactory.getRuntimeMXBean();
        String flags = jvm.getInputArguments().stream()
                .filter(flag -> flag.matches("-Xm[sx]\\w+|-XX:[+-]\\w+|-XX:\\w+=[0-9.]+[kmgKMG]?"))
                .collect(Collectors.joining(" "));
        return String.join(
                "\n",
                "process " + jvm.getPid() + ", started at " + Instant.ofEpochMilli(jvm.getStartTime()),
                "the broker's clock shows " + Instant.now(),
                jvm.getVmName() + " " + jvm.getVmVersion() + " " + flags,
                Stream.of("os.name", "os.version", "os.arch")
                        .map(System::getProperty)
                        .collect(Collectors.joining(" ")),
                ThreadPoolSizing.ofThisProcess(Optional.empty()).describeMachine(),
                "");
    }

    /** The stacks of all platform threads, with the locks that they wait for. */
    public static String threads() {
        StringBuilder text = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
            text.append("\"" + thread.getThreadName() + "\" #" + thread.getThreadId() + " " + thread.getThreadState());
            if (thread.getLockName() != null) {
                text.append(" on ").append(thread.getLockName());
            }
            if (thread.getLockOwnerName() != null) {
                text.append(", held by \"" + thread.getLockOwnerName() + "\"");
            }
            for (StackTraceElement frame : thread.getStackTrace()) {
                text.append("\n\tat ").append(frame);
            }
            text.append("\n\n");
        }
        return text.toString();
    }
}
