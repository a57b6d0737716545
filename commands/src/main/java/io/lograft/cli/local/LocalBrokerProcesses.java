package io.lograft.cli.local;

import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.app.process.OsProcessState;
import io.lograft.broker.app.process.ProcessIdentity;
import io.lograft.cli.Deadline;
import io.lograft.cli.broker.BrokerLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The operating system's processes of a local cluster's brokers, which later commands find through their files. */
final class LocalBrokerProcesses {
    private static final long POLL_MS = 20;

    private final LocalClusterLayout layout;

    LocalBrokerProcesses(LocalClusterLayout layout) {
        this.layout = layout;
    }

    /** Finds the process that this class has started, or else one that was started by hand with the broker's files. */
    Optional<ProcessHandle> find(int brokerId) throws IOException {
        Optional<ProcessHandle> launched = launchedProcess(brokerId);
        return launched.isPresent() ? launched : BrokerDirectoryLayout.runningProcessOf(layout.logDirectory(brokerId));
    }

    private Optional<ProcessHandle> launchedProcess(int brokerId) throws IOException {
        try {
            return ProcessIdentity.parse(Files.readString(layout.processFile(brokerId)))
                    .flatMap(ProcessIdentity::find);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Writes the broker's configuration, and starts its process. */
    void launch(int brokerId, LocalListeners listeners) throws IOException {
        LocalPortCheck.requireFree(layout, listeners, brokerId);
        Files.createDirectories(layout.home(brokerId));
        LocalClusterLayout used = listeners.layout();
        Path file = layout.configFile(brokerId);
        Files.writeString(file, used.configText(brokerId, listeners.enabled(), LocalBrokerConfigEditor.read(file)));
        Process process = BrokerLauncher.start(
                List.of("-c", layout.configFile(brokerId).toString()),
                layout.outputFile(brokerId),
                used.config(brokerId, listeners.enabled()).keySet());
        Files.writeString(
                layout.processFile(brokerId),
                ProcessIdentity.of(process.toHandle()).text());
    }

    /** Waits until the broker's process has ended, and kills it when the time is over. */
    void awaitEnd(int brokerId, ProcessHandle process, Duration timeout) throws IOException, InterruptedException {
        BooleanSupplier hasEnded = () -> OsProcessState.of(process) == OsProcessState.ENDED;
        if (!new Deadline(timeout).until(hasEnded, POLL_MS)) {
            LocalProcessKiller.kill(process);
            Deadline.unlimited().until(hasEnded, POLL_MS);
        }
        Files.deleteIfExists(layout.processFile(brokerId));
    }
}
