package io.lograft.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JaasUsersTest {
    @Test
    void aJaasFileGivesTheUsersOfPlainOnly() {
        assertThat(JaasUsers.in("""
                        // user_old="gone"
                        KafkaServer {
                            org.apache.kafka.common.security.plain.PlainLoginModule required
                            username="broker" password="between brokers"
                            user_alice="a \\"b\\"; {c} // d" /* user_bob="gone" */
                            user_app.v2-x=12345;
                        };
                        Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_zoo="keeper"; };
                        """)).isEqualTo(Map.of("alice", "a \"b\"; {c} // d", "app.v2-x", "12345"));
    }

    @Test
    void soDoSettingsAndVariables() {
        assertThat(JaasUsers.in("""
                        node.id=1
                        listener.name.inside.plain.sasl.jaas.config=a.PlainLoginModule required \\
                            user_alice="one";
                        KAFKA_LISTENER_NAME_OUTSIDE_PLAIN_SASL_JAAS_CONFIG='a.PlainLoginModule required user_alice="one" user_bob="two";'
                        """)).isEqualTo(Map.of("alice", "one", "bob", "two"));
    }

    /** The password has one backslash, which JAAS writes twice. Only double quotes and properties double it again. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_SASL_JAAS_CONFIG=a.PlainLoginModule required user_a=\"x\\\\by\";",
                "export KAFKA_SASL_JAAS_CONFIG='a.PlainLoginModule required user_a=\"x\\\\by\";'",
                "export KAFKA_SASL_JAAS_CONFIG=\"a.PlainLoginModule required user_a=\\\"x\\\\\\\\by\\\";\"",
                "sasl.jaas.config=a.PlainLoginModule required user_a=\"x\\\\\\\\by\";"
            })
    void aBackslashMeansWhatItMeansToTheFilesReader(String line) {
        assertThat(JaasUsers.in(line + "\r\n")).isEqualTo(Map.of("a", "x\\by"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            A { a.ScramLoginModule required username="a" password="s3cret"; };  | only hashes of its SCRAM users
            A { a.PlainLoginModule required user_a="s3cret" };                  | its line 1 is not like
            A { a.PlainLoginModule required user_a="${file:s3cret}"; };         | has a placeholder
            A { a.PlainLoginModule required user_a="password-placeholder-0"; }; | has a placeholder
            A { a.PlainLoginModule required user_a="interbroker-password-placeholder"; }; | has a placeholder
            A { a.PlainLoginModule required user_broker-1="s3cret"; };          | is reserved
            A { a.PlainLoginModule required user_a="s3cret"; a.PlainLoginModule required user_a="x"; }; | different passwords
            """)
    void whatCannotBeImportedIsNamedWithoutItsPassword(String text, String reason) {
        assertThatThrownBy(() -> JaasUsers.in(text))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("s3cret");
    }
}
