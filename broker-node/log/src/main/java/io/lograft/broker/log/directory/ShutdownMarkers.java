package io.lograft.broker.log.directory;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;

/**
 * The files by which a process tells the next one how it stopped using a log directory. Used by the thread that uses the
 * directory.
 *
 * <pre>
 * .clean-shutdown  exists only between a clean stop and the next write
 * boot-id          names the page cache that has had all writes since the last reported loss
 * failed-boot-id   names a start of the machine during which an fsync failed
 * </pre>
 */
final class ShutdownMarkers {
    private static final String CLEAN = ".clean-shutdown";
    private static final String BOOT_ID = "boot-id";
    private static final String FAILED_BOOT_ID = "failed-boot-id";

    private final FileStore store;
    private final String bootId;

    /** Identifies the current page cache, which a reboot or a remount replaces. */
    private final String cacheId;

    private final LogDirectory.LastStop lastStop;
    private boolean hasFailed;

    /** False while the old boot id must stay, as the evidence that a crash of the machine may have lost records. */
    private boolean isLossKnown;

    ShutdownMarkers(FileStore store, String bootId, String mountId) throws IOException {
        this.store = store;
        this.bootId = bootId;
        this.cacheId = mountId.isEmpty() ? bootId : bootId + "/" + mountId;
        String recorded = AtomicFileIo.readText(store, BOOT_ID);
        // Versions before 0.5.0 have recorded the boot alone.
        this.lastStop = new LogDirectory.LastStop(
                store.exists(CLEAN), !bootId.isEmpty() && (recorded.equals(cacheId) || recorded.equals(bootId)));
    }

    /** Throws if an fsync has failed since the machine was started. */
    static void requireNoFailedFsync(FileStore store, String bootId) throws IOException {
        if (!bootId.isEmpty() && bootId.equals(AtomicFileIo.readText(store, FAILED_BOOT_ID))) {
            throw new IOException(store + ": an fsync failed since the machine was started; it is not to be trusted"
                    + " before the next start of the machine (remove " + FAILED_BOOT_ID + " to override)");
        }
    }

    LogDirectory.LastStop lastStop() {
        return lastStop;
    }

    /** Records that the directory is in use. That becomes durable with the directory's next fsync. */
    void beginWriting(boolean isNewDirectory) throws IOException {
        isLossKnown = isNewDirectory || lastStop.isClean() || lastStop.isSameBoot();
        if (isLossKnown) {
            AtomicFileIo.replaceText(store, BOOT_ID, cacheId);
        }
        deleteCleanMarker();
    }

    void deleteCleanMarker() throws IOException {
        store.delete(CLEAN);
    }

    /** Replaces the boot id of a machine that has crashed. */
    void lossesReported() throws IOException {
        if (!isLossKnown) {
            AtomicFileIo.replaceText(store, BOOT_ID, cacheId);
            isLossKnown = true;
        }
    }

    boolean isLossKnown() {
        return isLossKnown;
    }

    void markClean() throws IOException {
        AtomicFileIo.replaceText(store, CLEAN, bootId);
    }

    /** Records that an fsync has failed under this boot id, if the disk still takes that write. */
    void markFailed() {
        hasFailed = true;
        try {
            AtomicFileIo.replaceText(store, FAILED_BOOT_ID, bootId);
        } catch (IOException alsoFails) {
            // The disk accepts no writes, so the missing clean-shutdown marker has to suffice.
            return;
        }
    }

    boolean hasFailed() {
        return hasFailed;
    }
}
