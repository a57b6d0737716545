package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.tls.SecretFile;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** {@code cluster health --probe} with each way to sign in, and the start of services whose credentials are wrong. */
abstract class ProbeCases {
    private static final String PROBE = "cluster health --probe";

    private final SecureCluster cluster = SecureClusterTest.cluster();

    @Test
    void anOperatorProbesWithACertificateOrAToken() throws Exception {
        Path certified = cluster.certified("prober");
        Path bearer = cluster.stranger();
        Files.writeString(bearer.resolve(SecretFile.TOKEN), cluster.token("prober", Duration.ofHours(1)));
        cluster.operator.runs("security role add operator prober");
        cluster.settle();

        assertAllListenersWork(certified);
        assertAllListenersWork(bearer);
    }

    @Test
    void theErrorForAViewerNamesTheMissingRights() throws Exception {
        Path files = cluster.userWithTopic("looker");
        cluster.operator.runs("security role add viewer looker");
        cluster.settle();
        assertThat(as(files).tries(PROBE).err())
                .contains("error: TOPIC_AUTHORIZATION_FAILED", "write and read on topic:__lograft_probe*");

        cluster.operator.runs("security grant looker read,write topic:__lograft_probe*");
        cluster.settle();

        assertAllListenersWork(files);
    }

    @Test
    void aServiceDoesNotWaitWithAWrongPasswordOrAuthority() throws Exception {
        Path files = cluster.userWithTopic("mistaken");
        Files.writeString(files.resolve(SecretFile.PASSWORD), "wrong");
        Path foreign = new CertificateAuthorityDirectory(cluster.root.resolve("foreign")).root();
        as(foreign).runs("security init");
        String work = "queue work mistaken --start-timeout 1m -- true";

        assertThat(as(files).tries(work).err()).startsWith("error: UNAUTHENTICATED");
        assertThat(as(foreign).tries(work).err())
                .startsWith("error: UNAVAILABLE")
                .contains("certificate");
        CredentialFiles.own(foreign).writeTrustedAuthorities(cluster.files.trusted());
        assertThat(as(foreign).tries(work).err()).startsWith("error: ");
    }

    /** Other cases may leave findings on the shared cluster, so only the probe's own part counts. */
    private void assertAllListenersWork(Path files) {
        Shell.Result result = as(files).tries(PROBE);
        assertThat(result.out())
                .as(result.err())
                .doesNotContain("failed: ")
                .containsPattern("(?s)grpc +2 .*simple +2 .*kafka +2 .*http +2 ");
    }

    private Operator as(Path files) {
        return new Operator(cluster.brokers, files.toString());
    }
}
