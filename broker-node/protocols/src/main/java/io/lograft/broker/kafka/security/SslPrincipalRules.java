package io.lograft.broker.kafka.security;

import io.lograft.broker.access.login.CertificateSubjectMapper;
import java.io.IOException;
import java.security.cert.CertificateException;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Maps certificate subjects to user names by {@code ssl.principal.mapping.rules}. Uses Kafka's library, so that the
 * rules mean the same as in Kafka.
 */
public final class SslPrincipalRules implements CertificateSubjectMapper {
    private final SslPrincipalMapper mapper;

    /** Throws IllegalArgumentException for malformed rules. */
    public SslPrincipalRules(String rules) {
        mapper = SslPrincipalMapper.fromRules(rules);
    }

    @Override
    public String userOf(String subject) throws CertificateException {
        try {
            return mapper.getName(subject);
        } catch (IOException noRule) {
            throw new CertificateException(
                    "no rule of ssl.principal.mapping.rules matches the subject " + subject, noRule);
        } catch (IndexOutOfBoundsException | IllegalArgumentException badReplacement) {
            throw new CertificateException(
                    "ssl.principal.mapping.rules has a malformed replacement: " + badReplacement.getMessage(),
                    badReplacement);
        }
    }
}
