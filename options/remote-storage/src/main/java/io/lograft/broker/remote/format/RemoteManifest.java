package io.lograft.broker.remote.format;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.PartitionId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Lists a partition's objects in remote storage, with the information needed to recreate its topic. Immutable; each
 * change is written as a new manifest.
 *
 * <p>Pages of pages keep a manifest small. Small objects are not merged for that, because merging would rewrite records
 * and delete their only copy.
 *
 * <p>A manifest has at most 256 entries of each level, which bounds the cost of an upload and of a failover.
 *
 * @param generation the manifest's version number. If the manifest is committed to the cluster metadata, the metadata
 *     record has the same number
 * @param tombstonesNeededFrom used when a compacted log is backed up: only tombstones at or above this offset can
 *     delete a record that is already uploaded
 * @param entries data objects and pages (lists of data objects), in offset order and without gaps from the start offset
 *     to the end. The last entry is never a page. Only a manifest as it is stored has pages of pages
 * @param held the objects before the entries, which stay for a restore point
 */
public record RemoteManifest(
        PartitionId id,
        long generation,
        Topic topic,
        RemoteExtent extent,
        long tombstonesNeededFrom,
        List<RemoteObject> entries,
        HeldObjects held) {

    /** The topic when the manifest was written, with its own settings. */
    public record Topic(String name, int partitionCount, int replicationFactor, SortedMap<String, String> settings) {
        public Topic {
            settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
        }
    }

    public RemoteManifest {
        entries = List.copyOf(entries);
    }

    /** Returns the held entries and then the others. None of their keys may be deleted. */
    public List<RemoteObject> referencedEntries() {
        return held.isEmpty()
                ? entries
                : Stream.concat(held.entries().stream(), entries.stream()).toList();
    }

    RemoteManifest withEntries(List<RemoteObject> heldEntries, List<RemoteObject> others) {
        return new RemoteManifest(
                id, generation, topic, extent, tombstonesNeededFrom, others, held.withEntries(heldEntries));
    }

    /** The record for the quorum, once this manifest is stored under a key. */
    public MetadataRecord.RemoteLogRecord pointer(String key) {
        return new MetadataRecord.RemoteLogRecord(id, generation, key, extent);
    }
}
