package io.lograft.it.schema;

import static io.lograft.it.schema.RegistryCalls.encoded;
import static io.lograft.it.schema.RegistryCalls.labelled;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Records that only the bucket has keep their schema too. */
@Tag("storage")
class TieredSchemaUseTest {
    private static final String DELETE = "/subjects/old-value?permanent=true";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1).withRegistry();

    @TempDir
    Path directory;

    @Test
    void aTieredRecordAndARestorableTopicKeepTheirSchemaUnlessForced() throws Exception {
        brokers.start(
                directory,
                "remote.storage.url=file://" + Files.createDirectories(directory.resolve("bucket")),
                "log.segment.bytes=1024",
                "log.retention.check.interval.ms=200");
        Operator operator = new Operator(brokers);
        operator.runs(
                "topic create old --partitions 1 --config remote.storage.enable=true --config local.retention.bytes=1"
                        + " --config remote.upload.interval.ms=1000");
        RegistryCalls registry = RegistryCalls.of(brokers, 1);
        int id = registry.register("old-value", labelled("old")).id();
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Producer producer = cluster.producer()) {
            producer.send(ProducerRecord.of("old", encoded(id, "tiered"))).join();
            Eventually.holds(Operator.WAIT, "the first record has left the disk", () -> {
                producer.send(ProducerRecord.of("old", "x".repeat(600))).join();
                return cluster.admin()
                        .describeTopic("old")
                        .partitions()
                        .getFirst()
                        .log()
                        .flatMap(TopicDescription.Log::remote)
                        .filter(remote -> remote.localStart() > 0)
                        .isPresent();
            });
            assertThat(registry.send("DELETE", "/subjects/old-value", "").body())
                    .isEqualTo("[1]");

            assertThat(registry.send("DELETE", DELETE, "").body())
                    .contains("42206", "records of topic old use the schema");
            cluster.admin().deleteTopic("old");
            assertThat(registry.send("DELETE", DELETE, "").body())
                    .contains("the deleted topic old can still be restored");
            assertThat(operator.runs("schema delete old-value --permanent --force"))
                    .contains("1 version");
        }
    }
}
