package io.lograft.broker.app.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the SASL and TLS settings that Bitnami's Kafka image would apply in addition to its {@code KAFKA_CFG_}
 * environment variables. Pure.
 */
record BitnamiSaslTranslator(Map<String, String> environment) {
    private static final String USERS = "KAFKA_CLIENT_USERS";
    private static final String MECHANISMS = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512";
    private static final Pattern CLIENT_AUTH = Pattern.compile("KAFKA_TLS_(\\w+)_CLIENT_AUTH");

    /** Returns the settings under their Kafka keys. */
    Map<String, String> settings() {
        Map<String, String> kafka = new HashMap<>();
        environment.forEach((variable, value) -> {
            // Lograft's image sets KAFKA_CFG_LISTENERS itself, whichever image the variables were written for.
            if (variable.startsWith("KAFKA_CFG_") && !variable.equals("KAFKA_CFG_LISTENERS")) {
                kafka.put(KafkaSaslConfigTranslator.ENABLED, MECHANISMS);
            }
            Matcher listener = CLIENT_AUTH.matcher(variable);
            if (listener.matches()) {
                kafka.put("listener.name." + listener.group(1).toLowerCase(Locale.ROOT) + ".ssl.client.auth", value);
            }
        });
        return kafka;
    }

    List<String> notes() {
        return environment.containsKey(USERS) ? List.of(KafkaSecurityConfigTranslator.importNote(USERS)) : List.of();
    }
}
