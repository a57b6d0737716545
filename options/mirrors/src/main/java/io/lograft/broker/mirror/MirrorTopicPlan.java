package io.lograft.broker.mirror;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.MirrorOwnership;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A mirror's decision for one source topic, such as to create a local copy, keep copying, reverse the direction of
 * mirroring, or skip the topic. Pure.
 */
public sealed interface MirrorTopicPlan {

    /** Creates it here. */
    record Create(TopicLink.Origin origin, MirroredTopicConfig settings) implements MirrorTopicPlan {}

    /** It is mirrored already; the change is empty if its settings are the source's. */
    record Follow(boolean lacksPartitions, Optional<MetadataCommand.AlterTopic> change, MirroredTopicConfig settings)
            implements MirrorTopicPlan {}

    /**
     * It was mirrored from here, and then written at the source.
     *
     * @param keptOffsets both sides share the records below
     * @param caughtUpAtMs by partition, a time before which the source had no records of its own
     * @param mayMissTombstones true if the source may have removed tombstones that it has written since
     */
    record Reverse(
            TopicId topic,
            TopicLink.Origin origin,
            List<Long> keptOffsets,
            Map<Integer, Long> caughtUpAtMs,
            boolean mayMissTombstones)
            implements MirrorTopicPlan {

        /** Returns true if a partition that ends here at this offset has records that the source lacks. */
        public boolean hasOwnRecords(int partition, long endOffset) {
            return endOffset > (partition < keptOffsets.size() ? keptOffsets.get(partition) : 0);
        }
    }

    /** It is a copy of a topic of this cluster. */
    record Cycle() implements MirrorTopicPlan {}

    /** It was promoted or failed over, and belongs to this cluster now. */
    record Ended() implements MirrorTopicPlan {}

    /** It cannot be copied until the operator acts. */
    record Skip(String reason, String cure) implements MirrorTopicPlan {}

    /** Returns the link of the topic of this name, if it is or was copied from that cluster, by whichever mirror. */
    static Optional<TopicLink> linkTo(ClusterImage image, String name, String clusterId) {
        return image.topic(name)
                .flatMap(topic -> image.mirrors().link(topic.id()))
                .filter(link -> link.origin().clusterIds().getLast().equals(clusterId));
    }

    /**
     * A topic as the source shows it.
     *
     * @param link present if the source is a Lograft that mirrors the topic, or did
     */
    record SourceTopicInfo(
            SourceClusterMetadata.Topic topic, SourceClusterClient.Settings settings, Optional<TopicLink> link) {}

    static MirrorTopicPlan of(
            ClusterImage image, Mirror mirror, SourceClusterMetadata view, SourceTopicInfo offer, long wallMs) {
        String name = offer.topic().name();
        Optional<TopicImage> present = image.topic(name);
        Optional<TopicLink> own = present.flatMap(topic -> image.mirrors().link(topic.id()))
                .filter(link -> link.mirror().equals(mirror.name()));
        if (own.filter(link -> !link.isReadOnly()).isPresent()
                || image.mirrors().progress(mirror.name()).deletedTopics().contains(name)) {
            return new Ended();
        }
        if (!offer.settings().refusal().isEmpty()) {
            return new Skip(
                    "its settings cannot be read: " + offer.settings().refusal(),
                    "at the source, give the mirror's user DescribeConfigs on it");
        }
        MirroredTopicConfig settings = MirroredTopicConfig.of(offer.settings(), image.metadataVersion());
        if (own.isPresent()) {
            return view.replacement(mirror, own.get(), name)
                    .<MirrorTopicPlan>map(reason -> new Skip(
                            reason,
                            "keep the old records with \""
                                    + ShellCommand.lograft("mirror failover")
                                            .argument(mirror.name())
                                            .option("--topic=", name)
                                    + "\", or delete them with \""
                                    + ShellCommand.lograft("topic delete").argument(name) + "\" to copy the new topic"))
                    .orElseGet(() -> new Follow(
                            present.get().partitions().size()
                                    < offer.topic().leaders().size(),
                            settings.changeOf(present.get(), mirror),
                            settings));
        }
        List<String> clusters = new ArrayList<>(offer.link()
                .filter(TopicLink::isReadOnly)
                .map(link -> link.origin().clusterIds())
                .orElse(List.of()));
        if (clusters.contains(image.clusterId())) {
            return new Cycle();
        }
        clusters.add(view.clusterId());
        TopicLink.Origin origin = new TopicLink.Origin(offer.topic().id(), clusters);
        if (present.isEmpty()) {
            return new Create(origin, settings);
        }
        return offer.link()
                .filter(link -> !link.isReadOnly()
                        && link.origin().topicId().equals(present.get().id()))
                .map(link -> isOutdated(
                                link, offer, image.mirrors().link(present.get().id()))
                        ? new Skip(
                                "it was mirrored back from the source already, so this cluster has the newer records",
                                "leave it out with: " + MirrorOwnership.commandToExclude(mirror.name(), name))
                        : (MirrorTopicPlan) new Reverse(
                                present.get().id(),
                                origin,
                                sharedEnds(link),
                                link.findings().caughtUpAtMs(),
                                mayMissTombstones(link, settings, wallMs)))
                .orElseGet(() -> new Skip(
                        "a topic of this name exists here",
                        "delete it with \""
                                + ShellCommand.lograft("topic delete").argument(name)
                                + "\", and the mirror creates it; or keep it with: "
                                + MirrorOwnership.commandToExclude(mirror.name(), name)));
    }

    /**
     * Returns true if the source's link is the older one. After a reversal each side has a link to the other, and
     * following the older would replace the live topic with the abandoned one. A promotion leaves its source read-only.
     */
    private static boolean isOutdated(TopicLink offered, SourceTopicInfo offer, Optional<TopicLink> own) {
        if (own.isEmpty() || !own.get().origin().topicId().equals(offer.topic().id())) {
            return false;
        }
        long lead = total(own.get()) - total(offered);
        boolean hasHandedOver =
                Boolean.parseBoolean(offer.settings().values().get(TopicSettingTable.READ_ONLY.topicKey()));
        return own.get().isReadOnly() || lead > 0 || (lead == 0 && hasHandedOver);
    }

    /** A copy that has stored no time may have missed any tombstone. */
    private static boolean mayMissTombstones(TopicLink link, MirroredTopicConfig settings, long wallMs) {
        return settings.isCompacted()
                && link.findings().caughtUpAtMs().values().stream()
                        .min(Long::compare)
                        .map(atMs -> wallMs - atMs > MirroredTopicConfig.tombstoneMs(settings.values()))
                        .orElse(true);
    }

    private static long total(TopicLink link) {
        return link.endOffsets().stream().mapToLong(Long::longValue).sum();
    }

    /** A copy that had failed may differ from this cluster's partition at any offset. */
    private static List<Long> sharedEnds(TopicLink link) {
        return IntStream.range(0, link.endOffsets().size())
                .mapToObj(partition -> link.findings().failures().containsKey(partition)
                        ? Long.valueOf(0)
                        : link.endOffsets().get(partition))
                .toList();
    }
}
