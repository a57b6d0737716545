package io.lograft.broker.sim.slip;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.sim.SimDisk;
import io.lograft.broker.sim.SimMachine;
import io.lograft.broker.sim.SimQuorum;
import io.lograft.metadata.image.ClusterImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes one slip on one stopped broker, and takes it back as far as the broker has left the folders where they were put. */
final class SlipOperator {
    /** A folder on a disk. */
    private record Folder(SimDisk disk, String name) {
        boolean exists() {
            return disk.files().exists(name);
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private final SlipCluster cluster;
    private final SimMachine machine;
    private final List<SimDisk> disks;
    private final SimDisk spare;
    private final List<Step> waysBack = new ArrayList<>();

    SlipOperator(SlipCluster cluster, SimMachine machine) {
        this.cluster = cluster;
        this.machine = machine;
        this.disks = SlipCluster.disksOf(machine);
        this.spare = machine.storage().disks().getLast();
    }

    /** Copies the directory of a partition's folder, for {@link Slip#OLD_COPY} and {@link Slip#OLD_FOLDER}. A restart must follow. */
    void copyDirectoryOf(String partition) {
        find(partition).ifPresent(folder -> spare.becomeCopyOf(folder.disk()));
    }

    /** Makes a slip that concerns this partition, if the broker has a folder of it. */
    void make(Slip slip, String partition) throws IOException {
        Optional<Folder> found = find(partition);
        if (found.isEmpty()) {
            return;
        }
        Folder folder = found.get();
        List<SimDisk> others =
                disks.stream().filter(disk -> disk != folder.disk()).toList();
        Folder beside = new Folder(cluster.anyOf(others), partition);
        cluster.world().trace(() -> "SLIP " + slip + " with " + partition + " on " + folder.disk());
        switch (slip) {
            case FORGOTTEN_DIRECTORY -> configure(others);
            case MISTYPED_DIRECTORY, OLD_COPY ->
                configure(Stream.concat(others.stream(), Stream.of(spare)).toList());
            case MISTYPED_HOME -> configure(List.of(spare));
            case OLD_FOLDER -> {
                copyAndDelete(new Folder(spare, partition), beside);
                configure(others);
            }
            case MOVED_FOLDER -> moveAndBack(folder, beside);
            case MERGED_DIRECTORIES -> {
                for (LogFolder each : LogFolder.list(folder.disk().files(), LogFolder.State.IN_USE::equals)) {
                    moveAndBack(new Folder(folder.disk(), each.name()), new Folder(beside.disk(), each.name()));
                }
                configure(others);
            }
            case REMOVED_FOLDER -> moveAndBack(folder, new Folder(spare, partition));
            case FOLDER_AT_OTHER_BROKER -> moveToOtherBroker(folder);
            case COPIED_FOLDER -> copyAndDelete(folder, beside);
            case COPY_UNDER_OTHER_NAME -> copyAndDelete(folder, new Folder(folder.disk(), "old-" + partition));
            case SWAPPED_PARTITIONS -> swapAndBack(folder, SlipCluster.siblingOf(partition));
            case SWAPPED_TOPICS -> swapAndBack(folder, SlipCluster.cousinOf(partition));
            case EXCHANGED_FOLDERS -> exchangeAndBack(partition);
            case OLD_METADATA -> useOldMetadata();
        }
    }

    void takeBack() throws IOException {
        cluster.world().trace(() -> "the slip on broker " + machine.id() + " is taken back");
        for (Step step : waysBack) {
            step.run();
        }
    }

    private Optional<Folder> find(String partition) {
        return disks.stream()
                .map(disk -> new Folder(disk, partition))
                .filter(Folder::exists)
                .findFirst();
    }

    private void configure(List<SimDisk> wrong) {
        machine.configure(wrong);
        waysBack.add(() -> machine.configure(disks));
    }

    private void moveAndBack(Folder from, Folder to) throws IOException {
        move(from, to);
        waysBack.add(() -> {
            if (to.exists() && !from.exists()) {
                move(to, from);
            }
        });
    }

    /** That broker renames the folder, and deletes it once the partition's replicas do not need it. */
    private void moveToOtherBroker(Folder folder) throws IOException {
        Optional<SimDisk> target = cluster.withoutReplicaOf(folder.name()).stream()
                .map(other -> SlipCluster.disksOf(other).getFirst())
                .filter(disk -> !disk.files().exists(folder.name()))
                .findFirst();
        if (target.isPresent()) {
            move(folder, new Folder(target.get(), folder.name()));
            waysBack.add(() -> {
                for (LogFolder left : LogFolder.list(target.get().files(), any -> true)) {
                    if (left.partition().toString().equals(folder.name())) {
                        putBack(new Folder(target.get(), left.name()), folder);
                    }
                }
            });
        }
    }

    /** If the broker has refilled the replica meanwhile, the operator deletes the former folder. */
    private static void putBack(Folder moved, Folder place) throws IOException {
        if (!place.exists()) {
            copy(moved, place);
        }
        delete(moved);
    }

    private void copyAndDelete(Folder from, Folder to) throws IOException {
        copy(from, to);
        waysBack.add(() -> {
            if (to.exists()) {
                delete(to);
            }
        });
    }

    private void swapAndBack(Folder one, String otherPartition) throws IOException {
        Optional<Folder> other = find(otherPartition);
        if (other.isPresent()) {
            swap(one, other.get());
            waysBack.add(() ->
                    swap(find(one.name()).orElseThrow(), find(otherPartition).orElseThrow()));
        }
    }

    /** Rotates the folders among the partition's brokers. They stay where they are once the partition has a leader. */
    private void exchangeAndBack(String partition) throws IOException {
        List<Folder> folders = cluster.machines().machines().stream()
                .flatMap(each -> new SlipOperator(cluster, each).find(partition).stream())
                .toList();
        rotate(folders);
        waysBack.add(() -> {
            if (!cluster.wasLedSinceSlip(partition)) {
                rotate(folders.reversed());
            }
        });
    }

    private void rotate(List<Folder> folders) throws IOException {
        for (int next = 1; next < folders.size(); next++) {
            swap(folders.get(next - 1), folders.get(next));
        }
    }

    private void useOldMetadata() {
        SimQuorum quorum = cluster.machines().quorum();
        ClusterImage right = quorum.image();
        quorum.replaceMetadata(cluster.oldMetadata());
        waysBack.add(() -> quorum.replaceMetadata(right));
    }

    private void swap(Folder one, Folder other) throws IOException {
        Folder between = new Folder(spare, "between");
        move(one, between);
        move(other, one);
        move(between, other);
    }

    private static void move(Folder from, Folder to) throws IOException {
        copy(from, to);
        delete(from);
    }

    private static void copy(Folder from, Folder to) throws IOException {
        FileStore source = from.disk().files();
        FileStore target = to.disk().files();
        target.createDirectory(to.name());
        for (String file : source.list(from.name())) {
            AtomicFileIo.replace(target, to.name() + "/" + file, AtomicFileIo.read(source, from.name() + "/" + file));
        }
        target.syncDirectory("");
    }

    private static void delete(Folder folder) throws IOException {
        FileStore files = folder.disk().files();
        for (String file : files.list(folder.name())) {
            files.delete(folder.name() + "/" + file);
        }
        files.delete(folder.name());
        files.syncDirectory("");
    }
}
