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
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Installs both packages with the guide's commands, in a folder outside the checkout. Git supplies the last commit. */
@Tag("clients")
@Tag("long")
class PackageInstallTest {
    private static final Duration WAIT = Duration.ofMinutes(5);

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    @TempDir
    Path folder;

    @ParameterizedTest(name = "from {0}, with the {1} npm")
    @CsvSource({"files, installed", "git, installed", "files, newest", "git, newest"})
    void bothPackagesInstallAndReachABroker(String source, String npm) throws Exception {
        boolean isFromGit = source.equals("git");
        if (isFromGit && !Files.exists(Shell.ROOT.resolve(".git"))) {
            throw LeftOut.forLackOf("a git repository", "the installation from git");
        }
        String python = Shell.inRoot()
                .run(WAIT, "examples/python-with", "grpc", "setuptools", "wheel", "pip")
                .orFail()
                .strip();
        String commands = PageProgram.after(
                        isFromGit ? "### From git" : "## Install", "docs/clients/python-and-node.md", "bash")
                .source();
        Path files = folder.resolve("files");
        if (!isFromGit) {
            Shell.inRoot().run(WAIT, "client/python/build", files.toString()).orFail();
            Shell.inRoot().run(WAIT, "client/node/build", files.toString()).orFail();
        }
        Files.writeString(folder.resolve("package.json"), "{}");
        Shell shell = Shell.inRoot()
                .in(folder)
                .with("PATH", (npm.equals("newest") ? newestNpm() + ":" : "") + System.getenv("PATH"))
                .with("LOGRAFT_FILES", files.toString())
                .with("LOGRAFT_URL", "file://" + Shell.ROOT)
                .with("LOGRAFT_BOOTSTRAP", shared.bootstrap())
                .with("TOPIC", "from-" + source + "-" + npm)
                .with("LOGRAFT_SECURITY", "")
                .with("npm_config_prefer_offline", "true")
                .with("npm_config_audit", "false");
        // The dependencies are the system's, so pip needs no registry.
        String pip = "pip() { '" + python + "' -m pip \"$@\" --no-build-isolation --no-deps --no-index --target .; }\n";

        shell.run(WAIT, "bash", "-e", "-c", pip + commands).orFail();

        shell.run(WAIT, python, "-c", """
                import lograft, os
                with lograft.connect() as cluster:
                    cluster.admin.create_topic(os.environ["TOPIC"])
                    cluster.publish(os.environ["TOPIC"], "from Python")
                """).orFail();
        assertThat(shell.run(WAIT, "env", "node", "--input-type=module", "-e", """
                import { connect } from "@lograft/client";
                const cluster = await connect();
                for await (const record of cluster.subscribe(process.env.TOPIC, { untilEnd: true })) console.log(`${record.value}`);
                await cluster.close();
                """)
                        .orFail())
                .isEqualTo("from Python\n");
        assertThat(shell.run(WAIT, "env", "npm", "list", "@lograft/client").orFail())
                .contains("@lograft/client@" + version());
    }

    /** Returns the folders with the newest npm, and with a Node.js that is new enough for it. */
    private static String newestNpm() throws Exception {
        Shell shell = Shell.inRoot();
        if (shell.run(WAIT, "bash", "-c", "type micromamba").status() != 0) {
            throw LeftOut.forLackOf("micromamba", "the installation with the newest npm");
        }
        Path home = Shell.ROOT.resolve("target/newest-npm");
        String path = home.resolve("npm/node_modules/.bin") + ":" + home.resolve("node/bin");
        shell.with("PATH", path + ":" + System.getenv("PATH"))
                .run(WAIT, "bash", "-e", "-c", """
                [[ -x $0/node/bin/node ]] || micromamba create -y -q -p "$0/node" -c conda-forge nodejs
                npm install --prefix "$0/npm" --no-audit --no-fund npm@latest
                hash -r
                [[ $(npm --version) == "$(npm view npm version)" ]]
                """, home.toString())
                .orFail();
        return path;
    }

    private static String version() throws Exception {
        return Shell.inRoot()
                .run(WAIT, "sed", "-n", "s|^  <version>\\(.*\\)</version>$|\\1|p", "pom.xml")
                .orFail()
                .strip();
    }
}
