package io.lograft.broker.app.member;

import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the last known voters of the metadata quorum in a file. After a restart the broker also looks for the
 * controller at these addresses, so it finds its cluster even if all brokers in its {@code metadata.voters} have been
 * replaced. Used by one thread.
 */
public final class KnownVotersFile {
    private static final Logger LOG = LoggerFactory.getLogger(KnownVotersFile.class);
    private static final String FILE = "known-voters";

    private final Path file;
    private final List<VoterAddress> configured;
    private List<VoterAddress> stored;

    /** Reads the file in the broker's metadata directory, if there is one. */
    public KnownVotersFile(Path metadataDirectory, List<VoterAddress> configured) {
        this.file = metadataDirectory.resolve(FILE);
        this.configured = configured;
        this.stored = read(file);
    }

    /** The file is only a hint, so a broker starts without it if it is damaged. */
    private static List<VoterAddress> read(Path file) {
        try {
            return Files.exists(file)
                    ? VoterAddress.parseList(Files.readString(file).strip())
                    : List.of();
        } catch (IOException | IllegalArgumentException unreadable) {
            LOG.warn("ignoring {}: {}", file, unreadable.getMessage());
            return List.of();
        }
    }

    /** Where the controller may be: the configured voters, and the remembered ones. */
    public List<VoterAddress> all() {
        return Stream.concat(configured.stream(), stored.stream()).distinct().toList();
    }

    /** Writes the voters to the file, unless the configuration already lists them all. Blocks. */
    public void store(List<VoterAddress> voters) {
        List<BrokerId> named = configured.stream().map(VoterAddress::broker).toList();
        if (voters.isEmpty()
                || voters.equals(stored)
                || (stored.isEmpty()
                        && voters.stream().map(VoterAddress::broker).allMatch(named::contains))) {
            return;
        }
        try {
            Path next = Files.createDirectories(file.getParent()).resolve(FILE + ".new");
            String text = voters.stream().map(VoterAddress::toString).collect(Collectors.joining(",", "", "\n"));
            Files.writeString(
                    next,
                    text,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            stored = voters;
        } catch (IOException failed) {
            LOG.warn("cannot write {}, so keep metadata.voters up to date: {}", file, failed.toString());
        }
    }
}
