package io.lograft.metadata.control;

import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand.AssignDirectories;
import io.lograft.metadata.command.MetadataCommand.ReportDirectories;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Handles two metadata commands that brokers send to the controller: one reports failed or full log directories, and
 * the other assigns replicas to directories.
 *
 * <p>A broker uses a directory for a replica only after that assignment is stored in the cluster metadata. So the
 * metadata always shows where a replica's records are, and a replica whose directory is gone is never mistaken for a
 * new, empty one.
 */
final class LogDirMetadataCommandHandler {
    private final BrokerImage broker;
    private final ClusterImage image;
    private final LeaderAndIsrSelector choice;
    private final PartitionChangeBatch changes;
    private final PartitionChangeBuilder.Factory drafts;
    private final Set<PartitionId> named = new HashSet<>();

    private LogDirMetadataCommandHandler(
            ClusterImage image, BrokerImage broker, PartitionChangeBuilder.Factory drafts) {
        this.broker = broker;
        this.image = image;
        this.choice = new LeaderAndIsrSelector(image);
        this.changes = new PartitionChangeBatch(image);
        this.drafts = drafts;
    }

    /** Replicas in a failed directory count as fenced; others take over from those in a full one where they can. */
    static MetadataCommandResult report(
            ClusterImage image, long index, ReportDirectories command, PartitionChangeBuilder.Factory drafts) {
        Optional<MetadataCommandResult> refusal = BrokerFencingHandler.checkRegistration(image, command.broker());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        BrokerImage before = image.brokers().get(command.broker().id());
        BrokerImage after = before.withDirectories(
                before.directories().afterReport(command.failed(), command.full(), before.lastUnfencedEpoch()));
        return after.equals(before)
                ? new MetadataCommandResult(
                        List.of(), MetadataCommandReply.ok(new MetadataCommandReply.PartitionsChanged(0)))
                : BrokerFencingHandler.reconcilePartitions(image, index, List.of(after), Map.of(), drafts);
    }

    static MetadataCommandResult assign(
            ClusterImage image, AssignDirectories command, PartitionChangeBuilder.Factory drafts) {
        Optional<MetadataCommandResult> refusal = BrokerFencingHandler.checkRegistration(image, command.broker());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        LogDirMetadataCommandHandler change = new LogDirMetadataCommandHandler(
                image, image.brokers().get(command.broker().id()), drafts);
        return change.changes.decideAll(
                command.assignments(),
                assignment -> change.changes.decide(
                        assignment.partition(),
                        (code, why) -> change.refused(code, assignment, why),
                        (topic, partition) -> change.assign(assignment, topic, partition)));
    }

    private MetadataCommandReply assign(DirectoryAssignment assignment, TopicImage topic, PartitionImage partition) {
        BrokerId self = broker.id();
        DirectoryId target = assignment.directory();
        if (!named.add(assignment.partition())) {
            return refused(ErrorCode.INVALID_REQUEST, assignment, "it is named twice");
        }
        DirectoryId former =
                partition.replica(self).map(replica -> replica.directory()).orElse(null);
        if (former == null) {
            return refused(ErrorCode.INVALID_REQUEST, assignment, "the replicas are at " + partition.replicaIds());
        }
        if (!target.isAssigned() || !broker.hasDirectory(target)) {
            return refused(
                    ErrorCode.INVALID_REQUEST,
                    assignment,
                    "the usable directories are " + broker.directories().usable());
        }
        PartitionChangeBuilder draft = drafts.begin(topic, partition);
        if (draft.needsDirectoryOf(self) && !broker.hasDirectory(former)) {
            return refused(
                    ErrorCode.INVALID_REQUEST,
                    assignment,
                    "its records are in directory " + former + ", which cannot be used");
        }
        draft.moveTo(self, target);
        if (former.isAssigned() && partition.isLedBy(self)) {
            // The replica is closed and reopened, in the new directory or the old one, so its leader epoch must end.
            List<BrokerId> others = choice.successors(draft, partition.isr(), self);
            draft.electLeader(others.isEmpty() ? self : others.get(0));
        }
        return changes.put(assignment.partition(), draft.build());
    }

    private MetadataCommandReply refused(ErrorCode code, DirectoryAssignment assignment, String why) {
        return MetadataCommandReply.refused(
                code,
                "replica of " + image.nameOf(assignment.partition()) + " at " + broker.ref() + " to be in directory "
                        + assignment.directory() + ": " + why);
    }
}
