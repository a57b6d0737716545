package io.lograft.metadata.ratis;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * What a stopped voter's files hold. Reading it changes nothing.
 *
 * @param store empty if the live store is missing or damaged
 * @param checkpoint the newest intact one
 * @param damagedCheckpoints those that are newer than that
 * @param term by the file of the vote; empty if that is missing or unreadable
 * @param configuration the content of Ratis' file with the last configuration; empty if that is missing
 * @param damage a sentence about each store or checkpoint that cannot be read
 */
record VoterSurvey(
        Optional<MetadataStore.Header> store,
        Optional<Checkpoint> checkpoint,
        List<CheckpointFolder> damagedCheckpoints,
        List<RaftLogFile> log,
        OptionalLong term,
        ByteString configuration,
        List<String> damage) {

    record Checkpoint(CheckpointFolder folder, MetadataStore.Header header) {}

    static VoterSurvey of(VoterFiles files) throws IOException {
        List<String> damage = new ArrayList<>();
        Optional<MetadataStore.Header> store = Optional.empty();
        try {
            if (Files.exists(files.store())) {
                store = Optional.of(MetadataStore.read(files.store(), value -> {}));
            }
        } catch (DamagedStoreException damaged) {
            damage.add(damaged.getMessage());
        }
        Optional<Checkpoint> checkpoint = Optional.empty();
        List<CheckpointFolder> damagedCheckpoints = new ArrayList<>();
        for (CheckpointFolder folder :
                CheckpointFolder.listIn(files.checkpoints()).reversed()) {
            try {
                checkpoint = Optional.of(new Checkpoint(folder, folder.verify()));
                break;
            } catch (DamagedStoreException damaged) {
                damage.add(damaged.getMessage());
                damagedCheckpoints.add(folder);
            }
        }
        List<RaftLogFile> log = new ArrayList<>();
        for (Path file : RaftLogFile.listIn(files.log())) {
            log.add(RaftLogFile.read(file));
        }
        return new VoterSurvey(
                store,
                checkpoint,
                damagedCheckpoints,
                log,
                termIn(files.vote()),
                contentOf(files.configuration()),
                damage);
    }

    private static OptionalLong termIn(Path file) throws IOException {
        try {
            Properties vote = new Properties();
            vote.load(new StringReader(contentOf(file).toStringUtf8()));
            return vote.containsKey("votedFor")
                    ? OptionalLong.of(Long.parseLong(vote.getProperty("term")))
                    : OptionalLong.empty();
        } catch (IllegalArgumentException malformed) {
            return OptionalLong.empty();
        }
    }

    private static ByteString contentOf(Path file) throws IOException {
        return Files.exists(file) ? ByteString.copyFrom(Files.readAllBytes(file)) : ByteString.EMPTY;
    }
}
