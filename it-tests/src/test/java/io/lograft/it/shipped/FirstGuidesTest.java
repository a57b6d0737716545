package io.lograft.it.shipped;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.InstalledPackages;
import io.lograft.it.fixtures.MissingProgram;
import io.lograft.it.fixtures.PrintedBlock;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the README and the first guides as a new user does: one page after the other, in one directory, with the default ports.
 * So each page also meets the topics and groups that the earlier ones have left. Every shell block runs, unless a comment here
 * says why not.
 */
@Tag("commands")
@Tag("root")
@Tag("long")
class FirstGuidesTest {
    @TempDir
    Path directory;

    private IsolatedHost host;

    @BeforeEach
    void openAShell() throws Exception {
        String path = Shell.ROOT.resolve("target/grpcurl/bin") + ":" + System.getenv("PATH");
        host = new IsolatedHost(directory);
        host.export("PATH", path);
        if (host.attempt("type curl jq grpcurl").status() != 0) {
            new MissingProgram("the first guides", "they need curl, jq and grpcurl").skipTest();
        }
        // This stands for the guide's "pip install" and "npm install", which would change the machine.
        InstalledPackages.node(directory);
        Path programs = Files.createDirectory(directory.resolve("programs"));
        Files.writeString(
                programs.resolve("python3"), "#!/bin/sh\nexec '" + InstalledPackages.python(directory) + "' \"$@\"\n");
        host.run("chmod +x programs/python3");
        host.export("PATH", programs + ":" + path);
    }

    @AfterEach
    void endAllProcesses() {
        if (host != null) {
            host.close();
        }
    }

    @Test
    void printWhatTheyShow() throws Exception {
        readme();
        new PageReader(host, "docs/book/quickstart.md").typeTheRest();
        commandLine();
        new PageReader(host, "docs/clients/java-sdk.md").runJavaClass("Cafe");
        http();
        simpleApi();
        queues();
        packages();
    }

    private void readme() throws Exception {
        PageReader page = new PageReader(host, "README.md");
        page.runJavaClass("Hello");
        // ShippedContainersTest runs this block.
        page.typeUpTo("docker compose");
        page.typeTheRest();
    }

    private void commandLine() throws Exception {
        PageReader page = new PageReader(host, "docs/book/command-line.md");
        // This block needs the reader's own hosts.
        page.typeUpTo("profile create prod");
        page.typeTheRest();
    }

    private void http() throws Exception {
        PageReader page = new PageReader(host, "docs/clients/http.md");
        Files.copy(directory.resolve("docs/samples/dpkg.log"), directory.resolve("today.log"));
        // This block is a benchmark.
        page.typeUpTo("topic create bench");
        page.typeTheRest();
    }

    private void simpleApi() throws Exception {
        PageReader page = new PageReader(host, "docs/clients/simple-api.md");
        // This block needs the reader's own module in Go.
        page.typeUpTo("--go_out");
        page.typeTheRest();
    }

    private void queues() throws Exception {
        PageReader page = new PageReader(host, "docs/queues/run.md");
        Process worker = page.startInAnotherTerminal(page.typeUpTo("queue work"));
        PrintedBlock explain = page.typeUpTo("queue explain");
        // The page shows a moment between two attempts.
        Eventually.holds(
                IsolatedHost.COMMAND_MAX,
                "the output of " + explain,
                () -> explain.missingFrom(host.attempt(explain.code()).out()).isEmpty());
        // This block needs the offsets of the reader's own dead letters.
        page.typeUpTo("--letter");
        PrintedBlock reset = page.typeUpTo("queue reset");
        page.pressControlC(worker);
        page.type(reset);
        page.typeTheRest();
    }

    private void packages() throws Exception {
        PageReader page = new PageReader(host, "docs/clients/python-and-node.md");
        // The packages are installed already.
        page.typeUpTo("pip install");
        page.typeUpTo("--allow-git");
        page.save("import lograft", "worker.py");
        page.pressControlC(page.startInAnotherTerminal(page.typeUpTo("python3 worker.py")));
        page.save("@lograft/client", "worker.mjs");
        page.pressControlC(page.startInAnotherTerminal(page.typeUpTo("node worker.mjs")));
        page.typeTheRest();
    }
}
