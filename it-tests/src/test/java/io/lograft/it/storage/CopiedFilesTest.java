package io.lograft.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.hosts.Commands;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A cluster goes back to the same copy of its files twice. Its clients remember offsets and schema ids from before. */
@Tag("storage")
@Tag("long")
class CopiedFilesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withRegistry();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void noOffsetAndNoSchemaIdIsGivenTwice() throws IOException {
        brokers.expectFaults();
        brokers.start(directory.resolve("cluster"), "offsets.topic.num.partitions=1");
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        operator.runs("topic create orders -p 1 -r 3");
        write("kept");
        assertThat(operator.tries("cluster restore-files --earlier-restores 0 " + brokers.logDirectory(1))
                        .err())
                .contains("stop all brokers first");
        brokers.stop(brokers.ids());
        for (int id : brokers.ids()) {
            Commands.run(
                    "cp",
                    "-a",
                    home(id).toString(),
                    directory.resolve("copy-" + id).toString());
        }
        brokers.restart(brokers.ids());
        long storedOffset = write("lost") + 1;
        int lostId = register("Lost");

        for (String round : List.of("First", "Second")) {
            restoreTheCopy(round);

            long offset = write(round);
            int id = register(round);
            assertThat(offset).isGreaterThan(storedOffset);
            assertThat(firstFrom(storedOffset).valueText()).isEqualTo(round);
            assertThat(id).isGreaterThan(lostId);
            assertThat(operator.runs("consume orders --from-beginning --until-end")
                            .lines())
                    .containsExactly("kept", round);
            storedOffset = offset + 1;
            lostId = id;
        }

        brokers.stop(brokers.ids());
        brokers.restart(brokers.ids());
        assertThat(write("restarted")).as("a restart skips nothing").isEqualTo(storedOffset);
        assertThat(register("Restarted")).isEqualTo(lostId + 1);
        operator.sees("cluster health", "^healthy");
    }

    private void restoreTheCopy(String round) throws IOException {
        brokers.stop(brokers.ids());
        for (int id : brokers.ids()) {
            Files.move(home(id), directory.resolve(round + "-" + id));
            Commands.run("cp", "-a", directory.resolve("copy-" + id).toString(), home(id).toString());
        }
        Path replaced = directory.resolve(round + "-1").resolve(home(1).relativize(brokers.logDirectory(1)));
        String restored = brokers.ids().stream()
                .map(id -> brokers.logDirectory(id).toString())
                .collect(Collectors.joining(" "));
        assertThat(operator.tries("cluster restore-files " + restored + " --replaces " + brokers.logDirectory(1))
                        .err())
                .contains("is the copy itself");
        operator.runs("cluster restore-files " + restored + " --replaces " + replaced);
        brokers.restart(brokers.ids());
    }

    private Path home(int id) {
        return ClusterProcesses.home(directory.resolve("cluster"), id);
    }

    private long write(String value) {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Producer producer = cluster.producer()) {
            return producer.send(ProducerRecord.of("orders", value)).join().offset();
        }
    }

    private ConsumerRecord firstFrom(long offset) {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Consumer consumer = cluster.consumer()) {
            consumer.assign(ORDERS);
            consumer.seek(ORDERS, offset);
            return consumer.poll(Operator.WAIT).getFirst();
        }
    }

    private int register(String name) throws IOException {
        Path file = Files.writeString(
                directory.resolve(name + ".avsc"), "{\"type\":\"record\",\"name\":\"" + name + "\",\"fields\":[]}");
        String output = operator.runs("schema register " + name + " " + file + " -o json");
        return Integer.parseInt(output.replaceAll("(?s).*\"id\":(\\d+).*", "$1"));
    }
}
