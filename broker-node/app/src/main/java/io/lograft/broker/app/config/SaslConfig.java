package io.lograft.broker.app.config;

import io.lograft.broker.access.login.PlaintextSasl;
import io.lograft.broker.access.login.TicketNames;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The ways to sign in that only Kafka's protocol has.
 *
 * @param keytab empty without Kerberos
 * @param service the first component of the broker's Kerberos principals
 */
public record SaslConfig(PlaintextSasl plaintext, Optional<Path> keytab, String service, TicketNames names) {}
