package io.lograft.broker.app.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Identifies an operating system process by its PID and start time, because PIDs are reused. The wall-clock start time
 * shifts when the clock is set, so the boot id and the ticks since boot are stored too, if available.
 *
 * @param pid the process id
 * @param startedAtMs the start time, or -1 if unknown
 * @param startedInBoot the start as {@code BOOT-ID/TICKS}; empty if unknown, or if an earlier version wrote it
 */
public record ProcessIdentity(long pid, long startedAtMs, String startedInBoot) {
    private static final long DYING_NS_MAX = 5_000_000_000L;
    private static final long POLL_NS = 10_000_000L;
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    public static ProcessIdentity of(ProcessHandle process) {
        return new ProcessIdentity(
                process.pid(),
                process.info()
                        .startInstant()
                        .map(java.time.Instant::toEpochMilli)
                        .orElse(-1L),
                startedInBoot(process.pid()));
    }

    private static String startedInBoot(long pid) {
        try {
            String line = Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
            return Files.readString(BOOT_ID).strip() + "/" + OsProcessState.startTicks(line);
        } catch (IOException unknown) {
            return ""; // Another system than Linux, or the process has ended.
        }
    }

    /** Reads what {@link #text} wrote, now or in earlier versions; empty for anything else. */
    public static Optional<ProcessIdentity> parse(String text) {
        String[] parts = text.strip().split(" ", -1);
        if (parts.length != 2 && parts.length != 3) {
            return Optional.empty();
        }
        try {
            String startedInBoot = parts.length == 3 ? parts[2] : "";
            return Optional.of(new ProcessIdentity(Long.parseLong(parts[0]), Long.parseLong(parts[1]), startedInBoot));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Formats this as one line for a PID file. */
    public String text() {
        return (pid + " " + startedAtMs + " " + startedInBoot).strip() + "\n";
    }

    /** Returns the identified process if it is still running. Waits up to 5 s for one that has been killed. */
    public Optional<ProcessHandle> find() {
        return ProcessHandle.of(pid).filter(process -> isOf(of(process))).filter(process -> !hasEnded(process));
    }

    private boolean isOf(ProcessIdentity found) {
        boolean isOld = startedInBoot.isEmpty() || found.startedInBoot.isEmpty();
        return isOld ? startedAtMs == found.startedAtMs : startedInBoot.equals(found.startedInBoot);
    }

    private static boolean hasEnded(ProcessHandle process) {
        long deadlineNs = System.nanoTime() + DYING_NS_MAX;
        OsProcessState state = OsProcessState.of(process);
        while (state == OsProcessState.DYING && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(POLL_NS);
            state = OsProcessState.of(process);
        }
        return state == OsProcessState.ENDED;
    }
}
