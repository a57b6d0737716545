package io.lograft.table.lake;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.table.IcebergTableKind;
import io.lograft.table.commit.IcebergCommittedOffsets;
import io.lograft.table.commit.TableCommitOffsets;
import io.lograft.table.commit.TableSourceOffset;
import io.lograft.testing.ReachableObjects;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.iceberg.PartitionData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Ages a table by a month, and counts what its commits and its upkeep cost. The first and the last day have eight hours
 * of commits, which is more than the snapshots that stay. The days between have one commit each.
 */
@Tag("slow")
class IcebergTableGrowthTest {
    /** Many partitions reach the bound on snapshots with few commits. */
    private static final int PARTITIONS = Integer.getInteger("table.partitions", 2_000);

    private static final int COMMITS_PER_HOUR = Integer.getInteger("table.commits.per.hour", 5);
    private static final Pattern TIME = Pattern.compile("(\"(?:timestamp|last-updated)-ms\":)(\\d+)");

    private record Costs(
            long commitBytes, long commitRequests, long upkeepRequests, long upkeepSnapshotReads, long keptObjects) {}

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong snapshotReads = new AtomicLong();

    private final TestLake lake = new TestLake() {
        @Override
        public Optional<byte[]> read(String url) throws IOException {
            requests.incrementAndGet();
            snapshotReads.addAndGet(url.contains("/snap-") ? 1 : 0);
            return super.read(url);
        }

        @Override
        public void write(String url, List<ByteBuffer> parts) throws IOException {
            requests.incrementAndGet();
            bytes.addAndGet(parts.stream().mapToInt(ByteBuffer::remaining).sum());
            super.write(url, parts);
        }

        @Override
        public boolean create(String url, byte[] content) throws IOException {
            requests.incrementAndGet();
            bytes.addAndGet(content.length);
            return super.create(url, content);
        }

        @Override
        public void list(String folderUrl, String prefix, Consumer<String> names) {
            requests.incrementAndGet();
            super.list(folderUrl, prefix, names);
        }

        @Override
        public void delete(String url) {
            requests.incrementAndGet();
            super.delete(url);
        }
    };

    private final PathIcebergCatalog catalog = new PathIcebergCatalog(lake, TestLake.LOCATION, IcebergTableKind.APPEND);
    private Instant now = TestLake.NOW;
    private long offset = 100_000_000;

    @Test
    void aCommitAndTheUpkeepCostTheSameAfterAMonth() throws Exception {
        Costs first = busyDay();
        for (int day = 2; day < 30; day++) {
            commit();
            pass(Duration.ofDays(1));
            upkeep();
        }
        Costs last = busyDay();
        System.out.println("day 1: " + first + "\nday 30: " + last);

        assertThat(last.commitBytes()).isLessThan(first.commitBytes() * 11 / 10);
        assertThat(last.commitBytes()).isLessThan(IcebergSnapshotExpiry.SNAPSHOT_BYTES_MAX * 3 / 2);
        assertThat(last.commitRequests()).isLessThanOrEqualTo(first.commitRequests() + 1);
        assertThat(last.upkeepSnapshotReads())
                .as("those that expire, and a few")
                .isLessThan(COMMITS_PER_HOUR + 10L);
        assertThat(last.keptObjects()).isLessThan(10);
    }

    /** Returns the costs of the last hour. */
    private Costs busyDay() throws Exception {
        Costs costs = null;
        for (int hour = 0; hour < 8; hour++) {
            bytes.set(0);
            requests.set(0);
            for (int count = 0; count < COMMITS_PER_HOUR; count++) {
                commit();
            }
            long commitBytes = bytes.get() / COMMITS_PER_HOUR;
            long commitRequests = requests.getAndSet(0) / COMMITS_PER_HOUR;
            pass(Duration.ofHours(1));
            snapshotReads.set(0);
            upkeep();
            costs = new Costs(
                    commitBytes,
                    commitRequests,
                    requests.get(),
                    snapshotReads.get(),
                    ReachableObjects.count(catalog, lake));
        }
        pass(Duration.ofHours(16));
        return costs;
    }

    /** Loads the table twice, as a round does. */
    private void commit() throws IOException {
        IcebergCommittedOffsets from = catalog.load(TestLake.ORIGIN).position();
        IcebergTable table = catalog.load(TestLake.ORIGIN);
        PartitionData day = new PartitionData(table.spec().partitionType());
        day.set(0, (int) Duration.between(Instant.EPOCH, now).toDays());
        IcebergPartitionWriter writer = table.writerOf(table.spec(), day, now);
        writer.write(TestLake.rowAt(table, offset++));
        Map<Integer, TableSourceOffset> marks = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            marks.put(partition, new TableSourceOffset(offset, partition % 3));
        }
        TableCommitOffsets commit =
                new TableCommitOffsets(from, IcebergCommittedOffsets.ofOneTopic(TestLake.ORIGIN, marks, 0), List.of());
        assertThat(table.append(commit, writer.finish(), now)).isTrue();
    }

    /** Iceberg gives snapshots the real time, while the names of files have the test's time. */
    private void upkeep() throws Exception {
        IcebergTable table = catalog.load(TestLake.ORIGIN);
        new IcebergSmallFileMerger(
                        table, InstantSource.fixed(now), new Semaphore(1), IcebergSmallFileMerger.CANDIDATES_MAX)
                .run(now);
        IcebergSnapshotExpiry.run(table, Instant.now());
        new IcebergOrphanFileCleaner(table).run(now);
    }

    /** Makes the snapshots older. */
    private void pass(Duration time) {
        now = now.plus(time);
        String folder = TestLake.LOCATION + "/metadata/";
        String version = new String(lake.files.get(folder + "version-hint.text"), UTF_8);
        lake.files.compute(
                folder + "v" + version + ".metadata.json",
                (url, json) -> TIME.matcher(new String(json, UTF_8))
                        .replaceAll(found -> found.group(1) + (Long.parseLong(found.group(2)) - time.toMillis()))
                        .getBytes(UTF_8));
    }
}
