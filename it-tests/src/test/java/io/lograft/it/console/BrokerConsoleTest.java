package io.lograft.it.console;

import io.lograft.it.fixtures.BrowserScripts;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Kills one of three brokers for src/test/console/brokers.test.js, and runs that. */
@Tag("console")
@Tag("chromium")
@Tag("long")
class BrokerConsoleTest {
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @TempDir
    Path directory;

    @Test
    void brokersAreShownAndChangedInChromium() throws Exception {
        Shell node = BrowserScripts.shell();
        Path files = directory.resolve("security");
        Operator admin = new Operator(brokers, files.toString());
        brokers.startSome(List.of(), directory, "security.dir=" + files);
        admin.runs("security init");
        brokers.restart(brokers.ids());
        admin.runs("security user add boss --generate");
        admin.runs("security role add admin boss");
        admin.runs("security user add vera --generate");
        admin.runs("security role add viewer vera");
        brokers.kill(List.of(3));
        admin.sees("broker list", "3 .*fenced");
        admin.runs("topic create orders -p 1 -r 2 -c min.insync.replicas=2");

        BrowserScripts.assertPass(
                node.with("CONSOLE", "https://" + brokers.httpAddress(1)).with("USERS", files + "/users"),
                "brokers.test.js");
    }
}
