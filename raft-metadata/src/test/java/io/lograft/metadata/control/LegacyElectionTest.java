package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.LogEntryDecider;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** At a released metadata version, commands must change partitions exactly as they did in its release. */
class LegacyElectionTest {
    private static final int RUNS = 60;
    private static final int STEPS = 1_500;

    /** The checksums are what {@link #checksum} returns with the classes of 0.6.0 and of 0.7.0. */
    @ParameterizedTest
    @CsvSource({"8, 2521305771", "9, 1649618150"})
    @Tag("slow")
    void randomCommandsLeadToTheReleasedPartitionRecords(int metadataVersion, long released) {
        assertThat(checksum(metadataVersion)).isEqualTo(released);
    }

    static long checksum(int metadataVersion) {
        CRC32 checksum = new CRC32();
        for (int run = 0; run < RUNS; run++) {
            Random random = new Random(run);
            MetadataWorld world = new MetadataWorld();
            world.submit(new MetadataCommand.FormCluster("test-cluster", 1));
            List.of(1, 2, 3).forEach(world::start);
            world.submit(new MetadataCommand.RaiseMetadataVersion(run % 3 == 0 ? 1 : metadataVersion, false));
            ClusterImage image = world.image();
            for (int step = 0; step < STEPS; step++) {
                MetadataCommand command = step % 50 == 49
                        ? RandomCommands.judge(random, image)
                        : RandomCommands.command(random, image, metadataVersion);
                List<MetadataRecord> records = LogEntryDecider.decide(image, image.index() + 1, command)
                        .records();
                records.stream()
                        .filter(MetadataRecord.PartitionRecord.class::isInstance)
                        .forEach(record -> checksum.update(MetadataRecordCodec.toBytes(record)));
                image = image.apply(image.index() + 1, records);
            }
        }
        return checksum.getValue();
    }
}
