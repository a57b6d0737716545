package io.lograft.broker.dump.format;

import io.lograft.broker.dump.format.LogDumpEntry.Typed;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.report.Json;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Converts the records of {@code __consumer_offsets} into fields for {@code log dump}. Pure. */
public final class GroupRecordDumpFormatter {
    private record Unknown() {}

    private record Classic(
            String groupId,
            int generation,
            String protocol,
            String leaderId,
            long writtenAtMs,
            List<ClassicMember> members) {}

    private record ClassicMember(
            String memberId, String instanceId, String clientId, String clientHost, int assignmentBytes) {}

    private record Member<S>(
            String groupId,
            String memberId,
            boolean isRemoved,
            @Json.Flat Optional<S> state) {
        Member(String groupId, String memberId, Optional<S> state) {
            this(groupId, memberId, state.isEmpty(), state);
        }
    }

    private record ConsumerState(
            String instanceId,
            String clientId,
            int memberEpoch,
            Collection<String> topics,
            String pattern,
            List<String> assigned,
            List<String> revoking,
            boolean isAway,
            @Json.IfPresent Optional<Boolean> isClassic) {}

    private record ShareState(String clientId, List<String> topics) {}

    private record Offset(
            String groupId,
            TopicId topicId,
            int partition,
            boolean isRemoved,
            @Json.Flat Optional<Commit> commit) {}

    private record Commit(
            long offset,
            int leaderEpoch,
            String metadata,
            long committedAtMs,
            @Json.IfPresent Optional<Long> retentionMs) {}

    private record Pending(
            @Json.Flat Offset offset,
            long producerId,
            @Json.Flat Optional<InTransaction> transaction) {}

    private record InTransaction(int producerEpoch, int transactionNumber) {}

    private record Ended(
            String groupId,
            long producerId,
            boolean isRemoved,
            @Json.IfPresent Optional<Integer> transactionNumber) {}

    private record Outputs(String groupId, List<String> topicIds) {}

    private record Removed(String groupId, String protocol) {}

    private GroupRecordDumpFormatter() {}

    /** Converts a decoded record. An empty argument means a record type that this version does not know. */
    public static Typed group(Optional<GroupRecord> decoded) {
        if (decoded.isEmpty()) {
            return new Typed("unknown", new Unknown());
        }
        String id = decoded.get().groupId();
        return switch (decoded.get()) {
            case GroupRecord.ClassicGroup group -> new Typed("classic-group", classic(id, group.generation()));
            case GroupRecord.ConsumerGroup group -> new Typed("consumer-group", group);
            case GroupRecord.ConsumerMember member ->
                new Typed(
                        "consumer-member",
                        new Member<>(id, member.memberId(), member.state().map(GroupRecordDumpFormatter::state)));
            case GroupRecord.ShareEpoch group -> new Typed("share-group", group);
            case GroupRecord.ShareMember member ->
                new Typed(
                        "share-member",
                        new Member<>(id, member.memberId(), member.state().map(GroupRecordDumpFormatter::state)));
            case GroupRecord.Offset offset -> new Typed("offset", offset(offset));
            case GroupRecord.PendingOffset offset -> new Typed("pending-offset", pending(offset));
            case GroupRecord.TransactionEnded ended ->
                new Typed(
                        "transaction-ended",
                        new Ended(id, ended.producerId(), ended.number().isEmpty(), ended.number()));
            case GroupRecord.Outputs outputs ->
                new Typed(
                        "output-topics",
                        new Outputs(
                                id,
                                outputs.topics().stream().map(Object::toString).toList()));
            case GroupRecord.GroupRemoved removed ->
                new Typed("group-removed", new Removed(id, removed.kind().toString()));
        };
    }

    private static Classic classic(String groupId, GroupRecord.ClassicGeneration generation) {
        List<ClassicMember> members = generation.members().stream()
                .map(member -> new ClassicMember(
                        member.identity().memberId(),
                        member.identity().instanceId(),
                        member.identity().clientId(),
                        member.identity().clientHost(),
                        member.assignment().size()))
                .toList();
        return new Classic(
                groupId,
                generation.generationId(),
                generation.protocolName(),
                generation.leaderId(),
                generation.writtenAtMs(),
                members);
    }

    private static ConsumerState state(GroupRecord.ConsumerMemberState member) {
        return new ConsumerState(
                member.identity().instanceId(),
                member.identity().clientId(),
                member.memberEpoch(),
                member.subscription().topics(),
                member.subscription().pattern(),
                held(member.holdings().assigned()),
                held(member.holdings().revoking()),
                member.isAway(),
                member.isClassic() ? Optional.of(true) : Optional.empty());
    }

    private static ShareState state(GroupRecord.ShareMemberState member) {
        return new ShareState(member.identity().clientId(), member.topics());
    }

    private static List<String> held(List<GroupRecord.HeldPartition> partitions) {
        return partitions.stream()
                .map(held -> held.partition().topic() + "-" + held.partition().partition())
                .toList();
    }

    private static Offset offset(GroupRecord.Offset offset) {
        Optional<Commit> commit = offset.committed()
                .map(known -> new Commit(
                        known.offset(),
                        known.leaderEpoch(),
                        known.metadata(),
                        known.committedAtMs(),
                        Optional.of(known.retentionMs()).filter(ms -> ms > 0)));
        return new Offset(
                offset.groupId(), offset.partition().topic(), offset.partition().partition(), commit.isEmpty(), commit);
    }

    private static Pending pending(GroupRecord.PendingOffset pending) {
        Optional<GroupRecord.PendingCommit> commit = pending.commit();
        return new Pending(
                offset(new GroupRecord.Offset(
                        pending.groupId(), pending.partition(), commit.map(GroupRecord.PendingCommit::offset))),
                pending.producerId(),
                commit.map(GroupRecord.PendingCommit::transaction)
                        .map(open -> new InTransaction(open.producerEpoch(), open.number())));
    }
}
