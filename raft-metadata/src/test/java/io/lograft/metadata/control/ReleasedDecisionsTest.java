package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.ImageDigest;
import io.lograft.metadata.ratis.LogEntryDecider;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.UUID;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * At metadata version 10, a voter must decide and encode exactly as one of 0.8.0 does. Each voter decides the commands of the
 * Raft log by itself, also those from before an upgrade, and the voters compare digests of their encoded metadata. So a new
 * rule or field needs a new metadata version. {@link LegacyElectionTest} does the same for the elections of older versions.
 */
final class ReleasedDecisionsTest {
    private static final int VERSION = 10;
    private static final int RUNS = 60;
    private static final int STEPS = 1_500;

    /** Of the encoded commands, of the encoded records that they lead to, and of the digests that the voters compare. */
    record Checksums(long commands, long records, long digests) {}

    /** The numbers are what {@link #checksums} returns with the classes of 0.8.0. */
    @Test
    @Tag("slow")
    void randomCommandsLeadToTheReleasedBytes() {
        assertThat(checksums()).isEqualTo(new Checksums(881_027_058L, 2_816_768_539L, 2_601_971_718L));
    }

    static Checksums checksums() {
        Voter voter = new Voter();
        for (int run = 0; run < RUNS; run++) {
            Random random = new Random(run);
            // Every third cluster was upgraded, and so lacks the defaults of new clusters.
            voter.form(run % 3 != 0);
            for (int step = 0; step < STEPS; step++) {
                voter.decide(
                        step % 50 == 49
                                ? RandomCommands.judge(random, voter.image)
                                : RandomCommands.command(random, voter.image, VERSION));
                if (step % 100 == 99) {
                    voter.digest();
                }
            }
        }
        return new Checksums(voter.commands.getValue(), voter.records.getValue(), voter.digests.getValue());
    }

    private static final class Voter {
        final CRC32 commands = new CRC32();
        final CRC32 records = new CRC32();
        final CRC32 digests = new CRC32();
        ClusterImage image;

        void form(boolean isNewCluster) {
            image = ClusterImage.empty();
            decide(new MetadataCommand.FormCluster("test-cluster", 1));
            decide(new MetadataCommand.RaiseMetadataVersion(VERSION, isNewCluster));
            for (int id = 1; id <= 3; id++) {
                decide(MetadataWorld.registration(id, "test-cluster", MetadataWorld.directory(id), true));
            }
        }

        void decide(MetadataCommand command) {
            long index = image.index() + 1;
            byte[] entry = MetadataCommandCodec.toBytes(repeatable(command, index));
            MetadataCommandResult decision =
                    LogEntryDecider.decide(image, index, MetadataCommandCodec.fromBytes(entry));
            commands.update(entry);
            decision.records().forEach(record -> records.update(MetadataRecordCodec.toBytes(record)));
            image = image.apply(index, decision.records());
        }

        void digest() {
            long hash = ImageDigest.hashOf(image.toRecords());
            digests.update(ByteBuffer.allocate(Long.BYTES).putLong(hash).array());
        }

        /** A drawn registration has another incarnation in each JVM. */
        private static MetadataCommand repeatable(MetadataCommand command, long index) {
            return command instanceof MetadataCommand.RegisterBroker drawn
                    ? new MetadataCommand.RegisterBroker(
                            drawn.id(),
                            new UUID(drawn.id().value(), index),
                            drawn.clusterId(),
                            drawn.address(),
                            drawn.directories(),
                            drawn.isComplete(),
                            drawn.replaceLive())
                    : command;
        }
    }
}
