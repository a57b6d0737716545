package io.lograft.it.released;

import static io.lograft.it.released.StoredVoters.LAGGING;
import static io.lograft.it.released.StoredVoters.PARTITIONS;
import static io.lograft.it.released.StoredVoters.RECORDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.ratis.RaftLogAndStoreReader;
import io.lograft.metadata.ratis.RaftLogAndStoreReader.RaftEntry;
import io.lograft.metadata.ratis.RaftLogAndStoreReader.StoredRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Today's brokers open {@link StoredVoters}. The Raft log holds commands, so the voter that lags decides the missing ones with
 * today's code. It must arrive at the metadata that the released code has stored on the other two.
 *
 * <p>The brokers get other addresses than they had, as an edit of {@code metadata.voters} allows.
 */
@Tag("upgrade")
class LaggingVoterTest {
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @TempDir
    Path recording;

    @Test
    void aVoterOfAnOldReleaseCatchesUp() throws Exception {
        open(new StoredVoters(StoredVoters.FOUNDER));
    }

    @Test
    @Tag("long")
    void aVoterOfANewerReleaseWithTheOldMetadataVersionCatchesUp() throws Exception {
        open(new StoredVoters(Release.of("0.8.0")));
    }

    private void open(StoredVoters stored) throws Exception {
        if (Boolean.getBoolean("lograft.rewrite") && !Files.exists(stored.archive())) {
            stored.record(recording);
        }
        stored.unpack(directory);
        long lastKnown = raftLog(LAGGING).getLast().index();
        assertThat(raftLog(1))
                .filteredOn(entry -> entry.index() > lastKnown)
                .extracting(RaftEntry::type)
                .as("the commands that the lagging voter lacks")
                .contains("RegisterBroker", "UnfenceBroker", "AlterIsr", "CreateTopic", "DeleteTopic", "AlterTopic");

        brokers.start(directory, StoredVoters.settings());

        operator.sees("cluster describe", " 0 under-replicated, 0 offline");
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        awaitAgreement();
        assertThat(operator.runs("cluster describe")).contains("voters 1,2,3");
        checkContent();
        operator.awaitsHealth();
    }

    private void awaitAgreement() throws IOException {
        Eventually.holds(Operator.WAIT, "the voters have stored the same metadata", () -> {
            List<StoredRecord> lagging = store(LAGGING);
            return store(1).equals(lagging) && store(2).equals(lagging);
        });
        assertThat(store(LAGGING)).anyMatch(record -> record.text().contains("later"));
    }

    /** Each broker leads one partition of {@code orders}, so one is read from the replica that lagged. */
    private void checkContent() {
        assertThat(operator.runs("topic list")).contains("orders", "later").doesNotContain("gone");
        assertThat(operator.runs("topic describe orders")).contains("max.message.bytes=2222");
        assertThat(operator.runs("topic describe later")).contains("cleanup.policy=compact");
        assertThat(operator.runs("broker config")).containsPattern("log.segment.bytes\\W+33554432");
        assertThat(operator.runs("consume later --from-beginning --until-end")).contains("value");

        operator.runs("topic elect-leader orders");
        operator.sees("topic describe orders -o json", "\"leader\":" + LAGGING);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(operator.runs("consume orders --from-beginning --until-end --partition " + partition)
                            .lines())
                    .isEqualTo(IntStream.rangeClosed(1, RECORDS)
                            .mapToObj(Integer::toString)
                            .toList());
            operator.sees("group describe billing", "orders +" + partition + " +" + 2 * RECORDS / 3 + " ");
        }
    }

    private List<StoredRecord> store(int id) throws IOException {
        List<StoredRecord> records = new ArrayList<>();
        RaftLogAndStoreReader.readStore(
                brokers.metadataDirectory(id).resolve("store").toString(), records::add);
        return records;
    }

    /** Returns the entries in the order of their indexes. */
    private List<RaftEntry> raftLog(int id) throws IOException {
        List<RaftEntry> entries = new ArrayList<>();
        try (Stream<Path> files = Files.walk(ClusterProcesses.home(directory, id))) {
            for (String file : files.map(Path::toString)
                    .filter(RaftLogAndStoreReader::isRaftLog)
                    .toList()) {
                RaftLogAndStoreReader.readRaftLog(file, entries::add);
            }
        }
        entries.sort(Comparator.comparingLong(RaftEntry::index));
        return entries;
    }
}
