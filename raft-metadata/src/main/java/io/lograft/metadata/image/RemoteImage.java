package io.lograft.metadata.image;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.MetadataRecord.RemoveDeletedTopicRecord;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.pcollections.TreePMap;

/** What the metadata know of remote storage. Immutable; may be read by any thread. */
public final class RemoteImage {
    static final RemoteImage EMPTY = new RemoteImage(TreePMap.empty(), TreePMap.empty());

    private final TreePMap<PartitionId, RemoteLogRecord> logs;
    private final TreePMap<TopicId, DeletedTopicRecord> deletedTopics;

    private RemoteImage(
            TreePMap<PartitionId, RemoteLogRecord> logs, TreePMap<TopicId, DeletedTopicRecord> deletedTopics) {
        this.logs = logs;
        this.deletedTopics = deletedTopics;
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

    RemoteImage with(RemoteLogRecord record) {
        return new RemoteImage(logs.plus(record.id(), record), deletedTopics);
    }

    RemoteImage with(DeletedTopicRecord record) {
        return new RemoteImage(logs, deletedTopics.plus(record.topic().id(), record));
    }

    RemoteImage without(RemoveDeletedTopicRecord record) {
        TreePMap<PartitionId, RemoteLogRecord> kept = logs;
        for (int partition = 0; partition < record.partitionCount(); partition++) {
            kept = kept.minus(new PartitionId(record.id(), partition));
        }
        return new RemoteImage(kept, deletedTopics.minus(record.id()));
    }

    /** In the order of their keys. */
    List<MetadataRecord> toRecords() {
        List<MetadataRecord> records = new ArrayList<>(deletedTopics.values());
        records.addAll(logs.values());
        return records;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RemoteImage that && logs.equals(that.logs) && deletedTopics.equals(that.deletedTopics);
    }

    @Override
    public int hashCode() {
        return Objects.hash(logs, deletedTopics);
    }
}
