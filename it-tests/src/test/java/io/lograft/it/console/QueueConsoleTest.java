package io.lograft.it.console;

import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.BrowserScripts;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Makes a queue with a stuck key and three dead records for src/test/console/queues.test.js, and runs that. */
@Tag("console")
@Tag("chromium")
@Tag("long")
class QueueConsoleTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script>";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1);

    @TempDir
    Path directory;

    @Test
    void queuesAreShownAndChangedInChromium() throws Exception {
        Shell node = BrowserScripts.shell();
        brokers.start(directory, "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1");
        Path files = directory.resolve("security");
        Operator admin = new Operator(brokers, files.toString());
        admin.runs("security init");
        brokers.kill(brokers.ids());
        brokers.configure(1, "security.dir=" + files);
        brokers.restart(brokers.ids());
        admin.runs("security user add boss --generate");
        admin.runs("security role add admin boss");
        admin.runs("security user add vera --generate");
        admin.runs("security role add viewer vera");
        admin.runs("topic create orders -p 1");
        admin.runs("queue create billing --topic orders --order key --backoff 1h");
        try (Lograft cluster = Lograft.connect(LograftOptions.of(brokers.bootstrap()), Credentials.of(files))) {
            fail(cluster);
        }
        admin.sees("queue list", "billing +orders +key +0 +3 +3 ");

        BrowserScripts.assertPass(
                node.with("CONSOLE", "https://" + brokers.httpAddress(1)).with("USERS", files + "/users"),
                "queues.test.js");
    }

    private static void fail(Lograft cluster) {
        Producer producer = cluster.producer();
        List.of(MARKUP, MARKUP, MARKUP, "bad-1", "bad-2", "bad-3")
                .forEach(key -> producer.send(ProducerRecord.of("orders", key, "")));
        producer.flush();
        try (QueueConsumer worker = cluster.queue("billing").subscribe()) {
            Eventually.holds(Operator.WAIT, "all keys have failed", () -> {
                worker.receive(Duration.ofMillis(200))
                        .forEach(delivery -> (delivery.record().keyText().startsWith("bad")
                                        ? delivery.reject("no such customer " + MARKUP)
                                        : delivery.retry(MARKUP))
                                .join());
                var progress = cluster.queues().describe("billing").partitions().getFirst();
                return progress.waiting() == 1 && progress.dead() == 3;
            });
        }
    }
}
