package io.lograft.broker.gateway;

import io.lograft.client.GroupGeneration;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.TransactRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Validates and parses a Transact request of the gRPC {@code LogService}. Such a request writes records and commits
 * offsets atomically. Pure.
 */
final class TransactRequestValidator {
    private static final int ITEMS_MAX = 10_000;
    private static final Pattern MEMBERSHIP = Pattern.compile("([0-9]{1,9}):(.+)");

    private TransactRequestValidator() {}

    /** Returns why the request is invalid, or null if it is valid. */
    static String fault(TransactRequest request) {
        if (request.getTransactionalId().isEmpty()) {
            return "transactional_id is missing";
        }
        if (request.getRecordsCount() + request.getCommitsCount() == 0) {
            return "neither records nor commits";
        }
        if (request.getRecordsCount() > ITEMS_MAX || request.getCommitsCount() > ITEMS_MAX) {
            return request.getRecordsCount() + " records or " + request.getCommitsCount() + " commits are more than "
                    + ITEMS_MAX;
        }
        if (request.getGroup().isEmpty() != (request.getCommitsCount() == 0)) {
            return "commits need a group, and a group needs commits";
        }
        if (!request.getMembership().isEmpty()
                && !MEMBERSHIP.matcher(request.getMembership()).matches()) {
            return "membership is not one that Subscribe sent";
        }
        return Stream.concat(
                        request.getRecordsList().stream().map(PublishRecordValidator::fault),
                        request.getCommitsList().stream().map(SubscribeRequestValidator::fault))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Encodes a generation and member id as the membership token that a stream sends to its client. */
    static String membership(GroupGeneration member) {
        return member.generation() + ":" + member.memberId();
    }

    static GroupGeneration member(TransactRequest request) {
        Matcher parts = MEMBERSHIP.matcher(request.getMembership());
        return parts.matches()
                ? new GroupGeneration(request.getGroup(), parts.group(2), "", Integer.parseInt(parts.group(1)))
                : GroupGeneration.outside(request.getGroup());
    }

    /** Returns the offsets to commit. If a partition occurs several times, the highest offset wins. */
    static Map<TopicPartition, OffsetAndMetadata> commits(TransactRequest request) {
        Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
        request.getCommitsList()
                .forEach(commit -> commits.merge(
                        new TopicPartition(commit.getTopic(), commit.getPartition()),
                        OffsetAndMetadata.of(commit.getOffset()),
                        (one, other) -> one.offset() > other.offset() ? one : other));
        return commits;
    }
}
