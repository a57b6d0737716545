package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.LeftOut;
import io.lograft.it.fixtures.PageProgram;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Installs both packages from the checkout's last commit, with the guide's commands, in a folder outside the checkout. */
@Tag("clients")
@Tag("long")
class GitInstallTest {
    private static final Duration WAIT = Duration.ofMinutes(5);

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    @TempDir
    Path folder;

    @Test
    void bothPackagesInstallAndReachABroker() throws Exception {
        if (!Files.exists(Shell.ROOT.resolve(".git"))) {
            throw LeftOut.forLackOf("a git repository", "the installation from git");
        }
        String python = Shell.inRoot()
                .run(WAIT, "examples/python-with", "grpc", "setuptools", "wheel", "pip")
                .orFail()
                .strip();
        String commands = PageProgram.after("## Install", "docs/guides/python-and-node.md", "bash")
                .source();
        Files.writeString(folder.resolve("package.json"), "{}");
        Shell shell = Shell.inRoot()
                .in(folder)
                .with("LOGRAFT_URL", "file://" + Shell.ROOT)
                .with("LOGRAFT_BOOTSTRAP", shared.bootstrap())
                .with("LOGRAFT_SECURITY", "")
                .with("npm_config_prefer_offline", "true")
                .with("npm_config_audit", "false");
        // The dependencies are the system's, so pip needs no registry.
        String pip = "pip() { '" + python + "' -m pip \"$@\" --no-build-isolation --no-deps --no-index --target .; }\n";

        shell.run(WAIT, "bash", "-e", "-c", pip + commands).orFail();

        shell.run(WAIT, python, "-c", """
                import lograft
                with lograft.connect() as cluster:
                    cluster.admin.create_topic("from-git")
                    cluster.publish("from-git", "from Python")
                """).orFail();
        assertThat(shell.run(WAIT, "node", "--input-type=module", "-e", """
                import { connect } from "@lograft/client";
                const cluster = await connect();
                for await (const record of cluster.subscribe("from-git", { untilEnd: true })) console.log(`${record.value}`);
                await cluster.close();
                """).orFail())
                .isEqualTo("from Python\n");
    }
}
