package io.lograft.broker.app.security;

import io.lograft.broker.access.login.Logins;
import io.lograft.broker.access.login.Mechanisms;
import io.lograft.broker.access.login.PlaintextSasl;
import io.lograft.broker.access.login.PlaintextUsers;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.KafkaConfig;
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
final class NodeSasl {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSasl.class);

    /** Limits per-user metrics, because each series stays until the broker restarts. */
    private static final int METERED_USERS_MAX = 200;

    private static final int LISTED_CLIENTS_MAX = 1_000;

    private final Optional<KeytabFile> keytab;
    private final Mechanisms mechanisms;
    private final Set<String> meteredUsers = new HashSet<>();

    /** Reads the keytab, if there is one. Tickets are opened on the worker. */
    NodeSasl(BrokerConfig config, Logins logins, Executor passwordWorker) throws ConfigException {
        SaslConfig sasl = config.security().sasl();
        List<KafkaConfig.Listener> listeners = config.network().kafka().listeners();
        List<String> hosts = listeners.stream()
                .map(listener -> listener.advertised().host())
                .distinct()
                .toList();
        keytab =
                sasl.keytab().isPresent() ? Optional.of(new KeytabFile(sasl, hosts, passwordWorker)) : Optional.empty();
        mechanisms = new Mechanisms(logins, keytab.map(KeytabFile::kerberos), sasl.overTls(), sasl.plaintext());
        warnOfPlaintext(sasl.plaintext(), listeners);
    }

    private void warnOfPlaintext(PlaintextSasl plaintext, List<KafkaConfig.Listener> listeners) {
        for (int number : plaintext.listeners()) {
            List<String> offered = mechanisms.offered(new Mechanisms.Way(number, false));
            LOG.warn(
                    "Kafka clients may sign in without TLS at {} by {}, so others on the network can read and change"
                            + " their records{}; \"lograft security status\" lists these clients",
                    listeners.get(number).address(),
                    offered,
                    offered.stream().anyMatch(Mechanisms::sendsSecret) ? ", and read their passwords or tokens" : "");
        }
    }

    Mechanisms mechanisms() {
        return mechanisms;
    }

    /** To be called every second, from one thread. The file is read on the worker. */
    void look(BrokerMetrics metrics, Executor fileWorker) {
        keytab.ifPresent(file -> fileWorker.execute(file::look));
        PlaintextUsers users = mechanisms.plaintextUsers();
        for (PlaintextUsers.Entry entry : users.list()) {
            if (meteredUsers.size() < METERED_USERS_MAX && meteredUsers.add(entry.user())) {
                metrics.register(Metric.PLAINTEXT_CONNECTIONS, entry.user(), () -> users.connectionsOf(entry.user()));
            }
        }
    }

    /** A note for operators; empty where all is well. */
    String note() {
        return keytab.map(KeytabFile::trouble).orElse("");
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
