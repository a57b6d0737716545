package io.lograft.broker.app.config;

import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.CertificateSubjectMapper;
import io.lograft.broker.access.login.JwtAuthenticator;
import io.lograft.broker.console.ConsoleSignOn;
import io.lograft.broker.transport.TlsVersionsAndCiphers;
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
        TlsVersionsAndCiphers tls) {}
