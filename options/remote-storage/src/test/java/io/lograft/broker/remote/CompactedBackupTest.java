package io.lograft.broker.remote;

import static io.lograft.broker.remote.TieredBroker.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The copy of a compacted partition in the store. */
final class CompactedBackupTest {
    private final TieredBroker broker = new TieredBroker(UploadTest.TIERED);

    @BeforeEach
    void compactWithoutDelay() {
        broker.cleanUpBy(TieredBroker.COMPACTED);
    }

    @Test
    void theBrokerKeepsEveryRecordAndRefillsAnEmptyLeader() {
        broker.write(50);
        broker.assertSwept();
        assertThat(broker.log().logStartOffset()).isZero();

        broker.loseDisk();
        broker.pass(3_000);
        broker.store.refuses = call -> true;

        assertThat(broker.readFrom(0)).isEqualTo(range(0, 50));
    }

    @Test
    void aRefillBringsNoDeletedRecordsBack() throws IOException {
        broker.write(50);
        broker.pass(3_000);
        broker.store.refuses = call -> true;
        broker.loseDisk();
        // As if a power cut had left the log's start, which a deletion had raised, and none of its records.
        broker.log().startOver(20, 0, List.of());
        broker.store.refuses = call -> false;
        broker.pass(8_000);

        assertThat(broker.log().logStartOffset()).isEqualTo(20);
        assertThat(broker.readFrom(20)).isEqualTo(range(20, 50));
    }

    @Test
    void theBackupStaysWithinTwiceTheCompactedLog() throws IOException {
        for (int round = 0; round < 4; round++) {
            broker.write(60);
            broker.compact();
        }
        broker.assertSwept();

        assertThat(broker.pointer().extent().sizeBytes())
                .isLessThanOrEqualTo(2 * broker.log().sizeBytes())
                .isLessThan(8_000);
        assertThat(broker.pointer().extent().endOffset()).isEqualTo(240);
    }

    @Test
    void anUploadThatCompactionOvertakesIsCommittedOnlyWithTheNewerValues() throws IOException {
        broker.write(3);
        broker.pass(3_000);
        broker.isStalling = true;
        broker.write(3);
        broker.pass(3_000);
        broker.write(40);
        broker.compact();
        List<Long> committedEnds = new ArrayList<>();
        broker.dropsCommand = command -> {
            if (command instanceof MetadataCommand.CommitRemoteLog(var leader, var epoch, var pointer)) {
                committedEnds.add(pointer.extent().endOffset());
            }
            return false;
        };

        broker.isStalling = false;
        broker.stalled.forEach(Runnable::run);
        broker.pass(10_000);

        assertThat(committedEnds.getFirst())
                .isGreaterThanOrEqualTo(broker.log().compactionReach())
                .isGreaterThan(6);
    }

    @Test
    void aValueWhoseTombstoneWasNeverUploadedDoesNotComeBack() throws IOException {
        broker.write(TieredBroker.batch(BatchOptions.plain(Compression.NONE), TieredBroker.BEGIN_MS, "gone"));
        broker.pass(3_000);
        broker.store.refuses = call -> true;
        BatchBuilder tombstone = new BatchBuilder(1024);
        tombstone.append(TieredBroker.BEGIN_MS, "gone".getBytes(StandardCharsets.UTF_8), null);
        broker.write(ByteBuffer.wrap(tombstone.build(BatchOptions.plain(Compression.NONE))));
        for (int round = 0; round < 3; round++) {
            broker.write(20);
            broker.compact();
        }
        List<Long> kept = broker.readFrom(0);
        assertThat(kept).doesNotContain(0L, 1L);
        broker.store.refuses = call -> false;
        broker.assertSwept();

        broker.loseDisk();
        broker.pass(3_000);

        assertThat(broker.readFrom(0)).isEqualTo(kept);
    }
}
