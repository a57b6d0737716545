package io.lograft.broker.monitoring;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Reports the version, CPU time and heap usage of this broker's process. */
public final class BrokerProcessInfo {
    private BrokerProcessInfo() {}

    public static String version() {
        return Objects.requireNonNullElse(
                BrokerProcessInfo.class.getPackage().getImplementationVersion(), "development");
    }

    /** Returns the total CPU time, or empty if the operating system does not report it. */
    public static Optional<Duration> cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration();
    }

    public static long heapUsedBytes() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
