package io.lograft.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.log.journal.JournalId;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.cli.CommandCatalog;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.RootCommand;
import io.lograft.client.fake.FakeCluster;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaVersion;
import io.lograft.options.schemas.SchemaExtension;
import io.lograft.proto.v1.ImportSchemasRequest;
import io.lograft.proto.v1.ImportSchemasResponse;
import io.lograft.proto.v1.SchemaLogValue;
import io.lograft.proto.v1.SchemaServiceGrpc;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.wire.WireSchemas;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The registry is imported from the files that a restore of the metadata has left below {@code unclaimed/}. */
@Timeout(60)
@Tag("slow")
class ImportSchemasCommandTest {
    private static final SchemaDefinition SCHEMA = SchemaDefinition.of("AVRO", "\"int\"");

    @TempDir
    Path unclaimed;

    private final List<SchemaVersion> imported = new CopyOnWriteArrayList<>();
    private final FakeCluster cluster = new FakeCluster(1, broker -> List.of(new Registry()));
    private String printed;

    private final class Registry extends SchemaServiceGrpc.SchemaServiceImplBase {
        @Override
        public void importSchemas(ImportSchemasRequest request, StreamObserver<ImportSchemasResponse> client) {
            imported.addAll(WireSchemas.transfer(request).versions());
            client.onNext(ImportSchemasResponse.getDefaultInstance());
            client.onCompleted();
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void schemasComeBackWithTheirIds() throws IOException {
        writeLog("__schemas-0");

        assertThat(run()).as(() -> printed).isZero();

        assertThat(imported).containsExactly(new SchemaVersion("orders-value", 3, 7, "", SCHEMA, false));
    }

    @Test
    void aDirectoryWithoutTheRegistryIsRefused() throws IOException {
        writeLog("orders-0");

        assertThat(run()).isOne();

        assertThat(printed).contains("has no folder __schemas-0");
    }

    @Test
    void aLogThatLacksItsJournalIsImportedOnlyOnRequest() throws IOException {
        writeLog("__schemas-0");
        Files.createFile(
                unclaimed.resolve("__schemas-0").resolve(new JournaledSegmentMark(0, new JournalId(7), 1).fileName()));

        assertThat(run()).isOne();
        assertThat(printed).contains("only the journal has", "missing or damaged", "--incomplete");
        assertThat(imported).isEmpty();

        assertThat(run("--incomplete")).as(() -> printed).isZero();
        assertThat(printed).contains("only the journal has");
        assertThat(imported).hasSize(1);
    }

    private void writeLog(String partition) throws IOException {
        SchemaLogValue.Builder schema = SchemaLogValue.newBuilder();
        schema.getSchemaBuilder().setContent(WireSchemas.message(SCHEMA));
        SchemaLogValue.Builder version = SchemaLogValue.newBuilder();
        version.getVersionBuilder().setId(7);
        BatchBuilder builder = new BatchBuilder(1_000);
        builder.append(0, "schema . 7 ".getBytes(UTF_8), schema.build().toByteArray());
        builder.append(
                0, "version . 3 orders-value".getBytes(UTF_8), version.build().toByteArray());
        RecordBatch batch = RecordBatch.of(builder.build(BatchOptions.plain(Compression.NONE)));
        batch.assign(0, 1);
        byte[] bytes = new byte[batch.sizeBytes()];
        batch.bytes().get(bytes);
        Files.write(Files.createDirectory(unclaimed.resolve(partition)).resolve("00000000000000000000.log"), bytes);
    }

    private int run(String... options) {
        String[] words = Stream.concat(
                        Stream.of("-b", cluster.bootstrap(), "schema", "import", "--from-logs", unclaimed.toString()),
                        Stream.of(options))
                .toArray(String[]::new);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(bytes, true, UTF_8);
        int status = RootCommand.run(
                CommandCatalog.of(List.of(new SchemaExtension())),
                words,
                Map.of(),
                CommandOutputStream.to(stream),
                stream);
        printed = bytes.toString(UTF_8);
        return status;
    }
}
