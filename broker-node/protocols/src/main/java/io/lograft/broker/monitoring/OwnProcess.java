package io.lograft.broker.monitoring;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** What this broker's process is, and what it uses. */
public final class OwnProcess {
    private OwnProcess() {}

    public static String version() {
        return Objects.requireNonNullElse(OwnProcess.class.getPackage().getImplementationVersion(), "development");
    }

    /** Empty if the operating system does not tell. */
    public static Optional<Duration> cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration();
    }

    public static long heapUsedBytes() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
