package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Subjects that share one cluster, each with users and topics of its own. */
@Tag("security")
class SecureClusterTest {
    private static SecureCluster shared;

    static SecureCluster cluster() {
        return shared;
    }

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        shared = new SecureCluster(root);
        shared.start();
    }

    @AfterAll
    static void noSecretWasLogged() {
        try (SecureCluster ending = shared) {
            // Every token begins with "eyJ".
            assertThat(ending.said().lines())
                    .noneMatch(line -> line.matches(".*(all=sorts|eyJ[\\w-]+\\.eyJ|PRIVATE KEY| ERROR ).*"));
        }
    }

    @Nested
    class EveryRpc extends RpcMatrix {}

    @Nested
    class EveryKafkaRequest extends KafkaMatrix {}

    @Nested
    class SigningIn extends SignInCases {}

    @Nested
    @Tag("long")
    class OtherClients extends OtherClientCases {}

    @Nested
    @Tag("long")
    class KafkaCommands extends KafkaCommandCases {}

    @Nested
    class Revoking extends RevocationCases {}

    @Nested
    @Tag("long")
    class Renewing extends RenewalCases {}

    @Nested
    @Tag("long")
    class GroupsOfTokens extends TokenGroupCases {}

    @Nested
    @Tag("long")
    class Subnets extends SubnetCases {}

    @Nested
    class DeadLetterTopics extends DeadLetterCases {}

    @Nested
    class Schemas extends SchemaCases {}

    @Nested
    class PlainHttp extends RestCases {}

    @Nested
    @Tag("long")
    class Probing extends ProbeCases {}

    @Nested
    class NamedProducers extends ProducerNameCases {}

    @Nested
    @Tag("long")
    class PublicCertificate extends PublicCertificateCases {}

    @Nested
    @Tag("long")
    class Throttling extends QuotaCases {}
}
