package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class KafkaOptsVariableTest {
    @Test
    void onlyTheOptionsAboutSigningInAreTaken() {
        assertThat(KafkaOptsVariable.properties("-javaagent:jmx.jar -Djava.security.krb5.conf=/etc/a.conf -Duser.home=/"
                        + "  -Djava.security.auth.login.config=jaas.conf"))
                .isEqualTo(Map.of(
                        "java.security.krb5.conf", "/etc/a.conf", "java.security.auth.login.config", "jaas.conf"));
    }

    @Test
    void theOthersAreNamedWithoutTheirValues() {
        Map<String, String> environment = Map.of(
                "KAFKA_OPTS",
                "'-Djava.security.krb5.conf=a -Dpassword=secret -Djava.security.auth.login.config=jaas.conf'");

        assertThat(KafkaOptsVariable.notesOfBroker(environment))
                .satisfiesExactly(
                        note -> assertThat(note).startsWith("ignored in KAFKA_OPTS: -Dpassword; "),
                        note -> assertThat(note).endsWith("user import jaas.conf\""));
    }
}
