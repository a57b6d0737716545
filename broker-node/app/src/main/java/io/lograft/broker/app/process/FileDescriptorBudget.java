package io.lograft.broker.app.process;

import com.sun.management.UnixOperatingSystemMXBean;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.StorageConfig;
import io.lograft.broker.budget.ConnectionLimits;
import io.lograft.broker.budget.ConnectionLimitsConfig;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.log.io.OpenFileCache;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the broker's file descriptor limit between log files and connections. The limit is {@code ulimit -n}, which
 * the JVM raises to the hard limit.
 */
public final class FileDescriptorBudget {
    private static final Logger LOG = LoggerFactory.getLogger(FileDescriptorBudget.class);

    /** Descriptors for connections, metadata and jars. */
    static final int OTHERS = 512;

    /** The part of those that is not for client connections: jars, selectors, the metadata store and the Raft port. */
    private static final int OWN = 288;

    /** Each further network thread has its own epoll, event and timer descriptors. */
    private static final int PER_NETWORK_THREAD = 3;

    /** With fewer a broker would open files most of the time. */
    static final int LOG_FILES_MIN = 128;

    /** More than this would cost memory for files that are hardly used. */
    static final int LOG_FILES_USUAL = 4_096;

    private FileDescriptorBudget() {}

    /** The configured number, or what suits the limit of this process; fails where that is too low. */
    public static OpenFileCache openFiles(Optional<Integer> configured) throws ConfigException {
        OptionalLong limit = limit();
        int files = filesMax(configured, limit);
        LOG.info(
                "up to {} files of logs are kept open ({}), the process may have {} files open (ulimit -n)",
                files,
                StorageConfig.OPEN_FILES_KEY,
                limit.isPresent() ? limit.getAsLong() : "an unknown number of");
        return new OpenFileCache(files);
    }

    /** Returns the connection limits that fit the descriptors left after the log files. */
    public static ConnectionLimits connectionLimits(
            Optional<Integer> configuredFiles, int clientsMax, int networkThreads) throws ConfigException {
        long sockets = socketsMax(configuredFiles, limit(), networkThreads);
        ConnectionLimits limits =
                ConnectionLimits.of(sockets, MemoryPlan.ofThisProcess().heapBytes(), clientsMax);
        if (clientsMax != ConnectionLimitsConfig.UNLIMITED && limits.clientsMax() < clientsMax) {
            LOG.warn(
                    "max.connections={} does not fit the limit on open files; clients may have {} connections until you raise ulimit -n",
                    clientsMax,
                    limits.clientsMax());
        } else {
            LOG.info("clients may have up to {} connections (max.connections)", limits.clientsMax());
        }
        return limits;
    }

    static long socketsMax(Optional<Integer> configuredFiles, OptionalLong limit, int networkThreads)
            throws ConfigException {
        int own = OWN + PER_NETWORK_THREAD * (networkThreads - 1);
        // Under a limit that is too tight for the threads, logs close files when the descriptors run out.
        return Math.max(OTHERS - OWN, limit.orElse(Integer.MAX_VALUE) - filesMax(configuredFiles, limit) - own);
    }

    /** The limit of the process; empty where the platform does not tell. */
    private static OptionalLong limit() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? OptionalLong.of(system.getMaxFileDescriptorCount())
                : OptionalLong.empty();
    }

    static int filesMax(Optional<Integer> configured, OptionalLong limit) throws ConfigException {
        long forLogs = limit.orElse(Long.MAX_VALUE) - OTHERS;
        if (configured.isPresent() && configured.get() > forLogs) {
            throw new ConfigException(StorageConfig.OPEN_FILES_KEY + "=" + configured.get() + " needs a limit of "
                    + ((long) configured.get() + OTHERS) + " open files, but this process may have "
                    + limit.getAsLong() + " (ulimit -n); raise that limit, or lower the value to "
                    + Math.max(0, forLogs) + " at most");
        }
        if (forLogs < LOG_FILES_MIN) {
            throw new ConfigException("this process may have " + limit.getAsLong()
                    + " files open (ulimit -n), a broker needs " + (OTHERS + LOG_FILES_MIN) + " at least");
        }
        return configured.orElse((int) Math.min(LOG_FILES_USUAL, Math.max(LOG_FILES_MIN, forLogs / 2)));
    }
}
