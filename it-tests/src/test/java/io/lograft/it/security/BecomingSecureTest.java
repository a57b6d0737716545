package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.load.Audit;
import io.lograft.it.load.KafkaLoad;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An open cluster under load becomes secure, gets new certificates and a new authority, and loses a broker; no record fails. */
@Tag("security")
@Tag("long")
class BecomingSecureTest {
    private static final int RATE = 5_000;
    private static final LoadShape SHAPE = LoadShape.DEFAULT.of(0, RATE);
    private static final String RELOADED = "new certificates are in use";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @TempDir
    Path root;

    private Path files;
    private Operator admin;

    @Test
    void byTwoRollingRestartsAndThenWithoutAny() throws Exception {
        files = root.resolve("security");
        admin = new Operator(brokers, files.toString());
        Operator anybody = new Operator(brokers);
        brokers.start(root, "offsets.topic.num.partitions=2");
        anybody.runs("topic create open -p 3");
        anybody.runs("topic create secure -p 3");
        assertThat(anybody.tries("security grant shop read open").err()).contains("SECURITY_DISABLED");
        admin.runs("security init --days 20");
        admin.runs("security user add shop --certificate");

        try (Lograft plain = Lograft.connect(brokers.bootstrap());
                RecordLoad load = RecordLoad.start(plain, "open", SHAPE)) {
            roll("optional", load);
            admin.sees("security status", "optional .* 127.0.0.1");
            admin.runs("security grant shop read,write topic:secure");
            load.finish(Operator.WAIT);
            load.audit(plain);
        }
        try (Lograft shop = connect(files.resolve("users/shop"));
                Lograft own = connect(files);
                RecordLoad load = RecordLoad.start(shop, "secure", SHAPE)) {
            roll("required", load);
            assertThat(anybody.tries("topic list").err()).contains("UNAUTHENTICATED");
            admin.sees("cluster health", "note: broker 2: the certificate expires within 20 days");
            assertThat(brokers.said(1))
                    .contains("WARN  BrokerCertificates: the certificate expires")
                    .doesNotContain("\"audit\":");
            assertThat(brokers.logDirectory(1).resolve("audit.jsonl")).content().contains("\"audit\":\"would_deny\"");
            try (GeneratedClientLoad generated = generatedClients()) {
                replaceCertificates(own, load, generated);
            }
            killLeader(own, load);
            load.finish(Operator.WAIT);
            load.audit(shop);
            System.out.println(load.latencies());
        }
        admin.runs("topic create afterwards");
        admin.sees("cluster health", "^healthy.*\n$");
    }

    private GeneratedClientLoad generatedClients() throws IOException {
        Path password = Files.writeString(root.resolve("password"), SecureCluster.PASSWORD);
        Path holder = files.resolve("users/streamer");
        admin.runs("security user add streamer --password-file " + password + " --out " + holder);
        admin.runs("security grant streamer write topic:open -b " + brokers.address(1));
        return new GeneratedClientLoad(brokers.address(1), "open", files, holder);
    }

    private void killLeader(Lograft own, RecordLoad load) {
        List<Integer> leader = List.of(
                own.admin().describeTopic("secure").partitions().getFirst().leader());
        brokers.kill(leader);
        load.awaitAcknowledged(load.acknowledgedCount() + RATE, Operator.WAIT);
        brokers.restart(leader);
    }

    private void replaceCertificates(Lograft own, RecordLoad load, GeneratedClientLoad generated) throws Exception {
        renew("--keep-keys");
        CredentialFiles former = CredentialFiles.own(root.resolve("former"));
        admin.runs("security user add admin --certificate --out " + former.directory());
        renew("--ca begin");
        former.writeTrustedAuthorities(new CertificateAuthorityDirectory(files).trusted());
        // Kafka's clients read their files once, so these begin when both authorities are in them.
        admin.runs("security user add kafka --generate");
        admin.runs("security role add admin kafka");
        try (KafkaLoad kafka =
                        KafkaLoad.start(own, SecureCluster.kafkaSettings(brokers, files.resolve("users/kafka")));
                Lograft old = connect(former.directory())) {
            renew("--ca switch");
            generated.reloadCertificate();
            assertThat(old.admin().listTopics()).isNotEmpty();
            renew("--ca finish");
            Eventually.holds(
                    Operator.WAIT,
                    "the connection with the former certificate is ended",
                    () -> String.valueOf(catchThrowable(old.admin()::listTopics))
                            .contains("CA that is not trusted"));
            // Until the streams between brokers that began under the former authority have been cut.
            load.awaitAcknowledged(load.acknowledgedCount() + 7 * RATE, Operator.WAIT);
            Audit.Report report = kafka.finish(Operator.WAIT);
            report.assertClean();
            assertThat(report.failed()).isZero();
        }
    }

    private void renew(String how) {
        Map<Integer, Integer> before = brokers.ids().stream()
                .collect(Collectors.toMap(id -> id, id -> brokers.said(id).length()));
        admin.runs("security renew " + how);
        before.forEach((id, from) -> Eventually.holds(
                Operator.WAIT,
                "broker " + id + " has reloaded",
                () -> brokers.said(id).indexOf(RELOADED, from) >= 0));
    }

    private void roll(String mode, RecordLoad load) {
        for (int id : brokers.ids()) {
            brokers.configure(id, "security.dir=" + files.resolve("broker-" + id), "security.mode=" + mode);
            brokers.stop(List.of(id));
            brokers.restart(List.of(id));
            admin.sees("cluster health -b " + brokers.address(id), "^healthy");
            load.awaitAcknowledged(load.acknowledgedCount() + RATE, Operator.WAIT);
        }
    }

    private Lograft connect(Path holder) {
        return Lograft.connect(LograftOptions.of(brokers.bootstrap()), Credentials.of(holder));
    }
}
