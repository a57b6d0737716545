package io.lograft.cli.broker;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.config.LoadedBrokerConfig;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.util.function.Predicate;

/**
 * Reads a starting broker's configuration once DNS knows the names in it that are needed at once. A new container or pod
 * often runs before its own name is published. Other names, such as those of voters, are resolved when they are used.
 *
 * @param resolves whether a host name has an address now
 */
record BrokerConfigDnsWaiter(Predicate<String> resolves, long pauseMs, PrintStream err) {
    private static final long PAUSE_MS = 1_000;
    private static final int ATTEMPTS_PER_REMINDER = 30;

    /** Reads the configuration from its files and variables. */
    interface ConfigReader {
        LoadedBrokerConfig read() throws ConfigException;
    }

    static BrokerConfigDnsWaiter of(PrintStream err) {
        return new BrokerConfigDnsWaiter(host -> !new InetSocketAddress(host, 0).isUnresolved(), PAUSE_MS, err);
    }

    /** Waits without a limit. Throws at once for any other mistake. */
    LoadedBrokerConfig await(ConfigReader reader) throws ConfigException, InterruptedException {
        String reported = "";
        for (long attempt = 0; ; attempt++) {
            try {
                LoadedBrokerConfig reading = reader.read();
                checkListeners(reading.config());
                return reading;
            } catch (ConfigException refused) {
                if (!refused.isOnlyAboutUnknownNames()) {
                    throw refused;
                }
                String line = "waiting for DNS: " + refused.getMessage();
                if (attempt % ATTEMPTS_PER_REMINDER == 0 || !line.equals(reported)) {
                    reported = line;
                    err.println(line);
                }
            }
            Thread.sleep(pauseMs);
        }
    }

    private void checkListeners(BrokerConfig config) throws ConfigException {
        for (HostPort listener : config.listeners()) {
            boolean isOpened =
                    config.isVoter() || !listener.equals(config.network().raft());
            if (isOpened && !listener.isAllInterfaces() && !resolves.test(listener.host())) {
                throw ConfigException.ofUnknownName("listeners", listener.host());
            }
        }
    }
}
