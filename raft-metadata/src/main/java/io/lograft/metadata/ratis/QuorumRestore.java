package io.lograft.metadata.ratis;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.UnknownMetadataFormatException;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.ClusterImage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Recovers from the loss of the metadata quorum, by creating a new single-voter quorum from the old metadata. It works
 * on the directory of a stopped broker.
 */
public final class QuorumRestore {
    private static final long TERM = 1;

    private QuorumRestore() {}

    /**
     * Returns the metadata that a voter would start with, and those of its later entries, which a majority may have
     * committed. Returns empty if its directory has none.
     */
    public static Optional<MetadataBackup> salvage(QuorumConfig config) throws IOException {
        Optional<VoterFiles> files = VoterFiles.findIn(config.dir());
        if (files.isEmpty()) {
            return Optional.empty();
        }
        VoterSurvey survey = VoterSurvey.of(files.get());
        VoterRecoveryPlan plan = VoterRecoveryPlan.of(survey);
        long timeMs = Files.getLastModifiedTime(config.dir()).toMillis();
        for (RaftLogFile file : survey.log()) {
            timeMs = Math.max(timeMs, Files.getLastModifiedTime(file.path()).toMillis());
        }
        try {
            List<byte[]> values = new ArrayList<>();
            if (plan.base().imageIndex() > 0) {
                MetadataStore.read(
                        plan.isBaseInStore()
                                ? files.get().store()
                                : survey.checkpoint().orElseThrow().folder().path(),
                        values::add);
            }
            ClusterImage image = MetadataStateMachine.imageOf(plan.base(), values);
            for (RaftLogFile.Entry entry : plan.entries()) {
                if (entry.proto().hasStateMachineLogEntry()) {
                    MetadataCommand command =
                            MetadataCommandCodec.fromBytes(MetadataStateMachine.commandBytes(entry.proto()));
                    image = image.apply(
                            entry.index(),
                            LogEntryDecider.decide(image, entry.index(), command)
                                    .records());
                }
            }
            return image.clusterId().isEmpty()
                    ? Optional.empty()
                    : Optional.of(new MetadataBackup(MetadataStateMachine.requireKnown(image), timeMs));
        } catch (UnknownMetadataFormatException later) {
            throw new IOException(config.dir() + ": " + later.getMessage(), later);
        }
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
        VoterFiles files = new VoterFiles(config.dir(), directory.groupOf(alone));
        try (MetadataStore store = MetadataStore.open(files.store())) {
            store.write(
                    new MetadataStore.Position(TERM, image.index(), image.index()),
                    MetadataStateMachine.changes(image.toRecords()));
            CheckpointFolder.create(store, files.checkpoints());
        }
        // Ratis resumes from a checkpoint only if the directory records a term.
        files.writeTerm(TERM);
        VoterFiles.forceTree(config.dir());
        directory.form(alone);
    }
}
