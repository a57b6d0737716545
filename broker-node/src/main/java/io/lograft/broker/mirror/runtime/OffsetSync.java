package io.lograft.broker.mirror.runtime;

import io.grpc.Channel;
import io.lograft.broker.coordinator.CoordinatorLocation;
import io.lograft.broker.mirror.GroupOffsetPolicy;
import io.lograft.broker.mirror.MirrorException;
import io.lograft.broker.mirror.NameFilter;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.broker.mirror.SourceView;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.control.TopicRules;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.CommittedOffset;
import io.lograft.proto.v1.CopyStatus;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Copies the committed offsets of a source's groups to their coordinators here. For one thread. */
final class OffsetSync {
    private static final long CALL_MS = 10_000;

    /**
     * The outcome of one copy. Each list has the names of groups.
     *
     * @param groups those that have offsets for mirrored partitions
     * @param activeAtSource those of them that have members at the source
     * @param activeHere those that were left alone, because they have members here
     * @param refusals sentences about offsets and queues that are not copied
     */
    record Outcome(List<String> groups, List<String> activeAtSource, List<String> activeHere, List<String> refusals) {

        List<String> notes() {
            List<String> notes = new ArrayList<>(refusals);
            if (!activeHere.isEmpty()) {
                notes.add("offsets are not copied for groups that have members here: " + Amount.some(activeHere));
            }
            return notes;
        }
    }

    private final MirrorContext context;
    private final Mirror mirror;
    private final NameFilter filter;
    private final GroupOffsetPolicy policy = new GroupOffsetPolicy();

    OffsetSync(MirrorContext context, Mirror mirror) {
        this.context = context;
        this.mirror = mirror;
        this.filter = new NameFilter(mirror.selection());
    }

    /** The selected groups of all the source's brokers. */
    SortedMap<String, SourceCluster.GroupState> read(SourceCluster source, SourceView view) {
        SortedMap<String, SourceCluster.GroupState> groups = new TreeMap<>();
        view.brokers().forEach(broker -> groups.putAll(source.await(source.groups(broker, filter::takesGroup))));
        return groups;
    }

    /** A worker that comes here after a promotion would otherwise create its queue again, and repeat all its work. */
    static Optional<String> noteOnQueues(SortedMap<String, SourceCluster.GroupState> groups) {
        List<String> queues = groups.keySet().stream()
                .filter(name -> groups.get(name).isQueue())
                .map(TopicRules::abbreviate)
                .toList();
        return queues.isEmpty()
                ? Optional.empty()
                : Optional.of("the source's queues (share groups) are not copied: " + Amount.some(queues)
                        + ". Before their workers move here, run queue create and queue reset");
    }

    /** Copies the offsets for these partitions. Throws {@link MirrorException} if a later try may copy more. */
    Outcome copy(SourceCluster source, List<CopyStatus> partitions) {
        SourceView view = source.await(
                source.view(partitions.stream().map(CopyStatus::getTopic).collect(Collectors.toSet())));
        ClusterImage image = context.image();
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (CopyStatus partition : partitions) {
            if (partition.getEndOffset() >= 0
                    && !partition.getState().equals(CopyStates.FAILED)
                    && isSame(image, view, partition.getTopic())) {
                ends.put(CopyStates.partition(partition), partition.getEndOffset());
            }
        }
        SortedMap<String, SourceCluster.GroupState> groups = read(source, view);
        Optional<String> queues = noteOnQueues(groups);
        groups.values()
                .removeIf(group ->
                        Collections.disjoint(ends.keySet(), group.offsets().keySet()));
        policy.retain(groups.keySet());
        Outcome outcome =
                new Outcome(List.copyOf(groups.keySet()), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        queues.ifPresent(outcome.refusals()::add);
        List<MirrorException> failures = new ArrayList<>();
        groups.forEach((name, group) -> {
            if (group.hasMembers()) {
                outcome.activeAtSource().add(name);
            }
            try {
                copy(
                        image,
                        name,
                        policy.due(name, group.offsets(), ends, context.clock().nowMs()));
            } catch (MirrorException refused) {
                if (refused.code() == ErrorCode.GROUP_NOT_EMPTY) {
                    outcome.activeHere().add(name);
                } else if (refused.code().isRetriable()) {
                    failures.add(refused);
                } else {
                    outcome.refusals().add(refusal(name, refused.getMessage()));
                }
            }
        });
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
        return outcome;
    }

    /** False if the offsets at the source count the records of another topic, or this one is writable already. */
    private boolean isSame(ClusterImage image, SourceView view, String topic) {
        return image.topic(topic)
                .flatMap(found -> image.mirrors().readOnlyLink(found.id()))
                .filter(link -> view.replacement(mirror, link, topic).isEmpty())
                .isPresent();
    }

    private void copy(ClusterImage image, String group, Map<TopicPartition, SourceCluster.Position> due) {
        if (due.isEmpty()) {
            return;
        }
        BrokerId coordinator = switch (context.groups().find(group).join()) {
            case CoordinatorLocation.Found(BrokerId broker) -> broker;
            case CoordinatorLocation.Missing(ErrorCode code, String message) ->
                throw new MirrorException(code, message);
        };
        CommitOffsetsRequest.Builder commit =
                CommitOffsetsRequest.newBuilder().setGroupId(group).setGenerationId(-1);
        policy.commits(group, due, committed(image, coordinator, group))
                .forEach((partition, position) -> commit.addOffsets(CommittedOffset.newBuilder()
                        .setTopicId(WireBytes.topicId(
                                image.topic(partition.topic()).orElseThrow().id()))
                        .setPartition(partition.partition())
                        .setOffset(position.offset())
                        // The source's epoch means nothing here. If it were higher, Kafka's consumers would wait for
                        // it.
                        .setLeaderEpoch(-1)
                        .setMetadata(position.metadata())));
        if (commit.getOffsetsCount() > 0) {
            for (CommittedOffset result : context.call(
                            coordinator, channel -> stub(channel).commitOffsets(commit.build()))
                    .getResultsList()) {
                if (result.hasFailure()) {
                    throw new MirrorException(
                            ErrorCodes.fromProto(result.getFailure().getCode()),
                            result.getFailure().getMessage());
                }
            }
        }
        policy.done(group, due, context.clock().nowMs());
    }

    private Map<TopicPartition, Long> committed(ClusterImage image, BrokerId coordinator, String group) {
        FetchOffsetsRequest request =
                FetchOffsetsRequest.newBuilder().setGroupId(group).build();
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (CommittedOffset offset : context.call(
                        coordinator, channel -> stub(channel).fetchOffsets(request))
                .getOffsetsList()) {
            image.topic(TopicId.fromBytes(offset.getTopicId().toByteArray()))
                    .ifPresent(topic ->
                            offsets.put(new TopicPartition(topic.name(), offset.getPartition()), offset.getOffset()));
        }
        return offsets;
    }

    private static GroupServiceGrpc.GroupServiceBlockingStub stub(Channel channel) {
        return GroupServiceGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_MS, TimeUnit.MILLISECONDS);
    }

    private static String refusal(String group, String why) {
        return "offsets of group " + TopicRules.abbreviate(group) + " are not copied: " + why;
    }
}
