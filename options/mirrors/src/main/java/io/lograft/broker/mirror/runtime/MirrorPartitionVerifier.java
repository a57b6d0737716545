package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorFetchResult;
import io.lograft.broker.mirror.MirrorRecordComparison;
import io.lograft.broker.mirror.MirrorSourceBatchFilter;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.VerifyMirrorRequest;
import io.lograft.proto.v1.VerifyMirrorResponse;
import java.util.List;
import java.util.Optional;

/**
 * Verifies a mirrored partition by comparing its records with those in the source cluster. It skips records that either
 * cluster has deleted, and records that are not copied yet.
 *
 * <p>The comparison runs on the broker that leads the copy, and blocks the request's thread. Each request compares for
 * a few seconds, and returns the offset at which to continue.
 */
record MirrorPartitionVerifier(MirrorContext context, VerifyMirrorRequest request) {
    private static final long WORK_MS = 5_000;
    private static final int FETCH_WAIT_MS = 500;
    private static final int FETCH_BYTES = 1 << 20;

    VerifyMirrorResponse run() {
        Mirror mirror = context.metadata().mirror(request.getName());
        ClusterImage image = context.image();
        Optional<TopicImage> topic = image.topic(request.getTopic());
        TopicLink link = topic.flatMap(found -> image.mirrors().link(found.id()))
                .filter(found -> found.mirror().equals(mirror.name()))
                .orElseThrow(() -> unknown(ErrorCode.UNKNOWN_TOPIC));
        PartitionImage partition = topic.get()
                .partition(request.getPartition())
                .filter(found -> link.isReadOnly()
                        || found.partition() < link.endOffsets().size())
                .orElseThrow(() -> unknown(ErrorCode.UNKNOWN_PARTITION));
        Optional<MirrorLocalLog> log = context.logs().find(new PartitionId(link.topic(), request.getPartition()));
        if (log.isPresent()) {
            try (SourceClusterClient source = context.sources().connect(mirror.source())) {
                return compare(mirror, link, log.get(), source);
            }
        }
        if (request.getRelayed() || !partition.hasLeader()) {
            throw new RequestFailedException(ErrorCode.LEADER_NOT_AVAILABLE, name() + " has no leader now");
        }
        return MirrorContext.await(context.peers()
                .verify(
                        new BrokerId(partition.leader()),
                        request.toBuilder().setRelayed(true).build()));
    }

    private VerifyMirrorResponse compare(
            Mirror mirror, TopicLink link, MirrorLocalLog log, SourceClusterClient source) {
        long copied = Math.min(
                log.view().highWatermark(),
                link.isReadOnly() ? Long.MAX_VALUE : link.endOffsets().get(request.getPartition()));
        VerifyMirrorResponse.Builder found = VerifyMirrorResponse.newBuilder()
                .setNextOffset(Math.max(request.getFromOffset(), log.startOffset()))
                .setEndOffset(request.hasEndOffset() ? Math.min(request.getEndOffset(), copied) : copied);
        SourceClusterMetadata view = source.await(source.view(List.of(request.getTopic())));
        Optional<String> replacement = view.replacement(mirror, link, request.getTopic())
                .or(() -> Optional.of(request.getTopic())
                        .filter(view::lacks)
                        .map(name -> view.absence(name()) + "; "
                                + SourceClusterMetadata.cureOfDeletion(mirror.name(), name)));
        if (replacement.isPresent()) {
            return found.setDifference(replacement.get()).build();
        }
        SourceClusterMetadata.Leader leader =
                view.leader(name()).orElseThrow(() -> MirrorFailures.ofSource(view.absence(name())));
        long firstOffset = found.getNextOffset();
        long untilMs = context.clock().nowMs() + WORK_MS;
        while (found.getNextOffset() < found.getEndOffset()
                && found.getDifference().isEmpty()
                && context.clock().nowMs() < untilMs) {
            SourceClusterClient.Read read = new SourceClusterClient.Read(
                    name(), link.origin().topicId(), leader.epoch(), found.getNextOffset(), -1);
            switch (source.await(source.fetch(leader.broker(), List.of(read), FETCH_WAIT_MS, FETCH_BYTES))
                    .get(name())) {
                case MirrorFetchResult.Records records
                when !records.bytes().hasRemaining() && records.lastStableOffset() > read.offset() -> {
                    // A source with tiered storage sends nothing until it has downloaded the records.
                    if (found.getNextOffset() == firstOffset && context.clock().nowMs() >= untilMs) {
                        throw MirrorFailures.ofSource(
                                "the source sends no records of " + name() + " from offset " + firstOffset);
                    }
                }
                case MirrorFetchResult.Records records ->
                    compare(log, new MirrorSourceBatchFilter(records, read.offset()), found);
                case MirrorFetchResult.OutOfRange(long start) when start > read.offset() -> found.setNextOffset(start);
                case MirrorFetchResult.Throttled throttled -> {
                    // The next fetch waits for as long as the source has asked.
                }
                case MirrorFetchResult.Unavailable(String reason) -> throw MirrorFailures.ofSource(reason);
                default -> found.setDifference(endsEarly(found));
            }
        }
        return found.build();
    }

    private void compare(MirrorLocalLog log, MirrorSourceBatchFilter batches, VerifyMirrorResponse.Builder found) {
        long from = found.getNextOffset();
        long to = Math.min(batches.nextOffset(), found.getEndOffset());
        if (to == from) {
            found.setDifference(batches.fault().orElse(endsEarly(found)));
            return;
        }
        MirrorRecordComparison match = MirrorRecordComparison.of(
                log.batches(context.logs().readSource(), from, to),
                batches.visible(),
                new MirrorRecordComparison.Scope(from, to, log.isCompacted()));
        found.setNextOffset(to)
                .setEqualRecords(found.getEqualRecords() + match.equalCount())
                .setUnmatchedRecords(found.getUnmatchedRecords() + match.unmatchedCount())
                .setDifference(match.difference().orElse(""));
    }

    private static String endsEarly(VerifyMirrorResponse.Builder found) {
        return "the source has nothing at offset " + found.getNextOffset() + ", and the copy ends at "
                + found.getEndOffset();
    }

    private TopicPartition name() {
        return new TopicPartition(request.getTopic(), request.getPartition());
    }

    private RequestFailedException unknown(ErrorCode code) {
        return new RequestFailedException(
                code,
                "mirror " + request.getName() + " has no partition " + request.getPartition() + " of topic '"
                        + TopicNameAndConfigValidator.abbreviate(request.getTopic()) + "'");
    }
}
