package io.lograft.metadata.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a stopped voter's files into the state of their {@link VoterRecoveryPlan}, so that the Raft library (Ratis) can
 * start from them. Replaced files are moved to {@code damaged/}, which keeps those of the last repair. A crash at any
 * point leaves files that lead to the same state. Used by the thread that starts the voter.
 */
final class VoterRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(VoterRecovery.class);

    private final VoterFiles files;
    private final VoterSurvey survey;
    private final VoterRecoveryPlan plan;
    private boolean hasReplacedFiles;

    private VoterRecovery(VoterFiles files) throws IOException {
        this.files = files;
        this.survey = VoterSurvey.of(files);
        this.plan = VoterRecoveryPlan.of(survey);
    }

    /**
     * Repairs the files of a voter that has voted before, and returns how far they may be believed.
     *
     * @param founders the voters, unless the files name others
     * @throws IOException if entries are lost and there is no other voter; nothing is changed then
     */
    static VoterRestartGate.Doubt recover(VoterFiles files, Voter self, List<Voter> founders) throws IOException {
        Path lockFile = Files.createDirectories(files.group()).resolve("in_use.lock");
        try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            if (lock == null) {
                throw new IOException(files.dir() + " is in use by another process");
            }
            return new VoterRecovery(files).run(self, founders);
        }
    }

    private VoterRestartGate.Doubt run(Voter self, List<Voter> founders) throws IOException {
        survey.damage().forEach(LOG::warn);
        boolean isAllGone = survey.term().isEmpty() && plan.lastIndex() < 0;
        if (plan.hasLostEntries() || isAllGone) {
            markLoss(self, founders);
        }
        repairStore();
        repairLog();
        repairVote();
        repairConfiguration();
        return Files.exists(files.lossMark()) ? VoterRestartGate.Doubt.LOSS : VoterRestartGate.Doubt.RESTART;
    }

    private void markLoss(Voter self, List<Voter> founders) throws IOException {
        String loss = "the metadata log of voter " + self.address().broker() + " in " + files.dir()
                + " is damaged: its entries from index " + (plan.lastIndex() + 1) + " on are lost";
        List<Voter> voters = RaftGroupMapper.votersIn(configuration()).orElse(founders);
        if (voters.stream().allMatch(self::isSameMember)) {
            throw new IOException(loss + ", and there is no other voter. To continue with the copy in the log"
                    + " directories: lograft metadata recover");
        }
        LOG.warn("{}. It does not vote until the other voters have refilled it", loss);
        VoterFiles.replace(files.lossMark(), new byte[0]);
    }

    private void repairStore() throws IOException {
        if (!plan.isBaseInStore()) {
            if (survey.store().isEmpty()) {
                setAside(files.store());
            }
            if (survey.checkpoint().isPresent()) {
                survey.checkpoint().get().folder().restoreTo(files.store());
            }
        }
        for (CheckpointFolder damaged : survey.damagedCheckpoints()) {
            setAside(damaged.path());
        }
        if (plan.needsCheckpoint()) {
            try (MetadataStore store = MetadataStore.open(files.store())) {
                CheckpointFolder.create(store, files.checkpoints());
            }
        }
    }

    private void repairLog() throws IOException {
        if (plan.keepsLogFiles()) {
            storeAgain(survey.log().getLast());
            return;
        }
        Path rebuilt = Files.createDirectories(files.log())
                .resolve(RaftLogFile.openName(plan.base().index() + 1));
        if (!plan.entries().isEmpty()) {
            VoterFiles.replace(rebuilt, RaftLogFile.contentOf(plan.entries()));
        }
        for (RaftLogFile file : survey.log()) {
            if (plan.entries().isEmpty() || !file.path().equals(rebuilt)) {
                setAside(file.path());
            }
        }
        if (!survey.log().isEmpty()) {
            LOG.warn(
                    "the Raft log in {} was damaged or behind the store. It is rebuilt, and ends at index {}",
                    files.log(),
                    plan.lastIndex());
        }
    }

    /**
     * Writes the whole entries of the newest file again, and drops the rest. Ratis counts all entries that it finds as
     * fsynced, but after a kill or a failed write they may be only in the page cache. An fsync alone would not do, because
     * Linux marks a page as clean when it has failed to store it. The write is in place, so it needs no free space.
     */
    private void storeAgain(RaftLogFile file) throws IOException {
        if (file.condition() == RaftLogFile.Condition.TORN) {
            LOG.warn("{}: the write after index {} was not finished, and is truncated", file.path(), plan.lastIndex());
            if (!file.entries().isEmpty() && file.entries().getLast().index() > plan.lastIndex()) {
                keepCopy(file);
            }
        }
        ByteBuffer whole = ByteBuffer.wrap(RaftLogFile.contentOf(file.entries()), 0, file.wholeBytes());
        try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
            while (whole.hasRemaining()) {
                channel.write(whole);
            }
            channel.truncate(file.wholeBytes());
            channel.force(true);
        }
    }

    /** A disk fault can look like an unfinished write, so the intact entries after its gap are kept if there is room. */
    private void keepCopy(RaftLogFile file) {
        String dropped = file.path() + " has intact entries after the gap, up to index "
                + file.entries().getLast().index();
        try {
            LOG.warn("{}; a copy of it is {}", dropped, Files.copy(file.path(), placeAmongDamaged(file.path())));
        } catch (IOException failed) {
            LOG.warn("{}; it could not be copied: {}", dropped, failed.toString());
        }
    }

    /**
     * Raises the saved term to that of the last entry. It is also behind if Ratis has failed to save a term, because
     * Ratis then takes the leader's next entries all the same. The vote itself is not needed, because {@link
     * VoterRestartGate} allows none in a term that others have seen.
     */
    private void repairVote() throws IOException {
        if (survey.term().orElse(-1) < plan.lastTerm()) {
            LOG.warn("{} is missing, damaged or out of date, and is written again", files.vote());
            files.writeTerm(plan.lastTerm());
        }
    }

    /** Ratis takes later configurations from the log. */
    private void repairConfiguration() throws IOException {
        ByteString configuration = configuration();
        if (configuration.isEmpty()) {
            setAside(files.configuration());
        } else if (!configuration.equals(survey.configuration())) {
            VoterFiles.replace(files.configuration(), configuration.toByteArray());
        }
    }

    /** Returns the configuration of the base. Without one, as in a store of an earlier version, Ratis' file counts. */
    private ByteString configuration() {
        Optional<MetadataStore.Header> base =
                plan.isBaseInStore() ? survey.store() : survey.checkpoint().map(VoterSurvey.Checkpoint::header);
        return Stream.concat(base.map(MetadataStore.Header::configuration).stream(), Stream.of(survey.configuration()))
                .filter(entry -> RaftGroupMapper.votersIn(entry).isPresent())
                .findFirst()
                .orElse(ByteString.EMPTY);
    }

    private void setAside(Path path) throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        Files.move(path, placeAmongDamaged(path), StandardCopyOption.ATOMIC_MOVE);
        VoterFiles.force(path.getParent());
    }

    private Path placeAmongDamaged(Path path) throws IOException {
        if (!hasReplacedFiles) {
            hasReplacedFiles = true;
            VoterFiles.deleteTree(files.damaged());
            Files.createDirectories(files.damaged());
        }
        return files.damaged().resolve(path.getFileName());
    }
}
