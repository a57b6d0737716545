package io.lograft.broker.app.security;

import io.lograft.broker.access.login.CredentialAuthenticator;
import io.lograft.broker.access.login.PlaintextSaslConfig;
import io.lograft.broker.access.login.PlaintextSaslUserTracker;
import io.lograft.broker.access.login.SaslMechanisms;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.KafkaListenerConfig;
import io.lograft.broker.app.config.SaslConfig;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.proto.v1.PlaintextClient;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up the SASL mechanisms of a broker's Kafka listeners, and reports on them. */
final class SaslWiring {
    private static final Logger LOG = LoggerFactory.getLogger(SaslWiring.class);

    /** Limits per-user metrics, because each series stays until the broker restarts. */
    private static final int METERED_USERS_MAX = 200;

    private static final int LISTED_CLIENTS_MAX = 1_000;

    private final Optional<KeytabFile> keytab;
    private final SaslMechanisms mechanisms;
    private final Set<String> meteredUsers = new HashSet<>();

    /** Reads the keytab, if there is one. Tickets are opened on the worker. */
    SaslWiring(BrokerConfig config, CredentialAuthenticator credentialAuth, Executor passwordWorker)
            throws ConfigException {
        SaslConfig sasl = config.security().sasl();
        List<KafkaListenerConfig.Listener> listeners = config.network().kafka().listeners();
        List<String> hosts = listeners.stream()
                .map(listener -> listener.advertised().host())
                .distinct()
                .toList();
        keytab =
                sasl.keytab().isPresent() ? Optional.of(new KeytabFile(sasl, hosts, passwordWorker)) : Optional.empty();
        mechanisms =
                new SaslMechanisms(credentialAuth, keytab.map(KeytabFile::kerberos), sasl.overTls(), sasl.plaintext());
        warnOfPlaintext(sasl.plaintext(), listeners);
    }

    private void warnOfPlaintext(PlaintextSaslConfig plaintext, List<KafkaListenerConfig.Listener> listeners) {
        for (int number : plaintext.listeners()) {
            List<String> offered = mechanisms.offered(new SaslMechanisms.Transport(number, false));
            LOG.warn(
                    "Kafka clients may sign in without TLS at {} by {}, so others on the network can read and change"
                            + " their records{}; \"lograft security status\" lists these clients",
                    listeners.get(number).address(),
                    offered,
                    offered.stream().anyMatch(SaslMechanisms::sendsSecret)
                            ? ", and read their passwords or tokens"
                            : "");
        }
    }

    SaslMechanisms mechanisms() {
        return mechanisms;
    }

    /** To be called every second, from one thread. The file is read on the worker. */
    void tick(BrokerMetrics metrics, Executor fileWorker) {
        keytab.ifPresent(file -> fileWorker.execute(file::reloadIfChanged));
        PlaintextSaslUserTracker users = mechanisms.plaintextUsers();
        for (PlaintextSaslUserTracker.Entry entry : users.list()) {
            if (meteredUsers.size() < METERED_USERS_MAX && meteredUsers.add(entry.user())) {
                metrics.register(Metric.PLAINTEXT_CONNECTIONS, entry.user(), () -> users.connectionsOf(entry.user()));
            }
        }
    }

    /** A note for operators; empty where all is well. */
    String note() {
        return keytab.map(KeytabFile::error).orElse("");
    }

    List<PlaintextClient> plaintextClients() {
        return mechanisms.plaintextUsers().list().stream()
                .limit(LISTED_CLIENTS_MAX)
                .map(entry -> PlaintextClient.newBuilder()
                        .setUser(entry.user())
                        .setHost(entry.host())
                        .setConnections(entry.connections())
                        .build())
                .toList();
    }
}
