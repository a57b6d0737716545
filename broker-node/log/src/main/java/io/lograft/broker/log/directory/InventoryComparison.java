package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The result of comparing an inventory with the folders that a start finds. A crash may have come between a change of
 * the folders and the next write of the inventory, so the folders decide where a log is and in which state. Pure.
 *
 * <p>Each folder gets at most one entry, by the first of these rules that applies:
 *
 * <ol>
 *   <li>The entry has the folder's name and topic id.
 *   <li>The entry has the partition's id, and neither is set aside. The topic was renamed, or a copy became the log.
 *   <li>The entry has the folder's name, and one of them lacks a topic id, which the other then supplies.
 * </ol>
 *
 * @param present an entry for each folder. One that was not listed has no checkpoints
 * @param missing the logs and copies that are listed, but of whose partition no such folder is left
 */
record InventoryComparison(List<InventoryEntry> present, List<InventoryEntry> missing) {

    /** Compares the entries with the folders. Of each folder, {@code found} has what its own files tell. */
    static InventoryComparison of(List<InventoryEntry> listed, List<InventoryEntry> found) {
        List<InventoryEntry> unmatched = new ArrayList<>(listed);
        Map<LogFolder, InventoryEntry> matches = new HashMap<>();
        match(found, unmatched, matches, log -> log.topic().map(topic -> List.of(log.folder(), topic)), (a, b) -> true);
        match(found, unmatched, matches, InventoryComparison::replicaId, (a, b) -> true);
        match(found, unmatched, matches, log -> Optional.of(log.folder()), InventoryComparison::mayBeSameTopic);

        List<InventoryEntry> present = found.stream()
                .map(log -> matches.containsKey(log.folder()) ? merge(matches.get(log.folder()), log) : log)
                .toList();
        Set<PartitionId> held =
                present.stream().flatMap(log -> replicaId(log).stream()).collect(Collectors.toSet());
        unmatched.removeIf(entry ->
                entry.state().isSetAside() || entry.id().filter(held::contains).isPresent());
        return new InventoryComparison(present, List.copyOf(unmatched));
    }

    /** Gives each folder that has no entry yet the unmatched entry with the same key, if the two fit. */
    private static <K> void match(
            List<InventoryEntry> found,
            List<InventoryEntry> unmatched,
            Map<LogFolder, InventoryEntry> matches,
            Function<InventoryEntry, Optional<K>> keyOf,
            BiPredicate<InventoryEntry, InventoryEntry> fits) {
        Map<K, InventoryEntry> byKey = new HashMap<>();
        unmatched.forEach(entry -> keyOf.apply(entry).ifPresent(key -> byKey.putIfAbsent(key, entry)));
        for (InventoryEntry log : found) {
            if (!matches.containsKey(log.folder())) {
                keyOf.apply(log)
                        .map(byKey::remove)
                        .filter(entry -> fits.test(entry, log))
                        .ifPresent(entry -> matches.put(log.folder(), entry));
            }
        }
        unmatched.removeAll(new HashSet<>(matches.values()));
    }

    private static Optional<PartitionId> replicaId(InventoryEntry log) {
        return log.state().isSetAside() ? Optional.empty() : log.id();
    }

    static boolean mayBeSameTopic(InventoryEntry entry, InventoryEntry log) {
        return entry.topic().isEmpty() || log.topic().isEmpty() || entry.topic().equals(log.topic());
    }

    /** Returns the entry of a folder that was found, with what the inventory has listed for it. */
    static InventoryEntry merge(InventoryEntry entry, InventoryEntry log) {
        return new InventoryEntry(log.folder(), log.topic().or(entry::topic), entry.offsets());
    }
}
