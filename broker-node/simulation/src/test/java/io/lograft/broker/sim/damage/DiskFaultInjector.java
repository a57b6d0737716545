package io.lograft.broker.sim.damage;

import io.lograft.broker.sim.SimMachine;
import io.lograft.broker.sim.world.SimWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One fault of one disk: a changed bit, a cut or missing file, or an old copy of the volume. No file is spared. */
final class DiskFaultInjector {
    private static final int EPOCH_POSITION = 12;
    private static final int NEWEST_BATCHES = 8;

    private final DamagedCluster cluster;
    private final SimWorld world;
    private final ObservedDisk disk;
    private final SimMachine machine;

    private boolean isIdentityDamaged;
    private boolean hasStruck;

    /** Copies the volume now, and perhaps again in the next seconds. */
    DiskFaultInjector(DamagedCluster cluster, ObservedDisk disk) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.disk = disk;
        this.machine = disk.machine();
        disk.disk().copy();
        world.after(world.between(0, 4_000), () -> {
            if (!hasStruck) {
                disk.disk().copy();
            }
        });
    }

    void strike() {
        hasStruck = true;
        switch (world.between(0, 3)) {
            case 0 -> putCopyBack();
            case 1 -> damageNewestRecords();
            default -> damageAnyFile();
        }
    }

    private void putCopyBack() {
        world.trace(() -> "DAMAGE on " + disk + ": an old copy");
        machine.crash();
        try {
            disk.disk().putCopyBack();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void damageNewestRecords() {
        for (String path : disk.segments(DamagedCluster.EVENTS_NAME).reversed()) {
            List<StoredBatch> batches = disk.intactBatches(path);
            if (!batches.isEmpty()) {
                StoredBatch batch =
                        cluster.anyOf(batches.subList(Math.max(0, batches.size() - NEWEST_BATCHES), batches.size()));
                int anywhere = world.between(batch.position(), batch.endPosition() - 1);
                int inEpoch = batch.position() + EPOCH_POSITION + Integer.BYTES - 1;
                cluster.damage(
                        disk,
                        switch (world.between(0, 3)) {
                            case 0 -> flip(path, anywhere, world.between(0, 7));
                            case 1 -> flip(path, inEpoch, world.between(0, 2));
                            case 2 -> cut(path, anywhere);
                            default -> cut(path, batch.position());
                        });
                return;
            }
        }
    }

    /** Each kind of file has the same chance, however many there are of it. */
    private void damageAnyFile() {
        Map<String, List<String>> kinds = Stream.concat(Stream.of(""), cluster.partitionNames().stream())
                .flatMap(directory -> disk.paths(directory).stream())
                .filter(path -> !disk.files().isDirectory(path))
                .collect(Collectors.groupingBy(path -> path.replaceAll("\\d", ""), TreeMap::new, Collectors.toList()));
        List<String> paths = cluster.anyOf(List.copyOf(kinds.values()));
        String path = world.chance(0.5) ? paths.getLast() : cluster.anyOf(paths);
        int size = disk.read(path).length;
        isIdentityDamaged = path.equals("meta.properties");
        cluster.damage(
                disk,
                switch (size == 0 ? 0 : world.between(0, 2)) {
                    case 0 -> FileDamage.deletion(path);
                    case 1 -> cut(path, world.between(0, size - 1));
                    default -> flip(path, world.between(0, size - 1), world.between(0, 7));
                });
    }

    private static FileDamage flip(String path, int position, int bit) {
        return new FileDamage(FileDamage.Kind.FLIP, path, position, position + 1, bit);
    }

    private static FileDamage cut(String path, int position) {
        return new FileDamage(FileDamage.Kind.CUT, path, position, Integer.MAX_VALUE, 0);
    }

    /**
     * A broker refuses a directory that does not say whose it is. The partitions must work without that broker, which
     * then gets an empty disk.
     */
    void replaceUnusableDisk(Runnable requireService) {
        if (isIdentityDamaged) {
            machine.crash();
            machine.start();
            requireService.run();
            machine.crash();
            disk.disk().wipe();
            machine.start();
        }
    }

    void restartBroker() {
        machine.crash();
        machine.start();
    }
}
