package io.lograft.broker.app.config;

import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.SubjectNames;
import io.lograft.broker.access.login.Tokens;
import io.lograft.broker.transport.TlsChoice;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * The settings for authentication and authorization.
 *
 * @param isChosen false where the broker is open because security is not configured
 * @param isPlaintextMeant the settings are from a file of Kafka, whose listeners say PLAINTEXT
 * @param directory with its certificates; empty for an open broker
 * @param superUsers their names
 * @param auditFile empty for standard output
 */
public record SecurityConfig(
        SecurityMode mode,
        boolean isChosen,
        boolean isPlaintextMeant,
        Optional<Path> directory,
        Set<String> superUsers,
        SubjectNames subjectNames,
        Optional<Path> auditFile,
        Optional<Tokens.Settings> tokens,
        SaslConfig sasl,
        TlsChoice tls) {}
