package io.lograft.broker.log.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.log.io.FaultyFileStore.Fault;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeferredDirectoryDeleterTest {
    private final FaultyFileStore store = new FaultyFileStore();
    private final DeferredDirectoryDeleter deleted = new DeferredDirectoryDeleter(store);

    private static void make(FileStore store, String directory) throws IOException {
        store.createDirectory(directory);
        for (String file : new String[] {"a", "b"}) {
            try (LogFile made = store.open(directory + "/" + file, FileStore.OpenMode.REPLACE)) {
                made.force();
            }
        }
        store.syncDirectory(directory);
        store.syncDirectory("");
    }

    @Test
    void onlyWhatWasGivenAwayIsDeleted() throws IOException {
        make(store, "x");
        deleted.markForDeletion("x", "old", "");
        make(store, "x");
        deleted.markForDeletion("x", "old", "");
        make(store, "x");
        try (LogFile file = store.open("file-delete", FileStore.OpenMode.REPLACE)) {
            file.force();
        }
        assertThat(store.list("")).containsExactly("file-delete", "old-delete", "old.1-delete", "x");
        assertThat(deleted.delete(() -> false)).isEqualTo(2);
        assertThat(store.list("")).containsExactly("file-delete", "x");
        assertThat(store.list("x")).containsExactly("a", "b");
        assertThat(deleted.delete(() -> false)).isZero();
    }

    /** At each operation: what was given away never has its name again, and a later process deletes what is left. */
    @ParameterizedTest
    @EnumSource(Loss.class)
    void aPowerCutAtAnyPointLeavesItWithItsNameOrGivenAway(Loss loss) throws IOException {
        int given = 0;
        for (int operation = 1; operation <= 7; operation++) {
            FaultyFileStore disk = new FaultyFileStore();
            make(disk, "x");
            disk.failAt(operation, Fault.POWER_CUT);
            boolean isGivenAway = false;
            try {
                new DeferredDirectoryDeleter(disk).markForDeletion("x", "old", "");
                isGivenAway = true;
                given++;
                new DeferredDirectoryDeleter(disk).delete(() -> false);
            } catch (FaultyFileStore.PowerCut cut) {
                assertThat(operation).isLessThan(7);
            }
            disk.crash(loss, operation);
            if (isGivenAway) {
                assertThat(disk.exists("x")).as("operation %d", operation).isFalse();
            } else if (disk.exists("x")) {
                assertThat(disk.list("x")).containsExactly("a", "b");
            }
            new DeferredDirectoryDeleter(disk).delete(() -> false);
            assertThat(disk.list("")).isSubsetOf("x");
        }
        assertThat(given).isEqualTo(5);
    }

    @Test
    void deletionCanBeStoppedAfterAnyFileAndResumed() throws IOException {
        for (int filesMax = 0; filesMax < 6; filesMax++) {
            FaultyFileStore disk = new FaultyFileStore();
            make(disk, "x");
            make(disk, "y");
            new DeferredDirectoryDeleter(disk).markForDeletion("x", "x", "");
            new DeferredDirectoryDeleter(disk).markForDeletion("y", "y", "");
            long before = disk.operations();
            AtomicInteger left = new AtomicInteger(filesMax);
            assertThat(new DeferredDirectoryDeleter(disk).delete(() -> left.getAndDecrement() <= 0))
                    .isEqualTo(filesMax / 3);
            assertThat(disk.operations() - before)
                    .as("one fsync, and the deletions")
                    .isEqualTo(1 + filesMax);
            assertThat(new DeferredDirectoryDeleter(disk).delete(() -> false)).isEqualTo(2 - filesMax / 3);
            assertThat(disk.list("")).isEmpty();
        }
    }

    @Test
    void anUndeletableDirectoryIsReportedAndOthersAreStillDeleted() throws IOException {
        make(store, "x");
        make(store, "y");
        deleted.markForDeletion("x", "x", "");
        deleted.markForDeletion("y", "y", "");
        store.createDirectory("x-delete/what is this");
        make(store, "x-delete/what is this/deeper");
        assertThatThrownBy(() -> deleted.delete(() -> false))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("x-delete/what is this is not empty");
        assertThat(store.list("")).containsExactly("x-delete");
    }

    /** A process that is about to end may delete the same files still. */
    @Test
    void aConcurrentlyDeletedDirectoryCausesNoError() throws IOException {
        make(store, "x");
        make(store, "y");
        deleted.markForDeletion("x", "x", "");
        deleted.markForDeletion("y", "y", "");
        for (int asked = 1; asked <= 3; asked++) {
            FaultyFileStore disk = store.copy();
            AtomicInteger left = new AtomicInteger(asked);
            new DeferredDirectoryDeleter(disk).delete(() -> {
                if (left.decrementAndGet() == 0) {
                    deleteAll(disk);
                }
                return false;
            });
            assertThat(disk.list("")).isEmpty();
        }
        FileStore raced = new ForwardingStore(store) {
            @Override
            public List<String> list(String directory) throws IOException {
                if (directory.equals("x-delete")) {
                    deleteAll(store);
                }
                return store.list(directory);
            }
        };
        assertThat(new DeferredDirectoryDeleter(raced).delete(() -> false)).isZero();
        assertThat(store.list("")).isEmpty();
    }

    private static void deleteAll(FileStore disk) {
        try {
            assertThat(new DeferredDirectoryDeleter(disk).delete(() -> false)).isPositive();
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }
}
