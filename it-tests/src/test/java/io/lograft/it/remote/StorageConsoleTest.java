package io.lograft.it.remote;

import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.BrowserScripts;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.metadata.command.MetadataVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Makes a tiered topic and a deleted one for src/test/console/storage.test.js, and runs that. */
@Tag("console")
@Tag("chromium")
@Tag("long")
class StorageConsoleTest {
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(2);

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void remoteStorageIsShownAndCheckedInChromium() throws Exception {
        Shell node = BrowserScripts.shell();
        Path bucket = Files.createDirectory(directory.resolve("bucket"));
        brokers.start(
                directory,
                "remote.storage.url=file://" + bucket,
                "log.remote.storage.enable=true",
                "log.retention.check.interval.ms=500");
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        operator.runs("topic create former");
        operator.runs("topic create events -c remote.upload.interval.ms=1000 -c segment.bytes=50000"
                + " -c local.retention.bytes=200000");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Producer producer = cluster.producer()) {
            producer.send(ProducerRecord.of("former", "kept for a day")).join();
            write(producer, 50);
            operator.sees("storage status events", "events +0 +\\d +0 +[1-9]\\d* +50 +50 ");
            operator.sees("storage status former", "former +0 +\\d +0 +0 +1 +1 ");
            operator.runs("topic alter events -c remote.log.copy.disable=true");
            operator.runs("topic delete former");
            for (int id : brokers.ids()) {
                operator.sees("storage status -b " + brokers.address(id), "tiered, paused");
            }
            write(producer, 10);
        }

        BrowserScripts.assertPass(
                node.with("CONSOLE", "http://" + brokers.httpAddress(1)).with("BUCKET", bucket.toString()),
                "storage.test.js");
    }

    private static void write(Producer producer, int count) {
        for (int i = 0; i < count; i++) {
            producer.send(ProducerRecord.of("events", new byte[10_000])).join();
        }
    }
}
