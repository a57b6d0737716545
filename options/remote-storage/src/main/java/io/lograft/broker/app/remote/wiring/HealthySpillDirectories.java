package io.lograft.broker.app.remote.wiring;

import io.lograft.broker.remote.store.SpillBuffer;
import io.lograft.broker.service.LogDirectoryAdminOperations;
import io.lograft.broker.service.LogDirectoryAdminOperations.Directory;
import io.lograft.broker.service.LogDirectoryAdminOperations.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Offers the log directories that are online and answer for a temporary file. Full ones come last. The order is otherwise
 * random, so that a disk whose failure the broker has not noticed does not get every file.
 */
record HealthySpillDirectories(LogDirectoryAdminOperations operations) implements SpillBuffer.Directories {
    private static final long WAIT_MS = 10_000;

    @Override
    public List<Path> get() throws IOException {
        List<Directory> all = new ArrayList<>(describe());
        Collections.shuffle(all);
        // The free space of a disk that hangs is unknown, which is -1.
        return all.stream()
                .filter(directory -> directory.state() != State.OFFLINE && directory.usableBytes() > 0)
                .sorted(Comparator.comparing(directory -> directory.state() == State.FULL))
                .map(directory -> Path.of(directory.path()))
                .toList();
    }

    private List<Directory> describe() throws IOException {
        try {
            return operations.directories().get(WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IOException("the broker is stopping", stopping);
        } catch (ExecutionException | TimeoutException failure) {
            throw new IOException("the state of the log directories is unknown", failure);
        }
    }
}
