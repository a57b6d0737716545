package io.lograft.broker.access.login;

import java.security.cert.CertificateException;

/**
 * Maps the subject of a client certificate to a user name, for CAs other than the one that {@code lograft security}
 * creates.
 */
@FunctionalInterface
public interface CertificateSubjectMapper {
    /** As in Kafka without {@code ssl.principal.mapping.rules}. */
    CertificateSubjectMapper WHOLE_SUBJECT = subject -> subject;

    /** The user's name for a subject in the form of RFC 2253; throws if the subject has none. */
    String userOf(String subject) throws CertificateException;
}
