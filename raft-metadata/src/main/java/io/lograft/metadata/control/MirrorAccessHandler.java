package io.lograft.metadata.control;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Handles the metadata commands by which a mirror copies ACLs and users. */
final class MirrorAccessHandler {
    private MirrorAccessHandler() {}

    static MetadataCommandResult follow(ClusterImage image, Mirror mirror, MirrorChange.FollowAccess follow) {
        // Replacing a mirror needs fewer permissions than trusting its source with ACLs and users.
        if (!mirror.source().equals(follow.mirror().source())) {
            return MetadataCommandResult.refused(
                    ErrorCode.UNSAFE_CHANGE, "mirror " + mirror.name() + " was replaced by one with another source");
        }
        MirrorProgress progress = image.mirrors().progress(mirror.name());
        return mirror.state() == Mirror.State.ENDED
                ? MirrorCommandHandler.hasEnded(mirror)
                : new MetadataCommandResult(
                        List.of(new MetadataRecord.MirrorProgressRecord(
                                progress.with(progress.access().withScope(follow.scope())))),
                        MetadataCommandReply.OK);
    }

    static MetadataCommandResult copy(ClusterImage image, Mirror mirror, MirrorChange.CopyAccess copy) {
        MirrorProgress progress = image.mirrors().progress(mirror.name());
        if (mirror.state() != Mirror.State.RUNNING || progress.access().scope() != copy.scope()) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST, "mirror " + mirror.name() + " no longer copies these ACLs and users");
        }
        if (copy.wallMs() > 0
                && copy.promotedCount()
                        != MirrorOwnership.promotedTopics(image, mirror.name()).size()) {
            return MetadataCommandResult.refused(
                    ErrorCode.BUSY, "topics of mirror " + mirror.name() + " were promoted meanwhile");
        }
        MetadataCommandResult changed = AlterAccessHandler.decide(image, copy.change());
        if (!changed.reply().isOk()) {
            return changed;
        }
        NavigableSet<Long> seen = new TreeSet<>(progress.access().seen());
        copy.gone().forEach(seen::remove);
        seen.addAll(copy.seen());
        List<MetadataRecord> records = new ArrayList<>(changed.records());
        records.add(new MetadataRecord.MirrorProgressRecord(
                progress.with(new FollowedAccess(copy.scope(), seen)).withLostWrites(lostWrites(image, copy))));
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    /** The denials of a mirror's first copy take nothing away, because the source had them all along. */
    private static List<MirrorProgress.LostWrite> lostWrites(ClusterImage image, MirrorChange.CopyAccess copy) {
        boolean isFirst =
                image.mirrors().progress(copy.mirror()).access().seen().isEmpty();
        Stream<AccessRule> revoked = writeRules(copy.change().remove())
                .filter(rule -> !rule.isDeny() && image.access().containsKey(rule.key()));
        Stream<AccessRule> denied = writeRules(copy.change().put())
                .filter(rule -> rule.isDeny() && !isFirst && !image.access().containsKey(rule.key()));
        return Stream.concat(revoked, denied)
                .filter(rule -> copy.wallMs() > 0)
                .map(rule -> new MirrorProgress.LostWrite(rule, copy.wallMs()))
                .toList();
    }

    private static Stream<AccessRule> writeRules(Collection<AccessEntry> entries) {
        return entries.stream()
                .filter(AccessRule.class::isInstance)
                .map(AccessRule.class::cast)
                .filter(rule -> rule.operation().includes(Operation.WRITE));
    }
}
