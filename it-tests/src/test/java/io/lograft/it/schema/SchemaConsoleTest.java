package io.lograft.it.schema;

import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import io.lograft.client.SchemaAdmin;
import io.lograft.it.fixtures.BrowserScripts;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.SchemaDefinition;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Registers schemas for src/test/console/schemas.test.js, and runs that. */
@Tag("console")
@Tag("chromium")
@Tag("long")
class SchemaConsoleTest {
    private static final String ORDER =
            "{\"fields\":[{\"name\":\"amount\",\"type\":\"%s\"}],\"doc\":\"%s\",\"type\":\"record\",\"name\":\"Order\"}";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1);

    @TempDir
    Path directory;

    @Test
    void subjectsAndTheirChangesAreShownInChromium() throws Exception {
        Shell node = BrowserScripts.shell();
        brokers.start(directory);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            SchemaAdmin schemas = cluster.admin().schemas();
            Stream.of(
                            ORDER.formatted("int", "first"),
                            ORDER.formatted("int", "second"),
                            ORDER.formatted("long", "third"))
                    .forEach(text -> schemas.register("orders-value", SchemaDefinition.of("AVRO", text)));
            schemas.register(
                    "<img src=x onerror=alert(1)><script>alert(2)</script>",
                    SchemaDefinition.of("PROTOBUF", "message A {} // <script>alert(3)</script>"));
            new Operator(brokers).runs("topic create orders");
            cluster.producer()
                    .send(ProducerRecord.of("orders", HexFormat.of().parseHex("00000000012a")))
                    .join();
        }

        BrowserScripts.assertPass(node.with("CONSOLE", "http://" + brokers.httpAddress(1)), "schemas.test.js");
    }
}
