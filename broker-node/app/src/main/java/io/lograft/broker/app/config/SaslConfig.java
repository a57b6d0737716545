package io.lograft.broker.app.config;

import io.lograft.broker.access.login.KerberosPrincipalMapper;
import io.lograft.broker.access.login.PlaintextSaslConfig;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * The SASL configuration of the broker's Kafka listeners: the allowed mechanisms, and Kerberos.
 *
 * @param overTls the mechanisms that may be used over TLS
 * @param keytab empty without Kerberos
 * @param service the first component of the broker's Kerberos principals
 */
public record SaslConfig(
        Set<String> overTls,
        PlaintextSaslConfig plaintext,
        Optional<Path> keytab,
        String service,
        KerberosPrincipalMapper names) {}
