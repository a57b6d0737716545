package io.lograft.broker.sim.damage;

import io.lograft.broker.log.directory.InventoryFile;
import io.lograft.broker.sim.world.SimWorld;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Draws damage to any file of a log directory that the cluster must repair without an operator. It leaves out three things:
 *
 * <ul>
 * <li>Damage to the last intact copy of a record. {@link DamageRun.Ending#LOST_RANGE} has that.
 * <li>Damage that makes the end or the identity of every possible leader doubtful (P6). {@link DamageRun.Ending#DOUBTFUL_ENDS} has that.
 * <li>What {@code docs/internals/repairs.md} lists as not detected. Any broker may be killed before it has found its damage, so the cases "after a kill" apply to all.
 * </ul>
 */
final class DamageInjector {
    private static final int DRAWS_MAX = 40;

    private final DamagedCluster cluster;
    private final SimWorld world;
    private final Set<ObservedDisk> doubtful;

    /** Only the replicas on the {@code doubtful} disks may lose their end or identity. */
    DamageInjector(DamagedCluster cluster, Set<ObservedDisk> doubtful) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.doubtful = doubtful;
    }

    /** Damages some segments of each partition, and some other files. */
    void strike(ObservedDisk disk) {
        for (String partition : cluster.partitionNames()) {
            long checkpointed = disk.checkpointedEnd(partition);
            damage(
                    disk,
                    disk.segments(partition),
                    world.between(1, 3),
                    damage -> isRepairable(disk, partition, checkpointed, damage));
        }
        strikeSideFiles(disk);
    }

    /** Damages files other than segments. Each kind of file has the same chance, however many there are of it. */
    void strikeSideFiles(ObservedDisk disk) {
        Stream<String> shared = disk.paths("").stream()
                .filter(path -> path.endsWith("-checkpoint")
                        || path.equals(InventoryFile.NAME)
                        || path.equals(InventoryFile.COPY_NAME)
                        || path.endsWith(".journal"));
        Map<String, List<String>> kinds = Stream.concat(
                        shared, cluster.partitionNames().stream().flatMap(partition -> disk.paths(partition).stream()))
                .filter(path -> !path.contains(".log") && !path.endsWith(".swap"))
                .collect(Collectors.groupingBy(path -> path.replaceAll("\\d", ""), TreeMap::new, Collectors.toList()));
        for (List<String> paths : kinds.values()) {
            if (world.chance(0.25)) {
                for (String path : world.chance(0.5) ? paths : List.of(cluster.anyOf(paths))) {
                    damage(disk, List.of(path), 1, damage -> isRepairable(disk, damage));
                }
            }
        }
    }

    /** Damages the file of this name in the users' partition, if there is one. */
    void strikeFile(ObservedDisk disk, String name) {
        damage(disk, List.of(DamagedCluster.EVENTS_NAME + "/" + name), 1, any -> true);
    }

    private void damage(ObservedDisk disk, List<String> paths, int count, Predicate<FileDamage> isAllowed) {
        int left = count;
        for (int draw = 0; draw < DRAWS_MAX && left > 0 && !paths.isEmpty(); draw++) {
            String path = cluster.anyOf(paths);
            int size = disk.read(path).length;
            if (size > 0) {
                FileDamage damage = FileDamage.draw(world, path, size);
                if (isAllowed.test(damage)) {
                    cluster.damage(disk, damage);
                    left--;
                }
            }
        }
    }

    private boolean isRepairable(ObservedDisk disk, FileDamage damage) {
        String path = damage.path();
        if (path.endsWith(".journal")) {
            // Changed bytes in the newest blocks look like a half-written end.
            return doubtful.contains(disk)
                    && !(damage.keepsSize() && disk.isInNewestJournalBlocks(damage.position(), damage.endPosition()));
        }
        if (path.endsWith("/partition.metadata") || path.endsWith("/leader-epoch-checkpoint")) {
            return doubtful.contains(disk);
        }
        if (path.contains("/compaction-checkpoint") || path.startsWith(InventoryFile.NAME)) {
            // One of the two files must stay intact and current.
            String first = path.replace("-copy", "");
            return Arrays.equals(disk.read(first), disk.read(first + "-copy"));
        }
        // A damaged truncation point lowers the recovery point to 0.
        return !path.endsWith("/truncation-point");
    }

    private boolean isRepairable(ObservedDisk disk, String partition, long checkpointed, FileDamage damage) {
        List<StoredBatch> hit =
                disk.intactBatches(damage.path()).stream().filter(damage::hits).toList();
        if (hit.isEmpty()) {
            return false;
        }
        boolean reachesEnd = hit.getLast().nextOffset() >= checkpointed;
        boolean looksHalfWritten = hit.getFirst().nextOffset() > checkpointed;
        boolean looksLikeNewEpoch =
                reachesEnd && hit.getLast().hasOtherEpochIn(damage.resultOf(disk.read(damage.path())));
        boolean looksLikeRetention = damage.kind() == FileDamage.Kind.DELETION
                && damage.path().equals(disk.segments(partition).getFirst());
        if (looksHalfWritten || looksLikeNewEpoch || looksLikeRetention || (reachesEnd && !doubtful.contains(disk))) {
            return false;
        }
        BitSet elsewhere = cluster.offsetsBesideReplicas(partition);
        cluster.disks().stream()
                .filter(other -> !other.equals(disk))
                .forEach(other -> elsewhere.or(durableOffsets(other, partition)));
        return hit.stream().allMatch(batch -> elsewhere.nextClearBit((int) batch.baseOffset()) >= batch.nextOffset());
    }

    /** Above its checkpoints, a replica relies on its journal, which may be damaged. */
    private BitSet durableOffsets(ObservedDisk disk, String partition) {
        BitSet intact = disk.intactOffsets(partition);
        return doubtful.contains(disk) ? intact.get(0, (int) disk.checkpointedEnd(partition)) : intact;
    }
}
