package io.lograft.it.applications;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.InstalledPackages;
import io.lograft.it.fixtures.PageProgram;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The programs of "Write a safe application". {@link ApplicationsGuideDatabaseTest} runs those that need PostgreSQL. */
@Tag("clients")
class ApplicationsGuideTest {
    private static final List<String> LANGUAGES = List.of("java", "python");

    @TempDir
    static Path folder;

    private static String python;

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1);

    @BeforeAll
    static void installThePackage() throws Exception {
        python = InstalledPackages.python(folder);
    }

    @Test
    @Tag("long")
    void theConsumersAndWorkersHandleEachRecordOnce(@TempDir Path root) throws Exception {
        broker.start(root, "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1");
        try (Lograft cluster = Lograft.connect(broker.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("orders"));
            BooleanSupplier isAcknowledged =
                    () -> cluster.queues().describe("mailer").lag() == 0;
            for (String language : LANGUAGES) {
                cluster.producer()
                        .send(ProducerRecord.of("orders", "for " + language))
                        .join();
                String printed = "for " + language + "\n";
                PageProgram.runUntil(
                        printed,
                        hasNoLag(cluster, "billing"),
                        folder,
                        command(language, "## A consumer", broker.bootstrap()));
                PageProgram.runUntil(
                        printed,
                        hasNoLag(cluster, "archive"),
                        folder,
                        command(language, "## Batches", broker.bootstrap()));
                PageProgram.runUntil(
                        printed, isAcknowledged, folder, command(language, "## A worker", broker.bootstrap()));
            }
        }
    }

    @Test
    void theProgramsWithADatabaseCompile() throws Exception {
        for (String heading : List.of("## An outbox", "## Offsets in your database")) {
            command("java", heading, "unused");
            String file = command("python", heading, "unused")[1];
            Shell.inRoot()
                    .run(PageProgram.WAIT, python, "-m", "py_compile", file)
                    .orFail();
        }
    }

    private static BooleanSupplier hasNoLag(Lograft cluster, String group) {
        return () -> cluster.admin().groups().lags(List.of(group)).get(group).orElse(-1) == 0;
    }

    private static String[] command(String language, String heading, String bootstrap) throws IOException {
        return GuidePrograms.command(GuidePrograms.source(language, heading), folder, python, bootstrap);
    }
}
