package io.lograft.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaJaasUserParserTest {
    private static Map<String, String> ofEnvironment(String lines) {
        return KafkaJaasUserParser.in("compose.yaml", "services:\n  kafka:\n    environment:\n" + lines.indent(6));
    }

    @Test
    void noUserOfAComposeFileIsLeftOutInSilence() {
        String file = """
                configs:
                  jaas:
                    content: |
                      KafkaServer { a.PlainLoginModule required user_ann="a"; };
                services:
                  kafka:
                    environment:
                      KAFKA_LISTENER_NAME_OUT-SIDE_PLAIN_SASL_JAAS_CONFIG: a.PlainLoginModule required user_bob="b";
                    command: echo 'PlainLoginModule required user_eve="e";'
                """;
        assertThatThrownBy(() -> KafkaJaasUserParser.in("COMPOSE.YML", file))
                .hasMessageStartingWith("the users ann, eve ");
    }

    @Test
    void aJaasFileGivesTheUsersOfPlainOnly() {
        assertThat(KafkaJaasUserParser.in("jaas.conf", """
                        // user_old="gone"
                        KafkaServer {
                            org.apache.kafka.common.security.plain.PlainLoginModule required
                            username="broker" password="between brokers"
                            user_alice="a \\"b\\"; {c} // d" /* user_bob="gone" */
                            user_app.v2-x=12345;
                        };
                        Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_zoo="keeper"; };
                        """))
                .isEqualTo(Map.of("alice", "a \"b\"; {c} // d", "app.v2-x", "12345"));
    }

    @Test
    void soDoSettings() {
        assertThat(KafkaJaasUserParser.in("server.properties", """
                        node.id=1
                        listener.name.inside.plain.sasl.jaas.config=a.PlainLoginModule required \\
                            user_alice="one" user_bob="x\\\\\\\\by";
                        """)).isEqualTo(Map.of("alice", "one", "bob", "x\\by"));
    }

    @Test
    void aFileOfVariablesIsRefused() {
        assertThatThrownBy(() -> KafkaJaasUserParser.in(".env", "KAFKA_CLIENT_USERS=alice"))
                .hasMessageContaining("was read as a JAAS file");
    }

    @Test
    void aComposeFileGivesTheUsersOfAllItsServices() {
        assertThat(KafkaJaasUserParser.in("compose.yaml", """
                        x-shared: &shared
                          KAFKA_CLIENT_USERS: dave
                          KAFKA_CLIENT_PASSWORDS: former
                        services:
                          one:
                            environment:
                              - KAFKA_CLIENT_USERS=alice,bob # the shop's
                              # - KAFKA_CLIENT_PASSWORDS=former,former
                              - "KAFKA_CLIENT_PASSWORDS=pa$$word;b#2"

                              - KAFKA_SASL_JAAS_CONFIG=a.PlainLoginModule required
                                  user_carol="it's#3"; # since May
                          two:
                            environment:
                              <<: *shared
                              KAFKA_CLIENT_PASSWORDS: 'it''s'
                              KAFKA_LISTENER_NAME_IN_PLAIN_SASL_JAAS_CONFIG: |
                                a.PlainLoginModule required \\
                                user_erin="five"
                                user_frank="six";
                            ports: [9092]
                        """))
                .isEqualTo(Map.of(
                        "alice", "pa$word", "bob", "b#2", "carol", "it's#3", "dave", "it's", "erin", "five", "frank",
                        "six"));
    }

    @Test
    void bitnamisVariablesPairUsersAndPasswordsByTheirOrder() {
        assertThat(ofEnvironment("KAFKA_CLIENT_USERS: alice bob\nKAFKA_CLIENT_PASSWORDS: 007,no"))
                .isEqualTo(Map.of("alice", "007", "bob", "no"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            KAFKA_CLIENT_PASSWORDS: s3cret,more           | one password for each user
            KAFKA_CLIENT_PASSWORDS_FILE: /s3cret          | one password for each user
            KAFKA_CLIENT_PASSWORDS: s3cret$word           | has a placeholder
            KAFKA_CLIENT_PASSWORDS: ${SECRET:-s3cret}     | has a placeholder
            KAFKA_CLIENT_PASSWORDS: '"s3cret"'            | in quotes
            KAFKA_CLIENT_PASSWORDS: *s3cret               | not valid YAML in line 5
            KAFKA_CLIENT_PASSWORDS: "s3cret               | not valid YAML
            """)
    void aPasswordIsNotGuessed(String line, String reason) {
        assertThatThrownBy(() -> ofEnvironment("KAFKA_CLIENT_USERS: alice\n" + line))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("s3cret");
    }

    /** The password has one backslash, which JAAS writes twice. Only double quotes double it again. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "- KAFKA_SASL_JAAS_CONFIG=a.PlainLoginModule required user_a=\"x\\\\by\";",
                "KAFKA_SASL_JAAS_CONFIG: \"a.PlainLoginModule required user_a=\\\"x\\\\\\\\by\\\";\"",
            })
    void aBackslashMeansWhatItMeansToTheFilesReader(String line) {
        assertThat(ofEnvironment(line)).isEqualTo(Map.of("a", "x\\by"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            A { a.ScramLoginModule required username="a" password="s3cret"; };  | only hashes of its SCRAM users
            A { a.PlainLoginModule required user_a="s3cret" };                  | its line 1 is not like
            A { a.PlainLoginModule required user_a="${file:s3cret}"; };         | has a placeholder
            A { a.PlainLoginModule required user_a="password-placeholder-0"; }; | has a placeholder
            A { a.PlainLoginModule required user_a="interbroker-password-placeholder"; }; | has a placeholder
            A { a.PlainLoginModule required user_a="x" \u00a0user_b="s3cret"; }; | no-break space
            A { a.PlainLoginModule required user_broker-1="s3cret"; };          | is reserved
            A { a.PlainLoginModule required user_a="s3cret"; a.PlainLoginModule required user_a="x"; }; | different passwords
            """)
    void anEntryThatCannotBeImportedIsReportedWithoutItsPassword(String text, String reason) {
        assertThatThrownBy(() -> KafkaJaasUserParser.in("jaas.conf", text))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("s3cret");
    }
}
