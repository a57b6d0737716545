package io.lograft.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.it.hosts.Commands;
import io.lograft.model.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The released SDKs read committed records only, even those that know no transactions. */
@Tag("upgrade")
class ReleasedReadersTest {
    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    @Test
    void theLastOneSkipsAbortedRecordsAndEndsAtTheOpenTransaction() {
        readsOnlyCommittedRecords(Release.last());
    }

    @ParameterizedTest
    @MethodSource("io.lograft.it.released.Release#older")
    @Tag("long")
    void anOlderOneSkipsAbortedRecordsAndEndsAtTheOpenTransaction(Release release) {
        readsOnlyCommittedRecords(release);
    }

    private void readsOnlyCommittedRecords(Release release) {
        String classPath = release.classPath();
        try (Lograft cluster = Lograft.connect(shared.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("orders").withPartitions(1));
            TransactionalProducer producer = cluster.transactionalProducer("released-" + release);
            write(producer, "order-kept");
            producer.commit();
            write(producer, "order-aborted");
            producer.abort();
            long openOffset = write(producer, "order-open");
            TopicPartition partition = new TopicPartition("orders", 0);
            Eventually.holds(
                    Duration.ofMinutes(1),
                    "the abort is complete",
                    () -> cluster.admin().endOffsets(List.of(partition)).get(partition) == openOffset);

            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            assertThat(Commands.run(
                            java,
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            classPath,
                            "io.lograft.cli.Main",
                            "--bootstrap",
                            shared.bootstrap(),
                            "consume",
                            "orders",
                            "--from-beginning",
                            "--until-end"))
                    .contains("order-kept")
                    .doesNotContain("order-aborted", "order-open");
        }
    }

    private static long write(TransactionalProducer producer, String value) {
        producer.begin();
        return producer.send(ProducerRecord.of("orders", value)).join().offset();
    }
}
