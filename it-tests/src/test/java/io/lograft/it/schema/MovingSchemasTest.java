package io.lograft.it.schema;

import static io.lograft.it.schema.RegistryCalls.encoded;
import static io.lograft.it.schema.RegistryCalls.labelled;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.text.JsonTrees;
import io.lograft.cli.Main;
import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.TopicPartition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Schemas go from one cluster to another by import and by mirror, and survive the loss of that cluster. */
@Tag("kafka")
@Tag("long")
class MovingSchemasTest {
    private static final int MIRRORED = 20;

    @RegisterExtension
    final ClusterProcesses east = new ClusterProcesses(1).withKafka().withRegistry();

    @RegisterExtension
    final ClusterProcesses west = new ClusterProcesses(1).withRegistry();

    private final Operator atEast = new Operator(east);
    private final Operator atWest = new Operator(west);

    @TempDir
    Path directory;

    @Test
    void idsSurviveAnImportAMirrorAndARestore() throws Exception {
        Path bucket = Files.createDirectory(directory.resolve("bucket"));
        east.start(directory.resolve("east"), "offsets.topic.num.partitions=1");
        west.start(
                directory.resolve("west"),
                "offsets.topic.num.partitions=1",
                "remote.storage.url=file://" + bucket,
                "mirror.topics.interval.ms=600000");
        Stream.of(atEast, atWest)
                .forEach(one -> one.sees("cluster describe", "metadata version " + MetadataVersion.LATEST));

        useTheCommands();
        importAll();
        follow();
        mirror();
        restore(bucket);
    }

    private RegistryCalls at(ClusterProcesses cluster) {
        return RegistryCalls.of(cluster, 1);
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private void useTheCommands() throws IOException {
        String money = file("money.proto", "\uFEFFsyntax = \"proto3\";\r\nmessage Money { int64 cents = 1; }\r\n");
        String order = "syntax = \"proto3\"; import \"money.proto\"; message Order { %s total = 1; }";
        String reference = " --reference money.proto=money";
        atEast.runs("schema register money", money);

        assertThat(atEast.runs("schema register paid-value" + reference, file("a.proto", order.formatted("Money"))))
                .isEqualTo("the schema is version 1 of paid-value, with the id 2\n");
        Shell.Result check =
                atEast.tries("schema check paid-value" + reference, file("b.proto", order.formatted("int32")));
        assertThat(check.out()).contains("total");
        assertThat(check.err()).contains("INCOMPATIBLE_SCHEMA");
        assertThat(atEast.runs("schema describe --id 2")).contains("imports money.proto from version 1 of money");
        assertThat(atEast.runs("schema describe money --text"))
                .isEqualTo("syntax = \"proto3\";\nmessage Money { int64 cents = 1; }\n");
        assertThat(atEast.tries("schema delete money").err()).contains("schema 2 refers to");
        assertThat(atEast.runs("schema config money --compatibility full")).containsPattern("compatibility +FULL +set");
        atEast.runs("schema register :.eu:notes", file("note.json", "{\"type\":\"object\"}"));
        atEast.runs("schema register old", file("old.avsc", labelled("old")));
        assertThat(atEast.runs("schema delete old --schema-version latest"))
                .isEqualTo("deleted 1 version of old softly\n");
        assertThat(atEast.runs("schema list --deleted"))
                .containsPattern("old +1 +3 +AVRO +deleted")
                .containsPattern(":.eu:notes +1 +1 +JSON");
        assertThat(List.of(at(east).read("/schemas/ids/2"), at(east).read("/subjects/:.eu:notes/versions/1")))
                .extracting(reply -> JsonTrees.text(reply.json().get("schemaType")))
                .containsExactly("PROTOBUF", "JSON");
        atEast.runs("schema config gap --mode IMPORT");
        at(east).send("POST", "/subjects/gap/versions", "{\"schema\":\"\\\"int\\\"\",\"id\":5000,\"version\":9}")
                .id();
    }

    private void importAll() throws IOException {
        String command = "schema import --from " + at(east).url();
        at(west).register("own", labelled("own")).id();
        assertThat(atWest.tries(command).err()).contains("the id 1 has another schema");
        atWest.runs("schema delete own");
        atWest.runs("schema delete own --permanent");

        assertThat(atWest.runs(command)).contains("5 versions of 5 subjects");

        assertThat(atWest.runs(command)).contains("made 0 changes");
        assertThat(everything(west)).isEqualTo(everything(east));
        assertThat(atWest.runs("schema config money")).containsPattern("compatibility +FULL +set");
    }

    private void follow() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String[] line = ("schema import --follow --interval 100ms --from " + at(east).url()).split(" ", -1);
        Thread follower = Thread.ofPlatform()
                .start(() -> Main.run(line, Map.of("LOGRAFT_BOOTSTRAP", west.bootstrap()), out, System.err));
        try {
            Eventually.holds(Operator.WAIT, "the first reading is imported", () -> out.size() > 0);
            int id = at(east).register("later", labelled("later")).id();
            atWest.sees("schema describe later", "id " + id);
        } finally {
            follower.interrupt();
            follower.join();
        }
    }

