package io.lograft.cli.group;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.SentinelOptionals;
import io.lograft.client.group.GroupDescription;
import io.lograft.client.group.GroupListing;
import io.lograft.client.group.OffsetMove;
import io.lograft.model.TopicPartition;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The JSON output of the {@code group} commands. The Kafka-compatible tools format their output from these records too.
 */
public final class GroupJson {
    public record Listed(String group, String state, String kind, int memberCount, int coordinator, OptionalLong lag) {
        static Listed of(GroupListing group, OptionalLong lag) {
            return new Listed(
                    group.groupId(), group.state(), group.kind(), group.memberCount(), group.coordinator(), lag);
        }
    }

    public record Described(
            String group,
            String state,
            String kind,
            Optional<String> assignor,
            int epoch,
            int coordinator,
            String coordinatorAddress,
            List<Member> members,
            List<Position> partitions,
            OptionalLong lag) {
        static Described of(GroupDescription group, OptionalLong lag) {
            return new Described(
                    group.groupId(),
                    group.state(),
                    group.kind(),
                    SentinelOptionals.ifEmpty(group.assignor()),
                    group.epoch(),
                    group.coordinator().brokerId(),
                    group.coordinator().address(),
                    group.members().stream().map(Member::of).toList(),
                    group.partitions().stream().map(Position::of).toList(),
                    lag);
        }
    }

    public record Member(
            String memberId,
            Optional<String> instanceId,
            String clientId,
            String host,
            int epoch,
            Optional<Instant> joinedMs,
            List<TopicPartition> partitions) {
        static Member of(GroupDescription.Member member) {
            return new Member(
                    member.memberId(),
                    member.instanceId(),
                    member.clientId(),
                    member.host(),
                    member.epoch(),
                    member.joined(),
                    member.partitions());
        }
    }

    public record Position(
            @Json.Flat TopicPartition partition,
            OptionalLong committed,
            OptionalLong logEnd,
            OptionalLong lag,
            Optional<Double> lagSeconds,
            Optional<String> memberId,
            Optional<Instant> ownedSinceMs,
            OptionalLong highWatermark,
            OptionalLong totalLag) {
        static Position of(GroupDescription.Partition partition) {
            return new Position(
                    partition.topicPartition(),
                    partition.committed(),
                    partition.logEnd(),
                    partition.lag(),
                    partition.lagTime().map(age -> age.toMillis() / 1000.0),
                    partition.memberId(),
                    partition.ownedSince(),
                    partition.highWatermark(),
                    partition.totalLag());
        }
    }

    public record Reset(
            String group,
            boolean dryRun,
            List<Moved> partitions,
            boolean changed,
            List<TopicPartition> leftAlone,
            Optional<String> time,
            Optional<String> undo) {}

    public record Moved(@Json.Flat TopicPartition partition, OptionalLong before, long after, Optional<String> bound) {
        static Moved of(OffsetMove move) {
            Optional<String> bound = move.bound() == OffsetMove.Bound.NONE
                    ? Optional.empty()
                    : Optional.of(move.bound().name().toLowerCase(Locale.ROOT).replace('_', '-'));
            return new Moved(move.topicPartition(), move.before(), move.after(), bound);
        }
    }

    private GroupJson() {}
}
