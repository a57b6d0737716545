package io.lograft.metadata.image;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.pcollections.TreePMap;

/**
 * The part of the cluster metadata that holds the mirrors of other clusters, their progress, and which mirror each
 * mirrored topic belongs to. Immutable.
 */
public final class MirrorsImage {
    static final MirrorsImage NONE = new MirrorsImage(TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

    private final TreePMap<String, Mirror> mirrors;
    private final TreePMap<TopicId, TopicLink> links;
    private final TreePMap<String, MirrorProgress> progresses;

    private MirrorsImage(
            TreePMap<String, Mirror> mirrors,
            TreePMap<TopicId, TopicLink> links,
            TreePMap<String, MirrorProgress> progresses) {
        this.mirrors = mirrors;
        this.links = links;
        this.progresses = progresses;
    }

    MirrorsImage apply(MetadataRecord.MirroringRecord record) {
        return switch (record) {
            case MetadataRecord.MirrorRecord(Mirror mirror) ->
                new MirrorsImage(mirrors.plus(mirror.name(), mirror), links, progresses);
            case MetadataRecord.RemoveMirrorRecord(String name) ->
                new MirrorsImage(mirrors.minus(name), links, progresses.minus(name));
            case MetadataRecord.MirrorProgressRecord(MirrorProgress progress) ->
                new MirrorsImage(mirrors, links, progresses.plus(progress.mirror(), progress));
            case MetadataRecord.LinkRecord(TopicLink link) ->
                new MirrorsImage(mirrors, links.plus(link.topic(), link), progresses);
            case MetadataRecord.RemoveLinkRecord(TopicId topic) ->
                new MirrorsImage(mirrors, links.minus(topic), progresses);
        };
    }

    /** Returns all mirrors, ordered by name. */
    public Collection<Mirror> all() {
        return mirrors.values();
    }

    public Optional<Mirror> named(String name) {
        return Optional.ofNullable(mirrors.get(name));
    }

    public MirrorProgress progress(String mirror) {
        return progresses.getOrDefault(mirror, MirrorProgress.none(mirror));
    }

    /** Returns the topic's link, even if the topic is writable again. */
    public Optional<TopicLink> link(TopicId topic) {
        return Optional.ofNullable(links.get(topic));
    }

    /** Returns the topic's link only while the mirror keeps the topic read-only. */
    public Optional<TopicLink> readOnlyLink(TopicId topic) {
        return link(topic).filter(TopicLink::isReadOnly);
    }

    /** Returns the links of a mirror. This scans all links. */
    public List<TopicLink> linksOf(String mirror) {
        return links.values().stream()
                .filter(link -> link.mirror().equals(mirror))
                .toList();
    }

    /** Returns the records of this image, in key order. */
    List<MetadataRecord> toRecords() {
        List<MetadataRecord> records = new ArrayList<>();
        mirrors.values().forEach(mirror -> records.add(new MetadataRecord.MirrorRecord(mirror)));
        progresses.values().forEach(progress -> records.add(new MetadataRecord.MirrorProgressRecord(progress)));
        links.values().forEach(link -> records.add(new MetadataRecord.LinkRecord(link)));
        return records;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MirrorsImage that
                && mirrors.equals(that.mirrors)
                && links.equals(that.links)
                && progresses.equals(that.progresses);
    }

    @Override
    public int hashCode() {
        return mirrors.hashCode();
    }
}
