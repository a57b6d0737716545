package io.lograft.broker.app.listeners;

import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.config.SecurityConfig;
import io.lograft.broker.app.config.StorageConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a broker from being exposed to the network without security by accident. Such a broker starts only if its
 * configuration explicitly allows insecure access.
 *
 * <p>Marker files in the log directories record whether the last start required security. So losing the
 * {@code security.dir} setting stops the broker instead of exposing it.
 *
 * <p>A broker upgraded from a Lograft version that had no security may stay insecure. The check and the marker files
 * apply to that broker from its first start with security required.
 */
public record InsecureListenerGuard(BrokerConfig config) {
    private static final Logger LOG = LoggerFactory.getLogger(InsecureListenerGuard.class);
    private static final String OPEN = "there is no access control: anyone who can reach {} may read, write and delete";
    private static final String MARK = ".security";
    /** The marker file that shows that the last start required security. */
    private static final String SECURED = ".secured";

    private static final String ADVICE =
            "secure it with \"lograft security init\" and security.dir=DIR, or set security.mode=open"
                    + " (LOGRAFT_SECURITY_MODE=open) if you trust the whole network";

    /** Throws where the broker may not start. */
    public void check() throws ConfigException {
        if (config.security().isExplicit()) {
            return;
        }
        if (anyDirectoryHas(SECURED)) {
            throw new ConfigException(
                    "this broker was secure when it last ran; set security.dir again, or set security.mode=open");
        }
        if (!config.security().isPlaintextMeant() && !beyondLoopback().isEmpty() && !predatesSecurity()) {
            throw new ConfigException(
                    "anyone who can reach " + beyondLoopback() + " could read, write and delete; " + ADVICE);
        }
    }

    /** Writes the marker files and logs the security mode. Call it at startup, before the logs are opened. */
    public void writeMarkersAndLog() {
        SecurityConfig security = config.security();
        boolean mayReadVariables = !anyDirectoryHas("meta.properties") || anyDirectoryHas(StorageConfig.VARIABLES_MARK);
        if (security.mode() == SecurityMode.REQUIRED || !predatesSecurity()) {
            config.storage().directories().forEach(directory -> mark(directory, mayReadVariables));
        }
        if (security.mode() == SecurityMode.REQUIRED) {
            boolean needsTls = security.sasl().plaintext().listeners().isEmpty();
            LOG.info("clients need {}an identity and ACLs", needsTls ? "TLS, " : "");
        } else if (beyondLoopback().isEmpty()) {
            LOG.info(OPEN, config.network().grpc());
        } else {
            LOG.warn(
                    OPEN + "{}",
                    beyondLoopback(),
                    security.isExplicit() || security.isPlaintextMeant()
                            ? ""
                            : ". THIS BROKER STAYS OPEN only because it was open before its upgrade; " + ADVICE);
        }
    }

    private void mark(Path directory, boolean mayReadVariables) {
        try {
            if (mayReadVariables) {
                create(directory.resolve(StorageConfig.VARIABLES_MARK));
            }
            create(directory.resolve(MARK));
            if (config.security().mode() == SecurityMode.REQUIRED) {
                create(directory.resolve(SECURED));
            } else {
                Files.deleteIfExists(directory.resolve(SECURED));
            }
        } catch (IOException unusable) {
            // A broker starts with a broken directory among several.
            LOG.warn("{} cannot be written: {}", directory.resolve(MARK), unusable.toString());
        }
    }

    private static void create(Path file) throws IOException {
        if (!Files.exists(file)) {
            Files.createFile(file);
        }
    }

    private boolean predatesSecurity() {
        return anyDirectoryHas("meta.properties") && !anyDirectoryHas(MARK);
    }

    private boolean anyDirectoryHas(String file) {
        return config.storage().directories().stream().anyMatch(directory -> Files.exists(directory.resolve(file)));
    }

    /**
     * Returns the non-loopback listeners as text, or an empty string. An unresolvable host is skipped, because opening
     * its port reports that.
     */
    private String beyondLoopback() {
        return config.listeners().stream()
                .filter(listener -> Optional.ofNullable(
                                GrpcAndHttpListeners.address(listener).getAddress())
                        .filter(address -> !address.isLoopbackAddress())
                        .isPresent())
                .map(HostPort::toString)
                .collect(Collectors.joining(", "));
    }
}
