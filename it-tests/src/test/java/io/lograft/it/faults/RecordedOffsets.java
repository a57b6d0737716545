package io.lograft.it.faults;

import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.InventoryStore;
import io.lograft.broker.log.io.NioFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** Changes the checkpoints in a stopped broker's inventory. */
final class RecordedOffsets {

    private RecordedOffsets() {}

    static void change(Path logDirectory, UnaryOperator<InventoryEntry.Offsets> change) throws IOException {
        InventoryStore inventory = new InventoryStore(new NioFileStore(logDirectory));
        inventory.rewrite(inventory.read().entries().stream()
                .map(entry -> entry.with(change.apply(entry.offsets())))
                .toList());
    }
}
