package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.InstalledPackages;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.PageProgram;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The programs in Python and JavaScript that a new user copies from the manual. Each runs twice. */
@Tag("clients")
@Tag("long")
class FirstScriptsTest {
    private static final String PACKAGES = "docs/clients/python-and-node.md";

    /** Has both packages, and the programs. */
    @TempDir
    static Path folder;

    private static String python;

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1);

    @TempDir
    Path root;

    @BeforeAll
    static void installThePackages() throws Exception {
        python = InstalledPackages.python(folder);
        InstalledPackages.node(folder);
    }

    @ParameterizedTest
    @CsvSource({"python, worker.py", "js, worker.mjs"})
    void theGuideOfThePackagesWritesAndReads(String language, String file) throws Exception {
        Path security = root.resolve("security");
        Path alice = root.resolve("alice");
        Operator operator = new Operator(broker, security.toString());
        operator.runs("security init");
        broker.start(root, "security.dir=" + security, "offsets.topic.num.partitions=1");
        operator.runs("topic create orders");
        operator.runs("security user add alice --generate --out " + alice);
        operator.runs("security grant alice read,write topic:orders --group billing");
        try (Lograft cluster = Lograft.connect(LograftOptions.of(broker.bootstrap()), Credentials.of(security))) {
            cluster.producer()
                    .send(ProducerRecord.of("orders", "42", "two coffees"))
                    .join();
        }
        PageProgram.first(PACKAGES, language).save(folder.resolve(file), broker.bootstrap());
        String[] command = {interpreter(language), file, alice.toString(), broker.bootstrap()};

        // The page shows the output once, for both languages.
        PageProgram.runUntil(PageProgram.first(PACKAGES, "python").shown(), () -> true, folder, command);
        PageProgram.runUntil("0 2 one tea\n", () -> true, folder, command);
    }

    @ParameterizedTest
    @CsvSource({"python, mailer.py", "js, mailer.mjs"})
    void theWorkerHandlesARecord(String language, String file) throws Exception {
        broker.start(root, "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1");
        PageProgram program = PageProgram.first("docs/queues/workers.md", language);
        program.save(folder.resolve(file), broker.bootstrap());

        try (Lograft cluster = Lograft.connect(broker.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("mails"));
            for (int run = 1; run <= 2; run++) {
                PageProgram.runUntil(
                        program.shown(),
                        () -> cluster.queues().describe("mailer").lag() == 0,
                        folder,
                        interpreter(language),
                        file);
            }
        }
    }

    /** The page's snippets leave out how to connect. */
    @Test
    void theGuideOfTheSimpleApiPublishes() throws Exception {
        output("examples/build", "python");
        broker.start(root);
        new Operator(broker).runs("topic create orders");
        PageProgram snippet = PageProgram.after("## Publish", "docs/clients/simple-api.md", "python");
        Files.writeString(root.resolve("publish.py"), """
                import grpc
                from lograft.v1 import log_service_pb2 as log, log_service_pb2_grpc as services
                stub = services.LogServiceStub(grpc.insecure_channel("%s"))
                """.formatted(broker.bootstrap()) + snippet.source());
        Shell shell = Shell.inRoot()
                .in(root)
                .with("PYTHONPATH", Shell.ROOT.resolve("examples/target/python").toString());

        String first = shell.run(PageProgram.WAIT, python, "publish.py").orFail();
        String second = shell.run(PageProgram.WAIT, python, "publish.py").orFail();

        assertThat(first).isNotEmpty().startsWith(snippet.shown()).hasLineCount((int)
                second.lines().count());
        assertThat(second).as("other offsets").isNotEqualTo(first);
    }

    private static String interpreter(String language) {
        return language.equals("python") ? python : "node";
    }

    private static String output(String... command) throws Exception {
        return Shell.inRoot().run(PageProgram.WAIT, command).orFail().strip();
    }
}
