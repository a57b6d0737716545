package io.lograft.broker.host;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.PartitionId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of the cluster's metadata in one log directory, from which the cluster comes back if it loses all voters. It
 * has the format of {@code lograft metadata save}. It lists each log of the directory before that is created.
 *
 * <p>Nothing is written before {@link #beginWriting}, or while the metadata is unconfirmed, because the file may be
 * the only copy of newer metadata. Owned by: the storage thread.
 */
public final class MetadataCopyFile {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopyFile.class);

    /** The file's name in the log directory. */
    public static final String NAME = "metadata-copy";

    /** The last copy that was replaced although it had topics that the quorum lacked. */
    static final String FORMER_NAME = NAME + ".former";

    /** Identifies the last state of the quorum that had gone back behind the copy. */
    private static final String REFUSED_NAME = NAME + ".refused";

    private final FileStore store;
    private ClusterImage written = ClusterImage.empty();
    private boolean isWritable;
    private boolean keepsPresentFile;

    MetadataCopyFile(FileStore store) {
        this.store = store;
    }

    /** Returns the copy in a log directory. Returns empty if there is none, and also logs why if it cannot be used. */
    public static Optional<MetadataBackup> read(FileStore store) throws IOException {
        if (!store.exists(NAME)) {
            return Optional.empty();
        }
        byte[] content;
        try {
            content = AtomicFileIo.readOrEmpty(store, NAME);
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE) {
                throw failed;
            }
            return ignored(DiskFault.describe(failed));
        }
        try {
            return Optional.of(MetadataBackup.read(store + "/" + NAME, new ByteArrayInputStream(content)));
        } catch (IOException unusable) {
            return ignored(unusable.getMessage());
        }
    }

    private static Optional<MetadataBackup> ignored(String reason) {
        LOG.warn("a copy of the metadata is ignored: {}", reason);
        return Optional.empty();
    }

    /** Makes the next write keep the present file as {@link #FORMER_NAME}, in case the quorum is the one that is wrong. */
    void keepPresentFile() {
        keepsPresentFile = true;
    }

    /** Records durably that the quorum in this state lacks changes which the copy has. */
    void refuse(String state) throws IOException {
        AtomicFileIo.replaceText(store, REFUSED_NAME, state);
    }

    boolean hasRefused(String state) throws IOException {
        return AtomicFileIo.readText(store, REFUSED_NAME).equals(state);
    }

    void beginWriting() {
        isWritable = true;
    }

    /** Writes the image, durably, unless the file lists the partition. So many new logs share one write. */
    void require(PartitionId id, ClusterImage image, long wallMs) throws IOException {
        if (written.hostedPartition(id).isEmpty()) {
            write(image, wallMs);
        }
    }

    /** Writes the image, durably, unless the file has it or a later one. */
    void write(ClusterImage image, long wallMs) throws IOException {
        if (isWritable && !image.isUnconfirmed() && image.index() > written.index()) {
            if (keepsPresentFile && store.exists(NAME)) {
                AtomicFileIo.replacePrivate(store, FORMER_NAME, AtomicFileIo.readOrEmpty(store, NAME));
            }
            keepsPresentFile = false;
            AtomicFileIo.replacePrivate(store, NAME, new MetadataBackup(image, wallMs).toBytes());
            written = image;
        }
    }
}
