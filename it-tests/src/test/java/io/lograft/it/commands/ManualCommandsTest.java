package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.commands.ManualReader.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the {@code sh} blocks of the quickstart and of the pages for operators. A {@code bash} block needs other machines or
 * the reader's own values, so {@code DocumentedCommandsTest} only parses it.
 */
@Tag("commands")
@Timeout(value = 15, unit = TimeUnit.MINUTES) // A command in this JVM may never end, as "cluster top" without --once.
@Tag("long")
class ManualCommandsTest {
    private static final String QUICKSTART = "docs/book/quickstart.md";

    /** The security page makes the cluster require certificates, so only the page for users follows it. */
    private static final List<String> OPERATIONS = List.of(
            "docs/apply/README.md",
            "docs/book/brokers.md",
            "docs/book/configuration.md",
            "docs/repair/damage.md",
            "docs/book/healing.md",
            "docs/book/monitoring.md",
            "docs/book/partitions.md",
            "docs/repair/quorum.md",
            "docs/book/sizing.md",
            "docs/book/troubleshooting.md",
            "docs/book/upgrade.md",
            "docs/book/security.md",
            "docs/book/users.md");

    /** These pages destroy data and restore it. */
    private static final List<String> RECOVERY =
            List.of("docs/repair/disks.md", "docs/repair/metadata-recovery.md", "docs/backups/file-copies.md");

    @TempDir
    Path directory;

    private ManualReader reader;

    @BeforeEach
    void openAShell() throws IOException {
        reader = new ManualReader(directory);
    }

    @AfterEach
    void stopTheBrokers() throws Exception {
        for (String cluster : List.of("data/local", "data/quickstart")) {
            if (Files.exists(directory.resolve(cluster))) {
                reader.type("bin/lograft local stop --dir " + cluster);
            }
        }
    }

    @Test
    void aRecordSurvivesANewDiskAndEveryRestore() throws Exception {
        reader.type("""
                bin/lograft local start --brokers 3
                bin/lograft topic create orders --partitions 6 --replicas 3
                echo "42:two coffees" | bin/lograft produce orders --key-separator :
                """).orFail();
        for (String page : RECOVERY) {
            follow(page);
            assertThat(reader.type("bin/lograft consume orders --from-beginning --until-end")
                            .orFail())
                    .as("after " + page)
                    .isEqualTo("two coffees\n");
        }
        reader.type("bin/lograft local stop").orFail();
    }

    @Test
    void theOperationsPagesWorkOnTheClusterOfTheQuickstart() throws Exception {
        List<Step> quickstart = ManualReader.steps(QUICKSTART);
        followUpToTheStop(quickstart);

        for (String page : OPERATIONS) {
            assertThat(ManualReader.steps(page)).as(page).isNotEmpty();
            follow(page);
        }
        reader.follow(quickstart.getLast());
    }

    /** Leaves out the last step, which stops the cluster, because the next pages need the cluster. */
    private void followUpToTheStop(List<Step> steps) throws Exception {
        assertThat(steps.getLast().line()).isEqualTo("bin/lograft local stop");
        for (Step step : steps.subList(0, steps.size() - 1)) {
            reader.follow(step);
        }
    }

    private void follow(String page) throws Exception {
        reader.awaitHealth();
        for (Step step : ManualReader.steps(page)) {
            reader.follow(step);
        }
    }
}
