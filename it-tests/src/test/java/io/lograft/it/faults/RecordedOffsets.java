package io.lograft.it.faults;

import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.InventoryFile;
import io.lograft.broker.log.io.NioFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** Changes the checkpoints in a stopped broker's inventory. */
final class RecordedOffsets {

    private RecordedOffsets() {}

    static void change(Path logDirectory, UnaryOperator<InventoryEntry.Offsets> change) throws IOException {
        NioFileStore store = new NioFileStore(logDirectory);
        InventoryFile.write(
                store,
                InventoryFile.read(store, InventoryFile.NAME).orElseThrow().stream()
                        .map(entry -> entry.with(change.apply(entry.offsets())))
                        .toList());
    }
}
