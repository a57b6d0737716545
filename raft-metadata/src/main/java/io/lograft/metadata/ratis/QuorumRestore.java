package io.lograft.metadata.ratis;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.UnknownMetadataFormatException;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Recovers from the loss of the metadata quorum, by creating a new single-voter quorum from the old metadata. It works
 * on the directory of a stopped broker.
 */
public final class QuorumRestore {
    private static final long TERM = 1;

    private QuorumRestore() {}

    /**
     * Returns all metadata that a voter has: its store plus the later entries of its log, which a majority may have
     * committed.
     */
    public static MetadataBackup salvage(QuorumConfig config) throws IOException {
        if (!QuorumDirectory.isPresent(config.dir())) {
            throw nothingIn(config);
        }
        QuorumDirectory directory =
                QuorumDirectory.open(config.dir(), config.self().broker());
        RaftLogRecovery.cutTornEntry(directory.raftDir());
        Map<Long, LogEntryProto> entries = new HashMap<>();
        long timeMs = Files.getLastModifiedTime(config.dir()).toMillis();
        for (Path file : RaftLogRecovery.files(directory.raftDir())) {
            timeMs = Math.max(timeMs, Files.getLastModifiedTime(file).toMillis());
            RaftLogAndStoreReader.readEntries(file.toString(), entry -> entries.put(entry.getIndex(), entry));
        }
        try (MetadataStore store = MetadataStore.open(directory.storeDir())) {
            ClusterImage image = MetadataStateMachine.load(store);
            for (long index = store.position().index() + 1; entries.containsKey(index); index++) {
                if (entries.get(index).hasStateMachineLogEntry()) {
                    MetadataCommand command =
                            MetadataCommandCodec.fromBytes(MetadataStateMachine.commandBytes(entries.get(index)));
                    image = image.apply(
                            index,
                            MetadataCommandDispatcher.decide(image, index, command)
                                    .records());
                }
            }
            if (image.clusterId().isEmpty()) {
                throw nothingIn(config);
            }
            return new MetadataBackup(MetadataStateMachine.requireKnown(image), timeMs);
        } catch (UnknownMetadataFormatException later) {
            throw new IOException(config.dir() + ": " + later.getMessage(), later);
        }
    }

    private static IOException nothingIn(QuorumConfig config) {
        return new IOException(
                config.dir() + " has no metadata; use another voter, or a backup with \"lograft metadata restore\"");
    }

    /**
     * Sets aside the directory's content, and makes it the only voter of a quorum that begins with this image. The Raft
     * group is a new one, so no voter of the former quorum can take part in it.
     */
    public static void bootstrap(QuorumConfig config, ClusterImage image) throws IOException {
        // Under a name of its own, as a second try must not delete the files that the first one set aside.
        QuorumDirectory directory =
                QuorumDirectory.open(config.dir(), config.self().broker()).renew("before-" + image.index());
        List<Voter> alone = List.of(new Voter(config.self(), directory.directoryId()));
        Path group = directory.raftDir().resolve(directory.groupOf(alone).toString());
        MetadataStore.Position position = new MetadataStore.Position(TERM, image.index(), image.index());
        try (MetadataStore store = MetadataStore.open(directory.storeDir())) {
            store.write(position, MetadataStateMachine.changes(image.toRecords()));
            store.checkpoint(
                    Files.createDirectories(group.resolve("sm")).resolve(RaftSnapshotStorage.nameOf(position)));
        }
        // Ratis resumes from a checkpoint only if the directory records a term.
        Files.writeString(
                Files.createDirectories(group.resolve("current")).resolve("raft-meta"),
                "term=" + TERM + "\nvotedFor=\n");
        RaftSnapshotStorage.forceTree(config.dir());
        directory.form(alone);
    }
}
