package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import java.io.File;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Records the snapshots of the metadata that appear on the voters' disks. */
final class MetadataSnapshots {
    private static final int COUNT_MIN = 3;

    private final ClusterProcesses brokers;
    private final Map<Integer, Set<String>> namesByBroker = new TreeMap<>();

    MetadataSnapshots(ClusterProcesses brokers) {
        this.brokers = brokers;
    }

    /** A voter keeps only its newest snapshots, so call this now and then. */
    void observe() {
        for (int id : brokers.ids()) {
            observe(id, brokers.metadataDirectory(id).toFile());
        }
    }

    private void observe(int id, File file) {
        if (file.getName().startsWith("ckpt.")) {
            namesByBroker.computeIfAbsent(id, _ -> new TreeSet<>()).add(file.getName());
            return;
        }
        // Anything but a directory that still exists has no files.
        File[] files = file.listFiles();
        for (int at = 0; files != null && at < files.length; at++) {
            observe(id, files[at]);
        }
    }

    /** Requires that at least two voters have taken several snapshots. Returns a summary. */
    String audit() {
        observe();
        Map<Integer, Integer> counts = new TreeMap<>();
        namesByBroker.forEach((id, names) -> counts.put(id, names.size()));
        assertThat(counts.values().stream().filter(count -> count >= COUNT_MIN))
                .as("voters with several snapshots, of %s", counts)
                .hasSizeGreaterThanOrEqualTo(2);
        return "a voter has taken up to " + Collections.max(counts.values()) + " snapshots of the metadata";
    }
}
