package io.lograft.client.queue;

import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DescribeQueueResponse;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.wire.ErrorCodes;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Converts the queue service's responses to the SDK's public types. Pure. */
final class QueueProtoConverter {
    private QueueProtoConverter() {}

    static QueueDescription description(
            String name, DescribeQueueResponse queue, Map<TopicPartition, QueuePartitionReport> reports) {
        return new QueueDescription(
                name,
                queue.getState(),
                queue.getCoordinator(),
                Collections.unmodifiableSortedMap(new TreeMap<>(queue.getSettingsMap())),
                List.copyOf(queue.getTopicsList()),
                queue.getMembersList().stream().map(QueueProtoConverter::worker).toList(),
                new TreeMap<>(reports)
                        .entrySet().stream()
                                .map(report -> progress(report.getKey(), report.getValue()))
                                .toList(),
                Collections.unmodifiableSortedMap(new TreeMap<>(queue.getDeadLetterTopicNeedsMap())),
                queue.getDeadLettersDenied());
    }

    private static QueueDescription.Worker worker(DescribeQueueResponse.Member member) {
        return new QueueDescription.Worker(
                member.getId(),
                member.getClientId(),
                member.getHost(),
                List.copyOf(member.getTopicsList()),
                member.getJoinedAtMs());
    }

    private static QueueDescription.Progress progress(TopicPartition partition, QueuePartitionReport report) {
        boolean isKnown = !report.hasFailure();
        return new QueueDescription.Progress(
                partition,
                isKnown ? report.getStartOffset() : -1,
                isKnown ? report.getEndOffset() : -1,
                report.getReady(),
                report.getLeased(),
                report.getWaiting(),
                report.getDelayed(),
                report.getBehind(),
                report.getDying(),
                report.getDead(),
                report.getExpired(),
                report.getOldestAgeMs(),
                isKnown ? report.getObstacle() : report.getFailure().getMessage(),
                report.getHoldupsList().stream().map(QueueProtoConverter::held).toList(),
                report.getUnreadableDelays());
    }

    private static QueueDescription.Held held(QueuePartitionReport.Unfinished record) {
        return new QueueDescription.Held(
                record.getOffset(),
                record.hasKey() ? Optional.of(record.getKey().asReadOnlyByteBuffer()) : Optional.empty(),
                record.getCause(),
                record.getAttempts(),
                record.getMember(),
                record.getSinceMs(),
                record.getUntilMs(),
                record.getBehind(),
                record.getReason());
    }

    /** Returns the first partition's failure, or null if none has failed. */
    static Failure firstFailure(Collection<QueuePartitionReport> reports) {
        return reports.stream()
                .filter(QueuePartitionReport::hasFailure)
                .map(report -> ErrorCodes.read(report.getFailure()))
                .findFirst()
                .orElse(null);
    }

    /** Returns the total number of changed records. Throws if a partition has failed. */
    static long changedCount(Collection<QueuePartitionReport> reports) {
        Failure failure = firstFailure(reports);
        if (failure != null) {
            throw QueueAdminCalls.exception(failure);
        }
        return reports.stream().mapToLong(QueuePartitionReport::getChangedCount).sum();
    }
}
