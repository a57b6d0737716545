package io.lograft.broker.log;

import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.DiskFullException;
import java.io.IOException;
import java.util.Optional;

/** Stores a log's {@link KnownDamage}. An intact log has no such file. */
record KnownDamageFile(PartitionFiles files) {
    private static final String NAME = "damaged-ranges";

    /** Reads what is known about the log's damage. Returns empty if that file is damaged itself. */
    Optional<KnownDamage> read() throws IOException {
        String path = files.pathOf(NAME);
        return files.store().exists(path)
                ? CheckpointFile.read(files.store(), path).flatMap(KnownDamage::parse)
                : Optional.of(KnownDamage.NONE);
    }

    /** Stores the damage durably. If a gap cannot be stored, the log must not be used any more, even if the disk is only full. */
    void write(KnownDamage damage) throws IOException {
        String path = files.pathOf(NAME);
        try {
            if (damage.isEmpty()) {
                files.store().delete(path);
                files.store().syncDirectory(files.directory());
            } else {
                CheckpointFile.replace(files.store(), path, damage.lines());
            }
        } catch (DiskFullException full) {
            // A range without a gap is merely found again, and an outdated entry costs only a scan.
            if (!damage.gaps().isEmpty()) {
                throw new IOException(path + ": no room to record the damage", full);
            }
        }
    }
}
