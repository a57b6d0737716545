package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.WholeFile;
import io.lograft.broker.log.journal.JournalId;
import io.lograft.broker.log.journal.JournalMark;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** What is kept of a log that restored metadata do not know. */
final class UnclaimedLogsTest {
    private static final JournalMark MARK = new JournalMark(0, new JournalId(1), 1);

    private final HostFixture.TestDisk disk = new HostFixture.TestDisk(1);
    private final FaultyFileStore files = disk.files;

    @Test
    void aLogIsKeptWithTheJournalThatItReliesOn() throws IOException {
        ClusterImage image = ClusterImage.empty();
        try (LogStorage storage = LogStorage.open(HostFixture.SELF, disk)) {
            storage.directory()
                    .createPartition(
                            new TopicPartition("orders", 0), new TopicId(1, 1), FlushMode.COMMIT, LogConfig.DEFAULTS)
                    .abandon();
            WholeFile.replaceText(files, "orders-0/" + MARK.fileName(), "");
            WholeFile.replaceText(files, MARK.journal().fileName(), "its records");
            WholeFile.replaceText(files, new JournalId(2).fileName(), "other records");

            UnclaimedLogs.keep(storage, image, HostFixture.SELF);
        }

        String place = "unclaimed/" + image.index();
        assertThat(files.list(place)).containsExactly(MARK.journal().fileName(), "orders-0");
        assertThat(files.list(place + "/orders-0")).contains("00000000000000000000.log", MARK.fileName());
    }
}
