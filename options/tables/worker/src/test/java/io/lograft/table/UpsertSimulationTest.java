package io.lograft.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.table.TablePartitionField;
import io.lograft.table.SourceDatabaseModel.SourceRow;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableLayout;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.iceberg.data.Record;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A table equals its source at the offsets that it stores, whatever happens to the workers. */
@Tag("seeded")
@Tag("slow")
class UpsertSimulationTest {
    private static final int STEPS = 25;

    static LongStream seeds() {
        return TestSeeds.of(4).stream();
    }

    @ParameterizedTest(name = "replay with -Dtests.seed={0}")
    @MethodSource("seeds")
    void theTableEqualsItsSourceAfterEachCommit(long seed) throws Exception {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        UpsertRig rig = rigOf(random);
        SourceDatabaseModel source = new SourceDatabaseModel(random, rig);
        List<IcebergRoundWriter.Written> frozen = new ArrayList<>();
        for (int step = 0; step < STEPS; step++) {
            IntStream.range(0, random.nextInt(20)).forEach(count -> source.change());
            int killAtWrite = random.nextInt(6) == 0 ? random.nextInt(8) : Integer.MAX_VALUE;
            AtomicInteger writes = new AtomicInteger();
            rig.setup.lake.isReadOnly = url -> writes.getAndIncrement() >= killAtWrite;
            try {
                work(random, rig, frozen);
            } catch (IOException | RuntimeException killed) {
                if (writes.get() <= killAtWrite) {
                    throw killed;
                }
            }
            rig.setup.lake.isReadOnly = url -> false;
            requireEqual(rig, source.rowsAt(rig.setup.lake.load().position().marks()));
        }
        rig.commit();
        requireEqual(rig, source.rows());
    }

    private static UpsertRig rigOf(Random random) {
        UpsertRig rig = new UpsertRig(1 + random.nextInt(3));
        rig.setup.layout = new IcebergTableLayout(
                Optional.of(TablePartitionField.parseAll(random.nextInt(3) == 0 ? "bucket(2, body)" : "none")),
                Map.of(
                        "format-version",
                        random.nextInt(3) == 0 ? "3" : "2",
                        "history.expire.max-snapshot-age-ms",
                        "0"));
        return rig;
    }

    /** A frozen worker has written its files, and commits them after others have changed the table. */
    private static void work(Random random, UpsertRig rig, List<IcebergRoundWriter.Written> frozen) throws Exception {
        int draw = random.nextInt(10);
        if (draw < 2) {
            rig.maintain();
        } else if (draw < 4 && !frozen.isEmpty()) {
            rig.commit(frozen.removeFirst());
        } else {
            boolean readsAll = random.nextInt(3) == 0;
            Optional<IcebergRoundWriter.Written> written =
                    rig.write(partition -> readsAll ? Integer.MAX_VALUE : random.nextInt(3) * random.nextInt(10));
            if (written.isPresent() && draw < 6) {
                frozen.add(written.get());
            } else if (written.isPresent()) {
                assertThat(rig.commit(written.get())).isTrue();
            }
        }
    }

    private static void requireEqual(UpsertRig rig, Map<Integer, SourceRow> expected) throws IOException {
        List<Record> rows = rig.setup.lake.rows();
        assertThat(rows)
                .map(row -> ((Long) row.getField("id")).intValue())
                .containsExactlyInAnyOrderElementsOf(expected.keySet());
        for (Record row : rows) {
            assertThat(new SourceRow((String) row.getField("name"), (String) row.getField("body")))
                    .isEqualTo(expected.get(((Long) row.getField("id")).intValue()));
        }
        IcebergTable table = rig.setup.lake.load();
        assertThat(table.rowCount()).isEqualTo(rows.size());
        assertThat(table.position().errorRows()).isZero();
        assertThat(rig.files()).allSatisfy(file -> assertThat(file.deletes()).hasSizeLessThan(2));
    }
}
