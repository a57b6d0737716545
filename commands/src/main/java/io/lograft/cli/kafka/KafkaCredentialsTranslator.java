package io.lograft.cli.kafka;

import io.lograft.client.Credentials;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Turns the security settings of a Kafka client into the SDK's credentials. Kafka's own classes read the key stores and
 * the JAAS line, so a client properties file means the same to Lograft's CLI as to Kafka's tools.
 */
final class KafkaCredentialsTranslator {
    private KafkaCredentialsTranslator() {}

    /** Creates credentials for {@code security.protocol=SSL}. Throws KafkaException for a store that cannot be read. */
    static Credentials ofTls(Map<String, String> settings) {
        AdminClientConfig config = config(settings);
        try (DefaultSslEngineFactory stores = new DefaultSslEngineFactory()) {
            stores.configure(config.values());
            Credentials credentials = Credentials.trusting(stores.truststore());
            KeyStore keys = stores.keystore();
            if (keys != null) {
                credentials = credentials.withKey(keys, keyPassword(config));
            }
            String hostCheck = config.getString(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);
            return hostCheck.isEmpty() ? credentials.withoutHostCheck() : credentials;
        }
    }

    /** Creates credentials for {@code security.protocol=SASL_SSL} with a password, which gRPC accepts too. */
    static Credentials ofSasl(Map<String, String> settings) {
        JaasContext jaas = jaas(config(settings));
        return ofTls(settings).withPassword(option(jaas, "username"), option(jaas, "password"));
    }

    /** Returns whether the SASL mechanism is GSSAPI, which is the default, as in Kafka. */
    static boolean isKerberos(Map<String, String> settings) {
        return config(settings).getString(SaslConfigs.SASL_MECHANISM).equals(SaslConfigs.GSSAPI_MECHANISM);
    }

    /** Creates a dialer for the authentication methods that only a Kafka listener accepts. The caller closes it. */
    static SaslDialer dialer(Map<String, String> settings) {
        AdminClientConfig config = config(settings);
        return new SaslDialer(config, jaas(config));
    }

    /**
     * Throws {@link KafkaToolUsageException} unless the commands can authenticate with this mechanism and JAAS entry.
     */
    static void checkSasl(Map<String, String> settings) {
        jaas(config(settings));
    }

    private static JaasContext jaas(AdminClientConfig config) {
        String mechanism = config.getString(SaslConfigs.SASL_MECHANISM);
        if (!mechanism.matches("GSSAPI|PLAIN|SCRAM-SHA-(256|512)")) {
            throw new KafkaToolUsageException("sasl.mechanism is " + mechanism + "; this command signs in by GSSAPI,"
                    + " PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512, or by the token in the directory of $"
                    + Credentials.VARIABLE);
        }
        try {
            return JaasContext.loadClientContext(config.values());
        } catch (IllegalArgumentException | SecurityException unreadable) {
            // Kafka's message may quote the password.
            throw mechanism.equals(SaslConfigs.GSSAPI_MECHANISM) ? wrongKerberosJaas() : wrongJaas();
        }
    }

    private static KafkaToolUsageException wrongKerberosJaas() {
        return new KafkaToolUsageException("sasl.mechanism is GSSAPI, and sasl.jaas.config is missing, or not like:"
                + " com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true;");
    }

    private static String option(JaasContext jaas, String name) {
        String value = JaasContext.configEntryOption(jaas.configurationEntries(), name, null);
        if (value == null) {
            throw wrongJaas();
        }
        return value;
    }

    private static KafkaToolUsageException wrongJaas() {
        return new KafkaToolUsageException("sasl.jaas.config is missing, or not like: org.apache.kafka.common.security"
                + ".scram.ScramLoginModule required username=\"alice\" password=\"secret\";");
    }

    private static AdminClientConfig config(Map<String, String> settings) {
        return new AdminClientConfig(new HashMap<>(settings));
    }

    /** A key without a password of its own has that of its store. */
    private static char[] keyPassword(AdminClientConfig config) {
        Password password = config.getPassword(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
        password = password == null ? config.getPassword(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG) : password;
        return password == null ? null : password.value().toCharArray();
    }
}
