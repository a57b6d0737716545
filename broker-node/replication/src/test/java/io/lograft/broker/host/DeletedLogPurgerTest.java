package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.FaultyFileStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DeletedLogPurgerTest {
    private final FaultyFileStore store = new FaultyFileStore();
    private final List<IOException> directoryFailures = new ArrayList<>();
    private final DeletedLogPurger purger = new DeletedLogPurger(store, Runnable::run, directoryFailures::add);

    @BeforeEach
    void deleteALog() throws IOException {
        store.createDirectory("orders-0");
        new DeferredDirectoryDeleter(store).markWithoutSync("orders-0", "orders", "-0");
    }

    @Test
    void aPurgeRemovesTheFolder() throws IOException {
        purger.begin();

        assertThat(store.list("")).isEmpty();
        assertThat(directoryFailures).isEmpty();
    }

    @Test
    void aFailedFsyncFailsTheDirectoryAndRemovesNothing() throws IOException {
        store.failAt(1, FaultyFileStore.Fault.IO_ERROR);

        purger.begin();

        assertThat(directoryFailures).hasSize(1);
        assertThat(store.list("")).containsExactly("orders-0-delete");
    }
}
