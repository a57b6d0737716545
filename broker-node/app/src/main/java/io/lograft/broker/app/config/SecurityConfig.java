package io.lograft.broker.app.config;

import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.CertificateSubjectMapper;
import io.lograft.broker.access.login.JwtAuthenticator;
import io.lograft.broker.console.ConsoleSignOn;
import io.lograft.broker.transport.TlsVersionsAndCiphers;
import io.lograft.client.Credentials;
import io.lograft.model.BrokerId;
import io.lograft.wire.CallHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * The broker's configuration of TLS, authentication, authorization and auditing.
 *
 * @param isExplicit false if the broker is unsecured only because security was never configured
 * @param isPlaintextMeant true if the settings come from a Kafka configuration, whose listeners say PLAINTEXT
 * @param directory holds the broker's certificates; empty for an unsecured broker
 * @param superUsers the names of the super users
 * @param auditFile empty for the default, {@code audit.jsonl} in the first log directory
 */
public record SecurityConfig(
        SecurityMode mode,
        boolean isExplicit,
        boolean isPlaintextMeant,
        Optional<Path> directory,
        Set<String> superUsers,
        CertificateSubjectMapper subjectNames,
        Optional<Path> auditFile,
        Optional<JwtAuthenticator.Settings> tokens,
        Optional<ConsoleSignOn> consoleSignOn,
        SaslConfig sasl,
        TlsVersionsAndCiphers tls) {

    /** Returns the directory of this broker's certificates. On one machine, all brokers may be given that of {@code security init}. */
    public Optional<Path> directoryOf(BrokerId broker) {
        return directory.map(named -> Optional.of(named.resolve("broker-" + broker))
                .filter(Files::isDirectory)
                .orElse(named));
    }

    /** Returns the credentials with which an SDK client authenticates as this broker. */
    public Credentials credentialsOf(BrokerId broker) {
        return mode == SecurityMode.REQUIRED
                ? Credentials.of(directoryOf(broker).orElseThrow())
                : Credentials.none().withHeader(CallHeaders.PLAINTEXT_BROKER.name(), broker.toString());
    }
}
