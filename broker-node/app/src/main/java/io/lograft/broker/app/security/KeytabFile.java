package io.lograft.broker.app.security;

import io.lograft.broker.access.login.KerberosAcceptor;
import io.lograft.broker.access.login.Keytab;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.SaslConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import javax.security.auth.kerberos.KerberosPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the broker's Kerberos keytab, and reloads it when it changes. One thread reloads, and any thread may read. */
final class KeytabFile {
    private static final Logger LOG = LoggerFactory.getLogger(KeytabFile.class);
    private static final int BYTES_MAX = 1 << 20;

    private final Path file;
    private final List<String> advertisedHosts;
    private final KerberosAcceptor kerberos;
    private byte[] content;
    private volatile String error = "";

    /** Reads the file. Tickets are opened on the worker. */
    KeytabFile(SaslConfig config, List<String> advertisedHosts, Executor worker) throws ConfigException {
        this.file = config.keytab().orElseThrow();
        this.advertisedHosts = advertisedHosts;
        try {
            content = read();
            kerberos = new KerberosAcceptor(
                    new KerberosAcceptor.Settings(config.service(), config.names(), defaultRealm()),
                    Keytab.parse(content),
                    worker);
        } catch (IllegalArgumentException unusable) {
            throw new ConfigException(describe(unusable));
        }
        logPrincipals();
    }

    /**
     * Returns the default realm from krb5.conf, as Kafka does. The broker needs that file for nothing else, so it may
     * be missing.
     */
    private static Optional<String> defaultRealm() {
        try {
            return Optional.of(new KerberosPrincipal("anybody").getRealm());
        } catch (IllegalArgumentException none) {
            return Optional.empty();
        }
    }

    KerberosAcceptor kerberos() {
        return kerberos;
    }

    /** Reloads the keys if the file has changed. If it is unusable, the previous keys stay. */
    void reloadIfChanged() {
        try {
            byte[] now = read();
            if (!Arrays.equals(now, content)) {
                kerberos.setKeytab(Keytab.parse(now));
                content = now;
                logPrincipals();
            }
            error = "";
        } catch (IllegalArgumentException unusable) {
            String now = describe(unusable) + ", so the broker keeps its former keys";
            if (!now.equals(error)) {
                LOG.warn("{}", now);
            }
            error = now;
        }
    }

    /** Why the file is not in use; empty if it is. */
    String error() {
        return error;
    }

    private byte[] read() {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(BYTES_MAX);
        } catch (NoSuchFileException missing) {
            throw new IllegalArgumentException("does not exist", missing);
        } catch (AccessDeniedException denied) {
            throw new IllegalArgumentException("cannot be read by the user " + System.getProperty("user.name"), denied);
        } catch (IOException failed) {
            throw new IllegalArgumentException("cannot be read: " + failed.getMessage(), failed);
        }
    }

    private String describe(IllegalArgumentException unusable) {
        return "sasl.kerberos.keytab=" + file + " " + unusable.getMessage();
    }

    /** A client with a wrong host name fails at the KDC and never shows a ticket, so the broker warns beforehand. */
    private void logPrincipals() {
        LOG.info(
                "Kerberos tickets are accepted for {}, and the default realm is {}",
                kerberos.principals(),
                kerberos.defaultRealm());
        kerberos.weakPrincipals().forEach(warning -> LOG.warn("{}", warning));
        for (String host : advertisedHosts) {
            if (!kerberos.hasKeyFor(host)) {
                LOG.warn(
                        "the keytab {} has no principal for the advertised host {}, for which Kafka clients will ask the"
                                + " KDC; add it, or change advertised.listeners",
                        file,
                        host);
            }
        }
    }
}
