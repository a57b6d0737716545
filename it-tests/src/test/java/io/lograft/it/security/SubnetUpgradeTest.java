package io.lograft.it.security;

import static io.lograft.it.security.SubnetCases.denial;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.released.Release;
import io.lograft.metadata.command.MetadataVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Version 0.5.0 stores any host that Kafka's clients give an ACL, and matches only single addresses. */
@Tag("upgrade")
@Tag("long")
class SubnetUpgradeTest {
    private static final String EXPLAIN = "security explain alice write topic:pay";

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1).withKafka();

    @TempDir
    Path directory;

    @Test
    void storedAclsAreEnforcedOrReportedAndNewSubnetsWaitForTheMetadataVersion() throws Exception {
        SecureUser administrator = new SecureUser(broker, directory.resolve("security"));
        Operator operator = administrator.operator();
        String bucket = "file://" + Files.createDirectory(directory.resolve("bucket"));
        AclBinding byName = denial("User:alice", "localhost", "pay");
        AclBinding later = denial("User:bob", "::1/127", "pay");
        operator.runs("security init");
        broker.use(1, Release.of("0.5.0"));
        broker.start(directory, "security.dir=" + administrator.files(), "remote.storage.url=" + bucket);
        operator.sees("cluster describe", "metadata version 7");
        operator.runs("security grant alice write topic:pay");
        create(administrator, denial("User:alice", "127.0.0.0/8", "pay"), byName);
        assertThat(operator.runs(EXPLAIN)).startsWith("allowed");

        // After a kill, the new version replays the commands that it would refuse.
        broker.kill(broker.ids());
        broker.useTodays(1);
        broker.restart(broker.ids());
        assertEnforcedAndReported(operator);
        assertThatThrownBy(() -> create(administrator, later)).hasMessageContaining("lograft metadata upgrade");
        operator.sees("metadata upgrade", "the metadata version is " + MetadataVersion.LATEST);
        create(administrator, later);

        operator.runs("cluster backup");
        broker.stop(broker.ids());
        Files.move(broker.metadataDirectory(1), directory.resolve("lost-metadata"));
        Files.move(broker.logDirectory(1), directory.resolve("lost-log"));
        broker.restart(broker.ids());
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        operator.runs("cluster restore --execute --from", bucket);
        assertEnforcedAndReported(operator);

        operator.runs("security revoke alice write topic:pay --deny --host localhost");
        assertThat(operator.tries("cluster health").out()).doesNotContain("never match");
    }

    private static void assertEnforcedAndReported(Operator operator) {
        assertThat(operator.runs(EXPLAIN)).startsWith("denied").contains("from 127.0.0.0/8");
        assertThat(operator.tries("security rules").err()).contains("from localhost\" can never match");
        assertThat(operator.tries("cluster health").out()).contains("from localhost\" can never match");
    }

    private static void create(SecureUser administrator, AclBinding... acls) throws Exception {
        try (Admin admin = Admin.create(administrator.kafkaSettings())) {
            admin.createAcls(List.of(acls)).all().get();
        }
    }
}
