package io.lograft.metadata.image;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.CopyRestoreRecord;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.MetadataRecord.RemoveDeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.StoreMarkerRecord;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The part of the cluster metadata about remote storage. It records where each partition's manifest (its list of remote
 * objects) is, which deleted topics still have objects, and how this cluster was restored, if it was.
 * Immutable; any thread may read it.
 */
public final class RemoteStorageImage {
    static final RemoteStorageImage EMPTY = new RemoteStorageImage(
            TreePMap.empty(), TreePMap.empty(), Optional.empty(), CopyRestoreRecord.NONE, Optional.empty());

    private final TreePMap<PartitionId, RemoteLogRecord> logs;
    private final TreePMap<TopicId, DeletedTopicRecord> deletedTopics;
    private final Optional<OriginRecord> origin;
    private final CopyRestoreRecord copyRestore;
    private final Optional<StoreMarkerRecord> marker;

    private RemoteStorageImage(
            TreePMap<PartitionId, RemoteLogRecord> logs,
            TreePMap<TopicId, DeletedTopicRecord> deletedTopics,
            Optional<OriginRecord> origin,
            CopyRestoreRecord copyRestore,
            Optional<StoreMarkerRecord> marker) {
        this.logs = logs;
        this.deletedTopics = deletedTopics;
        this.origin = origin;
        this.marker = marker;
        this.copyRestore = copyRestore;
    }

    /** The partition's pointer; of generation 0 if it has never committed an upload. */
    public RemoteLogRecord log(PartitionId id) {
        RemoteLogRecord found = logs.get(id);
        return found == null ? RemoteLogRecord.none(id) : found;
    }

    /** The pointers of those partitions of a topic that have one. */
    public Collection<RemoteLogRecord> logs(TopicId topic) {
        return logs.subMap(new PartitionId(topic, 0), new PartitionId(topic, Integer.MAX_VALUE))
                .values();
    }

    /** All pointers, those of deleted topics too. */
    public Collection<RemoteLogRecord> logs() {
        return logs.values();
    }

    public SortedMap<TopicId, DeletedTopicRecord> deletedTopics() {
        return deletedTopics;
    }

    /** Returns true if the topic is deleted, but all its objects are still kept in remote storage. */
    public boolean isRestorable(TopicId topic) {
        DeletedTopicRecord deleted = deletedTopics.get(topic);
        return deleted != null && !deleted.isPurging();
    }

    /** Returns true if a deleted topic of this name can be restored. Walks over the deleted topics. */
    public boolean hasRestorable(String name) {
        return deletedTopics.values().stream()
                .anyMatch(deleted ->
                        !deleted.isPurging() && deleted.topic().name().equals(name));
    }

    /**
     * Returns the record of this cluster's restore from another cluster's backup, or empty if there was no such
     * restore.
     */
    public Optional<OriginRecord> origin() {
        return origin;
    }

    /** Returns true if this cluster's restore from a backup has begun and is not complete. */
    public boolean isBeingRestored() {
        return origin.isPresent() && !origin.get().isComplete();
    }

    /** The ids of the other clusters whose objects this one may delete. */
    public List<String> takenOver() {
        return origin.map(OriginRecord::takenOver).orElse(List.of());
    }

    /** The ids of the other clusters whose objects this one is known to read. */
    public List<String> formerClusters() {
        return Stream.concat(origin.map(OriginRecord::source).stream(), takenOver().stream())
                .distinct()
                .toList();
    }

    public Optional<StoreMarkerRecord> marker() {
        return marker;
    }

    public CopyRestoreRecord copyRestore() {
        return copyRestore;
    }

    RemoteStorageImage with(CopyRestoreRecord record) {
        return new RemoteStorageImage(logs, deletedTopics, origin, record, marker);
    }

    RemoteStorageImage with(StoreMarkerRecord record) {
        return new RemoteStorageImage(logs, deletedTopics, origin, copyRestore, Optional.of(record));
    }

    RemoteStorageImage with(OriginRecord record) {
        return new RemoteStorageImage(logs, deletedTopics, Optional.of(record), copyRestore, marker);
    }

    RemoteStorageImage with(RemoteLogRecord record) {
        return new RemoteStorageImage(logs.plus(record.id(), record), deletedTopics, origin, copyRestore, marker);
    }

    RemoteStorageImage with(DeletedTopicRecord record) {
        return new RemoteStorageImage(
                logs, deletedTopics.plus(record.topic().id(), record), origin, copyRestore, marker);
    }

    RemoteStorageImage without(RemoveDeletedTopicRecord record) {
        TreePMap<PartitionId, RemoteLogRecord> kept = logs;
        for (int partition = 0; partition < record.partitionCount(); partition++) {
            kept = kept.minus(new PartitionId(record.id(), partition));
        }
        return new RemoteStorageImage(kept, deletedTopics.minus(record.id()), origin, copyRestore, marker);
    }

    /** Returns the records of this image, in key order. */
    List<MetadataRecord> toRecords() {
        List<MetadataRecord> records = new ArrayList<>();
        if (copyRestore.number() > 0) {
            records.add(copyRestore);
        }
        records.addAll(deletedTopics.values());
        records.addAll(logs.values());
        marker.ifPresent(records::add);
        origin.ifPresent(records::add);
        return records;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RemoteStorageImage that
                && logs.equals(that.logs)
                && deletedTopics.equals(that.deletedTopics)
                && origin.equals(that.origin)
                && marker.equals(that.marker)
                && copyRestore.equals(that.copyRestore);
    }

    @Override
    public int hashCode() {
        return Objects.hash(logs, deletedTopics, origin, copyRestore, marker);
    }
}
