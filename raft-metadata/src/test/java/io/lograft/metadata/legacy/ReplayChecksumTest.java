package io.lograft.metadata.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.ratis.LogEntryDecider;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The commands of a stored Raft log must lead to the same bytes for ever. The reader of old logs wraps today's handlers, so a
 * change of those can change the replay at any version. It then needs a correction in this package, and never new checksums.
 */
final class ReplayChecksumTest {
    private static final int RUNS = 12;
    private static final int STEPS = 600;

    /** The checksums come from handlers that had the rules of each version built in. */
    @ParameterizedTest
    @CsvSource({
        "1, 3218273340",
        "2, 3987903125",
        "3, 161925288",
        "4, 2458577537",
        "5, 3410425259",
        "6, 1959454163",
        "7, 2989490084",
        "8, 352022763",
        "9, 1434937984",
        "10, 1952992557",
        "11, 3783372208"
    })
    @Tag("slow")
    void randomLogsLeadToTheSameRecords(int version, long expected) {
        CRC32 checksum = new CRC32();
        for (int run = 0; run < RUNS; run++) {
            new RandomLog(run, version, (image, command) -> {
                        List<MetadataRecord> records = LogEntryDecider.decide(image, image.index() + 1, command)
                                .records();
                        records.forEach(record -> checksum.update(MetadataRecordCodec.toBytes(record)));
                        return records;
                    })
                    .run(STEPS);
        }
        assertThat(checksum.getValue()).isEqualTo(expected);
    }
}
