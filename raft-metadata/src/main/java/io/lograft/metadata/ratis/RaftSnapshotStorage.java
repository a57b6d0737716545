package io.lograft.metadata.ratis;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;

/**
 * Offers the checkpoints of the metadata store to the Raft library (Ratis) as snapshots. A checkpoint is verified before
 * it is sent, and again before it replaces the receiver's state, so damage never spreads to a second voter. When Ratis
 * installs a snapshot from another voter, it replaces the whole folder of checkpoints.
 *
 * <p>Any thread may call {@link #getLatestSnapshot} and {@link #verify}. The other methods run on the Ratis apply thread.
 */
final class RaftSnapshotStorage implements StateMachineStorage {
    /** Ratis asks for the files of a snapshot once for each chunk that it sends. */
    private static final long VERIFIED_NS = TimeUnit.SECONDS.toNanos(2);

    private final Consumer<DamagedStoreException> damage;
    private volatile Path dir;
    private volatile Path receivedDir;
    private volatile Snapshot latest;

    RaftSnapshotStorage(Consumer<DamagedStoreException> damage) {
        this.damage = damage;
    }

    private final class Snapshot extends FileListSnapshotInfo {
        private final CheckpointFolder checkpoint;
        private volatile long verifiedUntilNs = System.nanoTime();

        private Snapshot(CheckpointFolder checkpoint) throws IOException {
            // Without digests: the sender computes them.
            super(
                    checkpoint.files().stream()
                            .map(file -> new FileInfo(file, null))
                            .toList(),
                    checkpoint.term(),
                    checkpoint.index());
            this.checkpoint = checkpoint;
        }

        /** Ratis calls this only to send the files. */
        @Override
        public List<FileInfo> getFiles() {
            if (System.nanoTime() - verifiedUntilNs >= 0) {
                try {
                    verify(checkpoint);
                } catch (IOException failed) {
                    throw new UncheckedIOException("the checkpoint " + checkpoint.path() + " is not sent", failed);
                }
                verifiedUntilNs = System.nanoTime() + VERIFIED_NS;
            }
            return super.getFiles();
        }
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        dir = Files.createDirectories(
                storage.getStorageDir().getStateMachineDir().toPath());
        receivedDir = storage.getStorageDir().getTmpDir().toPath();
        VoterFiles.deleteTree(receivedDir);
        refresh();
    }

    /** Lists the checkpoints on disk again. */
    void refresh() throws IOException {
        List<CheckpointFolder> checkpoints = CheckpointFolder.listIn(dir);
        latest = checkpoints.isEmpty() ? null : new Snapshot(checkpoints.getLast());
    }

    @Override
    public SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    Optional<CheckpointFolder> latest() {
        return Optional.ofNullable(latest).map(snapshot -> snapshot.checkpoint);
    }

    /** Reads a checkpoint, and reports its damage. One that was replaced meanwhile fails without a report. */
    void verify(CheckpointFolder checkpoint) throws IOException {
        try {
            checkpoint.verify();
        } catch (DamagedStoreException damaged) {
            if (latest().equals(Optional.of(checkpoint))) {
                damage.accept(damaged);
            }
            throw damaged;
        }
    }

    /** Creates a checkpoint of the store's current state. The log up to it may be deleted afterwards. */
    void create(MetadataStore store) throws IOException {
        CheckpointFolder.create(store, dir);
        refresh();
    }

    /**
     * Verifies the checkpoint that another voter has just sent, and fsyncs its files, which Ratis leaves in the page
     * cache. It is the one with the newest file, because a transfer that broke off leaves its files too.
     */
    void acceptReceived() throws IOException {
        acceptReceived(receivedDir);
    }

    static void acceptReceived(Path receivedDir) throws IOException {
        Optional<CheckpointFolder> received = Optional.empty();
        FileTime newest = FileTime.fromMillis(0);
        for (Path file : VoterFiles.tree(receivedDir)) {
            Optional<CheckpointFolder> folder = CheckpointFolder.parse(file.getParent());
            if (folder.isPresent() && Files.getLastModifiedTime(file).compareTo(newest) >= 0) {
                newest = Files.getLastModifiedTime(file);
                received = folder;
            }
        }
        try {
            received.orElseThrow(() -> new DamagedStoreException(receivedDir + " has no checkpoint", null))
                    .verify();
        } catch (IOException failed) {
            VoterFiles.deleteTree(receivedDir);
            throw failed;
        }
        VoterFiles.forceTree(receivedDir);
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        List<CheckpointFolder> checkpoints = CheckpointFolder.listIn(dir);
        int surplus = checkpoints.size() - Math.max(2, policy.getNumSnapshotsRetained());
        for (int i = 0; i < surplus; i++) {
            VoterFiles.deleteTree(checkpoints.get(i).path());
        }
    }

    @Override
    public void format() {
        // A fresh directory needs nothing: checkpoints come later.
    }

    @Override
    public File getSnapshotDir() {
        return null;
    }

    @Override
    public File getTmpDir() {
        return null;
    }
}
