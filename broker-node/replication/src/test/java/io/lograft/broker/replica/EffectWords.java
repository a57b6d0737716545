package io.lograft.broker.replica;

import io.lograft.model.EpochStart;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Tells the effects of a replica in words, for the scripts of {@link ReplicaScenarioTest}. */
final class EffectWords {
    private EffectWords() {}

    /** The id of a stream in a script. Its last digit gives its kind. */
    static long stream(int peer, ReplicationStreamKind kind) {
        return peer * 10L + (kind == ReplicationStreamKind.IN_SYNC ? 0 : 1);
    }

    static String of(ReplicaEffect effect) {
        return switch (effect) {
            case ReplicaEffect.Append append ->
                "appends request " + append.requestId() + " at " + append.baseOffset() + " in epoch "
                        + append.leaderEpoch();
            case ReplicaEffect.AppendReplicated append ->
                "appends " + append.fromOffset() + "-" + (append.nextOffset() - 1);
            case ReplicaEffect.TruncateTo truncate -> "truncates to " + truncate.offset();
            case ReplicaEffect.StartOverAt start -> "starts over at " + start.offset();
            case ReplicaEffect.InheritLogState inherit -> "inherit " + inherit.logState();
            case ReplicaEffect.RecordFlushMode record ->
                "records flush.mode=" + record.mode().name().toLowerCase(Locale.ROOT);
            case ReplicaEffect.HighWatermarkChanged changed -> "the high watermark is " + changed.highWatermark();
            case ReplicaEffect.Complete complete -> "request " + complete.requestId() + " <- " + of(complete.outcome());
            case ReplicaEffect.ToPeer toPeer -> toPeer(toPeer);
            case ReplicaEffect.ProposeIsr proposal ->
                "controller <- propose in sync"
                        + proposal.members().stream()
                                .map(member -> " " + member.id())
                                .collect(Collectors.joining());
            case ReplicaEffect.RequestLeadershipTransfer request ->
                "controller <- hand epoch " + request.leaderEpoch() + " over: " + request.reason();
            case ReplicaEffect.ReportMissingRecords report -> "REPORTS: " + report.reason();
            case ReplicaEffect.FailReplica failure -> "STOPS: " + failure.reason();
            default -> effect.toString();
        };
    }

    private static String toPeer(ReplicaEffect.ToPeer effect) {
        return switch (effect) {
            case ReplicaEffect.SendFollowing following ->
                "broker " + following.follower() + " <- accepted: "
                        + (following.startOver() ? "start over at " : "truncate to ") + following.truncateTo()
                        + ", high watermark " + following.highWatermark();
            case ReplicaEffect.RefuseFollow refusal ->
                "broker " + refusal.follower() + " <- " + refusal.code() + ": " + refusal.message();
            case ReplicaEffect.AppendTo push ->
                "broker " + push.follower() + " <- "
                        + (push.maxBytes() == 0 ? "" : "records from " + push.fromOffset() + ", ") + "high watermark "
                        + push.highWatermark();
            case ReplicaEffect.ConnectTo connect -> "connects to broker " + connect.leader();
            case ReplicaEffect.DisconnectFrom disconnect -> "disconnects from broker " + disconnect.leader();
            case ReplicaEffect.SendFollow follow ->
                "broker " + follow.leader() + " <- Follow " + follow.number() + " in epoch " + follow.leaderEpoch()
                        + " on the " + (follow.streamId() % 10 == 0 ? "in-sync" : "catch-up") + " stream, log end "
                        + follow.logEndOffset() + of(follow.epochs());
            case ReplicaEffect.SendAck ack ->
                "broker " + ack.leader() + " <- I have " + ack.logEndOffset() + ", flushed " + ack.flushedOffset()
                        + (ack.osMode() ? ", and count my page cache" : "") + ", for Follow " + ack.number();
            case ReplicaEffect.SendUnfollow unfollow ->
                "broker " + unfollow.leader() + " <- Follow " + unfollow.number() + " ends";
        };
    }

    private static String of(List<EpochStart> epochs) {
        return epochs.isEmpty()
                ? ""
                : epochs.stream()
                        .map(start -> start.epoch() + " from " + start.startOffset())
                        .collect(Collectors.joining(", ", ", epochs ", ""));
    }

    private static String of(ProduceOutcome outcome) {
        return switch (outcome) {
            case ProduceOutcome.Acknowledged done ->
                (done.duplicate() ? "already written at " : "written at ") + done.baseOffset() + " in epoch "
                        + done.leaderEpoch() + ", held by " + done.replicasHolding() + ", flushed by "
                        + done.replicasFlushed();
            case ProduceOutcome.Refused refused ->
                refused.code()
                        + refused.leader()
                                .map(leader -> ", broker " + leader + " leads epoch " + refused.leaderEpoch())
                                .orElse("");
        };
    }
}
