package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorCopies;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import io.lograft.proto.v1.ReportCopiesResponse;
import io.lograft.proto.v1.UpkeepStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The status of a mirror (which copies topics from another cluster) and of its partitions, collected from all live
 * brokers.
 *
 * @param partitions all partitions of the mirrored topics, sorted by topic name and partition number
 * @param isCurrent true if every live broker has responded, from metadata at least as new as this broker's
 */
record MirrorStatusSnapshot(List<CopyStatus> partitions, UpkeepStatus syncStatus, boolean isCurrent) {

    /** Queries the live brokers. The future never fails, and completes on any thread. */
    static CompletableFuture<MirrorStatusSnapshot> of(MirrorContext context, String mirror) {
        ClusterImage image = context.image();
        Map<BrokerId, CompletableFuture<ReportCopiesResponse>> reports = new TreeMap<>();
        image.replicaBrokers().stream()
                .filter(broker -> !broker.fenced())
                .forEach(broker -> reports.put(broker.id(), context.peers().report(broker.id(), mirror)));
        return CompletableFuture.allOf(reports.values().toArray(CompletableFuture[]::new))
                .handle((all, someFailure) -> of(image, mirror, reports));
    }

    private static MirrorStatusSnapshot of(
            ClusterImage image, String mirror, Map<BrokerId, CompletableFuture<ReportCopiesResponse>> reports) {
        Map<Integer, Map<TopicPartition, CopyStatus>> byBroker = new HashMap<>();
        UpkeepStatus.Builder syncStatus = UpkeepStatus.newBuilder();
        boolean isCurrent = true;
        for (Map.Entry<BrokerId, CompletableFuture<ReportCopiesResponse>> broker : reports.entrySet()) {
            try {
                ReportCopiesResponse report = MirrorContext.await(broker.getValue());
                byBroker.put(
                        broker.getKey().value(),
                        report.getPartitionsList().stream()
                                .collect(Collectors.toMap(MirrorCopies::partition, Function.identity())));
                syncStatus.mergeFrom(report.getUpkeep());
                isCurrent &= report.getMetadataIndex() >= image.index();
            } catch (RequestFailedException silent) {
                syncStatus.addNotes("broker " + broker.getKey() + " does not answer: " + silent.getMessage());
                isCurrent = false;
            }
        }
        List<CopyStatus> partitions = new ArrayList<>();
        for (TopicLink link : image.mirrors().linksOf(mirror)) {
            TopicImage topic = image.topic(link.topic()).orElseThrow();
            for (PartitionImage partition : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), partition.partition());
                CopyStatus reported =
                        byBroker.getOrDefault(partition.leader(), Map.of()).get(name);
                // A partition that was added after the end was never mirrored.
                if (link.isReadOnly() || name.partition() < link.endOffsets().size()) {
                    partitions.add(status(image, link, name, Optional.ofNullable(reported)));
                }
            }
        }
        partitions.sort(Comparator.comparing(MirrorCopies::partition));
        return new MirrorStatusSnapshot(partitions, syncStatus.build(), isCurrent);
    }

    private static CopyStatus status(
            ClusterImage image, TopicLink link, TopicPartition name, Optional<CopyStatus> reported) {
        CopyStatus.Builder status = link.isReadOnly()
                ? reported.map(CopyStatus::toBuilder)
                        .orElseGet(() ->
                                MirrorCopies.status(name, MirrorCopies.UNKNOWN).setNote("no leader has reported on it"))
                : MirrorCopies.status(name, link.state().word())
                        .setEndOffset(link.endOffsets().get(name.partition()));
        String failure = link.findings().failures().get(name.partition());
        TopicLink.Gap gap = link.findings().gaps().get(name.partition());
        if (failure != null) {
            // A failover waits for the word "stopped", also from a partition that has failed.
            status.setNote(failure)
                    .setState(link.state() == TopicLink.State.MIRRORING ? MirrorCopies.FAILED : status.getState());
        } else if (gap != null && status.getNote().isEmpty() && !equalsSource(image, link.mirror(), link.state())) {
            status.setNote(gap.toString());
        }
        return status.build();
    }

    /** Returns true if a gap is no loss, because the topic has all that its source had, and was not meant to keep more. */
    static boolean equalsSource(ClusterImage image, String mirror, TopicLink.State state) {
        return state == TopicLink.State.PROMOTED
                && image.mirrors().named(mirror).filter(Mirror::keepsRecords).isEmpty();
    }
}