    /** The mirror's periodic copy runs only at its start, so only the records can bring these schemas. */
    private void mirror() throws IOException {
        atEast.runs("topic create orders -p 1");
        String create = "mirror create old --from " + east.kafkaBootstrap() + " --schema-registry ";
        assertThat(atWest.tries(create + "http://" + east.httpAddress(1)).err()).contains("schemas cannot be copied");
        atWest.runs(create + at(east).url());
        try (Lograft source = Lograft.connect(east.bootstrap());
                Lograft copy = Lograft.connect(west.bootstrap())) {
            Producer producer = source.producer();
            Consumer consumer = copy.consumer();
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            consumer.seekToBeginning();
            for (int number = 0; number < MIRRORED; number++) {
                int id = at(east).register("orders-value", labelled(number)).id();
                producer.send(ProducerRecord.of("orders", null, encoded(id, "order")))
                        .join();

                Eventually.holds(
                        Operator.WAIT,
                        () -> "the record is copied: " + atWest.tries("mirror describe old"),
                        () -> !consumer.poll(Duration.ofSeconds(1)).isEmpty());
                assertThat(at(west).read("/schemas/ids/" + id).schema()).isEqualTo(labelled(number));
            }
        }
        assertThat(at(west).register("own", labelled("own")).body()).contains("42205", "mirror old copies schemas");
        atWest.runs("mirror promote old");
        assertThat(at(west).register("own", labelled("own")).id()).isEqualTo(5002 + MIRRORED);
    }

    private void restore(Path bucket) throws IOException {
        east.kill(List.of(1));
        int highest = at(west).register("removed", labelled("removed")).id();
        atWest.runs("schema delete removed");
        atWest.runs("schema delete removed --permanent");
        atWest.runs("schema config money --mode READONLY");
        String before = everything(west);
        Eventually.holds(Operator.WAIT, "the last change is backed up", () -> hasBackup(bucket, "READONLY"));
        west.kill(List.of(1));
        west.wipeLogs(1);
        ClusterProcesses.deleteTree(west.metadataDirectory(1));
        west.restart(List.of(1));
        atWest.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        assertThat(everything(west)).isEqualTo("[]");

        assertThat(atWest.runs("cluster restore --execute --from file://" + bucket))
                .contains("schema registry: " + (7 + MIRRORED) + " schemas");

        assertThat(everything(west)).isEqualTo(before);
        assertThat(atWest.runs("schema config money")).contains("FULL", "READONLY");
        assertThat(at(west).register("after", labelled("after")).id()).isGreaterThan(highest + 10_000);
    }

    private static boolean hasBackup(Path bucket, String text) throws IOException {
        try (Stream<Path> files = Files.walk(bucket)) {
            for (Path file : files.filter(path -> path.toString().matches(".*/backup/schemas/.*\\.backup"))
                    .toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        }
    }

    private String everything(ClusterProcesses cluster) throws IOException {
        return at(cluster).read("/schemas?deleted=true").body();
    }
}
