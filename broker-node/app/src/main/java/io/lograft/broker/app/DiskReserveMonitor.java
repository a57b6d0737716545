package io.lograft.broker.app;

import io.lograft.broker.app.disk.DiskReserve;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.host.LogDirectoryRegistry;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks each disk reserve periodically on its own thread, so that a hung disk blocks nothing else, and withholds the
 * space that the reserves lack from the logs. Owned by: metadata loop.
 */
final class DiskReserveMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReserveMonitor.class);
    private static final long CHECK_MS = 500;

    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    private final Map<DiskReserve, Long> lackingBytes = new HashMap<>();

    DiskReserveMonitor(EventLoop loop, LogDirectoryRegistry hosts) {
        this.loop = loop;
        this.hosts = hosts;
    }

    /** Any thread may call this. */
    void start(List<DiskReserve> reserves, ThreadSource threads) {
        reserves.forEach(reserve -> scheduleCheck(reserve, threads.workers("reserve", 1)));
    }

    private void scheduleCheck(DiskReserve reserve, Executor thread) {
        loop.schedule(
                CHECK_MS,
                () -> thread.execute(() -> {
                    long lacking = check(reserve);
                    loop.execute(() -> {
                        lackingBytes.put(reserve, lacking);
                        // The sum ignores which reserves share a disk. At worst, records are refused a little early.
                        hosts.withhold(lackingBytes.values().stream().reduce(0L, Long::sum));
                        scheduleCheck(reserve, thread);
                    });
                }));
    }

    private static long check(DiskReserve reserve) {
        try {
            return reserve.adjust();
        } catch (IOException unknown) {
            // A failed disk is detected by the next write to it.
            LOG.debug("cannot check the reserve of a disk: {}", unknown.toString());
            return 0;
        }
    }
}
