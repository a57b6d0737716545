package io.lograft.it.mirror;

import static io.lograft.it.mirror.MirrorChecks.awaitEnd;
import static io.lograft.it.schema.RegistryCalls.labelled;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.schema.RegistryCalls;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A standby has the users of its source, and after a failover it reuses nothing that the source has handed out. */
@Tag("kafka")
@Tag("long")
class StandbyTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @RegisterExtension
    final ClusterProcesses eastBroker = new ClusterProcesses(1).withKafka().withRegistry();

    @RegisterExtension
    final ClusterProcesses westBroker = new ClusterProcesses(1).withKafka().withRegistry();

    @TempDir
    Path directory;

    private Operator east;
    private Operator west;

    @Test
    void aStandbyFollowsTakesOverAndHandsBack() throws Exception {
        east = launch(eastBroker, "east");
        west = launch(westBroker, "west");
        eastBroker.awaitReady(eastBroker.ids());
        westBroker.awaitReady(westBroker.ids());
        east.runs("topic create orders -p 1");
        east.runs("topic create latest -p 1 --config cleanup.policy=compact --config delete.retention.ms=1");
        try (Lograft atEast = Lograft.connect(eastBroker.bootstrap());
                Lograft atWest = Lograft.connect(westBroker.bootstrap())) {
            register(eastBroker, "first");
            createTheMirror();
            changesOfUsersFollow();
            aLiftedThrottleAppliesAtOnce(atEast, atWest);
            failOverAndBack(atEast, atWest);
        }
    }

    /** In the optional mode of security, the applications need no certificates. */
    private Operator launch(ClusterProcesses brokers, String name) throws IOException {
        Path security = directory.resolve(name + "-security");
        brokers.startSome(List.of(), directory.resolve(name), MirrorChecks.SETTINGS);
        brokers.configure(
                1,
                "security.dir=" + security,
                "security.mode=optional",
                "mirror.config.dir=" + directory.resolve("east-security/users/mirror"));
        Operator admin = new Operator(brokers, security.toString());
        admin.runs("security init");
        brokers.launch(brokers.ids());
        return admin;
    }

    private void createTheMirror() {
        east.runs("security user add mirror --certificate");
        String withoutTls = "mirror create old --users --throttle 1" + from(eastBroker);
        String create = withoutTls + " --from-config client.properties";
        assertThat(west.tries(withoutTls).err()).contains("only over TLS");
        assertThat(west.tries(create).err()).contains("CLUSTER_AUTHORIZATION_FAILED", "alter on the cluster");
        east.runs("security grant mirror alter cluster");
        assertThat(new Operator(westBroker).tries(create).err()).contains("signed in");
        west.runs(create);
        assertThat(new Operator(westBroker)
                        .tries("mirror alter old --access none")
                        .err())
                .contains("signed in");
        west.runs("mirror alter old --access users");
    }

    private void changesOfUsersFollow() throws IOException {
        east.runs("security user add alice --generate");
        east.runs("security role add shop alice");
        east.runs("security grant Role:shop read topic:orders");
        west.sees("security rules", "Role:shop");
        assertThat(west.runs("security user list")).containsPattern("alice.*shop");

        Path alice = directory.resolve("east-security/users/alice");
        Files.copy(
                directory.resolve("west-security/ca.crt"),
                alice.resolve("ca.crt"),
                StandardCopyOption.REPLACE_EXISTING);
        Operator asAlice = new Operator(westBroker, alice.toString());
        asAlice.runs("topic list");

        east.runs("security user remove alice");
        asAlice.sees("topic list", "UNAUTHENTICATED");
    }

    /** At one byte a second, the second record would wait for hours. */
    private void aLiftedThrottleAppliesAtOnce(Lograft atEast, Lograft atWest) {
        write(atEast, "x".repeat(10_000));
        awaitEnd(atWest, "old", "orders-0", 1);
        write(atEast, "copied");
        west.runs("mirror alter old --throttle 0");
        awaitEnd(atWest, "old", "orders-0", 2);
        assertThat(west.runs("mirror describe old"))
                .contains("copied access: users")
                .doesNotContain("at most");
    }

    private void failOverAndBack(Lograft atEast, Lograft atWest) throws IOException {
        west.runs("mirror pause old");
        MirrorChecks.awaitAll(atWest, "old", "stopped");
        long lostOffset = write(atEast, "lost");
        int lostId = register(eastBroker, "lost");

        MirrorChecks.lograft(westBroker, "mirror failover old").orFail();

        int newId = register(westBroker, "new");
        long newOffset = write(atWest, "new");
        assertThat(newId).isGreaterThan(lostId);
        try (Consumer reader = atWest.consumer()) {
            reader.assign(ORDERS);
            reader.seek(ORDERS, lostOffset + 1);
            assertThat(reader.poll(MirrorChecks.PATIENCE))
                    .extracting(ConsumerRecord::offset)
                    .containsExactly(newOffset);
        }

        assertThat(east.runs("mirror create back --reverse --save " + directory.resolve("saved") + from(westBroker)))
                .contains("saved 1 record")
                .containsPattern("latest +1 +(create|mirrored)");
        MirrorChecks.lograft(eastBroker, "mirror promote back").orFail();
        assertThat(write(atEast, "back")).isEqualTo(newOffset + 1);
        assertThat(RegistryCalls.of(eastBroker, 1).read("/schemas/ids/" + newId).schema())
                .contains("new");
        assertThat(register(eastBroker, "back")).isGreaterThan(newId);
    }

    private static String from(ClusterProcesses source) {
        return " --from " + source.kafkaBootstrap() + " --schema-registry http://" + source.registryAddress(1);
    }

    private static int register(ClusterProcesses brokers, String label) throws IOException {
        return RegistryCalls.of(brokers, 1)
                .register("orders-value", labelled(label))
                .id();
    }

    private static long write(Lograft cluster, String value) {
        try (Producer producer = cluster.producer()) {
            return producer.send(ProducerRecord.of("orders", value)).join().offset();
        }
    }
}
