package io.lograft.broker.app.process;

import io.lograft.broker.concurrent.Clock;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether the machine's cores are busy, by Linux's count of their time. The JDK's figure would take time that a
 * hypervisor gives to others for free time. Safe for use by several threads.
 */
public final class CoreLoad {
    static final long LOOK_MS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(CoreLoad.class);

    /** Producers that are limited by their unanswered requests leave a fifth idle, and still gain by {@code Gathering}. */
    private static final int IDLE_PERCENT_MAX = 30;

    /** Ticks as user, nice, system, idle, waiting for a disk, in two kinds of interrupt, and stolen. */
    private static final Pattern TICKS = Pattern.compile("cpu" + " +(\\d{1,18})".repeat(8));

    private static final int IDLE = 4;
    private static final int WAITING = 5;

    private final Path counts;
    private final Clock clock;
    private long nextLookMs = Long.MIN_VALUE;
    private long allTicks;
    private long idleTicks;
    private boolean isBusy;

    CoreLoad(Path counts, Clock clock) {
        this.counts = counts;
        this.clock = clock;
    }

    public static CoreLoad ofThisMachine() {
        return new CoreLoad(Path.of("/proc/stat"), Clock.SYSTEM);
    }

    /** Whether they were between the last two looks; false on a system that does not say. */
    public synchronized boolean areBusy() {
        long nowMs = clock.nowMs();
        if (nowMs >= nextLookMs) {
            nextLookMs = nowMs + LOOK_MS;
            isBusy = look();
        }
        return isBusy;
    }

    private boolean look() {
        Matcher ticks;
        try (BufferedReader lines = Files.newBufferedReader(counts)) {
            ticks = TICKS.matcher(String.valueOf(lines.readLine()));
        } catch (IOException unknown) {
            LOG.debug("the CPU load is unknown: {}", unknown.toString());
            return false;
        }
        if (!ticks.lookingAt()) {
            return false;
        }
        long allBefore = allTicks;
        long idleBefore = idleTicks;
        allTicks = 0;
        for (int field = 1; field <= ticks.groupCount(); field++) {
            allTicks += Long.parseLong(ticks.group(field));
        }
        idleTicks = Long.parseLong(ticks.group(IDLE)) + Long.parseLong(ticks.group(WAITING));
        return 100 * (idleTicks - idleBefore) < IDLE_PERCENT_MAX * (allTicks - allBefore);
    }
}
