package io.lograft.broker.group.sim;

import io.lograft.broker.group.GroupRequest;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.group.ConsumerAssignmentChange;
import io.lograft.client.core.group.GroupMemberCore;
import io.lograft.client.core.group.GroupMemberDriver;
import io.lograft.client.core.group.GroupMemberEvent;
import io.lograft.client.core.group.GroupMemberSettings;
import io.lograft.client.core.group.TopicSubscription;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** A process that runs the SDK's {@link GroupMemberDriver} under an application whose handler takes no time. */
final class SimSdkMember extends SimSdkPort implements SimMember {
    private final SimPlace place;
    private final HandoverChecker handovers;
    private final GroupMemberDriver member;
    private final SimApplication application;

    private ClientMetadataSnapshot view = ClientMetadataSnapshot.EMPTY;
    /** How many partitions this member knew when it began to read the topic. */
    private int firstCount;

    private boolean isReading;

    private int extraTopics;

    SimSdkMember(SimProcess process, SimPlace place, GroupMemberSettings settings) {
        super(process, settings);
        this.place = place;
        this.handovers = new HandoverChecker(membership, process, place.groupId());
        this.member = new GroupMemberDriver(settings, handovers, this);
        this.application = new SimApplication(process, place.groupId(), member, this::isAdded);
    }

    @Override
    public void start() {
        if (process.world().chance(0.5)) {
            see();
        }
        subscribe();
        watchTopic();
        application.start();
    }

    private void subscribe() {
        List<String> topics = new ArrayList<>(List.of(SimTopic.NAME));
        for (int i = 0; i < extraTopics; i++) {
            topics.add("extra-" + i);
        }
        TopicSubscription subscription = TopicSubscription.toTopics(topics);
        if (!isReading) {
            isReading = true;
            firstCount = (int) view.index();
        }
        member.subscribe(subscription);
    }

    // ---- metadata

    private void see() {
        firstCount = view.isEmpty() ? process.partitionCount() : firstCount;
        view = viewOf(process.partitionCount());
        member.viewChanged(view);
    }

    @Override
    public ClientMetadataSnapshot view() {
        return view;
    }

    /** True for a partition that was added since this member reads the topic. */
    private boolean isAdded(PartitionId partition) {
        return partition.partition() >= firstCount;
    }

    /** The news of other partitions takes its time to each client. */
    private void watchTopic() {
        process.after(process.world().between(1, 500), () -> {
            if (view.isEmpty() || view.index() != process.partitionCount()) {
                see();
            }
            watchTopic();
        });
    }

    // ---- the application

    @Override
    public void addStep(ConsumerAssignmentChange step) {
        switch (step) {
            case ConsumerAssignmentChange.Assigned assigned -> application.assign(new TreeMap<>(assigned.partitions()));
            case ConsumerAssignmentChange.Revoked revoked ->
                application.revoke(revoked.partitions(), givenUp -> {
                    handovers.expect(
                            new GroupMemberEvent.RevocationCompleted(revoked.incarnation(), revoked.partitions()),
                            givenUp);
                    if (process.mutation() == GroupMutation.HANDOVER_NOT_HELD) {
                        givenUp.forEach(
                                partition -> member.awaitStart(partition).accept(-1));
                    }
                    member.acknowledgeRevocation(revoked);
                });
            case ConsumerAssignmentChange.Lost lost
            when process.mutation() == GroupMutation.LOSS_NOT_TOLD -> member.acknowledgeLoss(lost);
            case ConsumerAssignmentChange.Lost lost -> {
                handovers.lost(lost.partitions());
                application.lose(lost.partitions(), () -> {
                    handovers.lossAcknowledged(lost.partitions());
                    member.acknowledgeLoss(lost);
                });
            }
            case ConsumerAssignmentChange.Failed failed -> {
                GroupChecker.that(
                        failed.failure().code() == ErrorCode.FENCED_INSTANCE_ID,
                        process.name() + " is out: " + failed.failure());
                process.fenced();
            }
        }
    }

    @Override
    public boolean hasSteps() {
        return application.hasSteps();
    }

    @Override
    public long idleSinceMs() {
        return GroupMemberEvent.Tick.POLLING;
    }

    @Override
    public void publishStale(boolean isStale) {
        GroupChecker.that(!isStale, () -> process.name() + " leaves as idle, though its application polls");
    }

    @Override
    public void leave(Runnable then) {
        application.revokeAll(givenUp -> {
            isReading = false;
            handovers.expect(GroupMemberEvent.Unsubscribed.INSTANCE, givenUp);
            member.unsubscribe(then);
        });
    }

    @Override
    public void changeSubscription() {
        extraTopics++;
        subscribe();
    }

    // ---- commits

    @Override
    void commitRefused(Set<PartitionId> partitions, Failure failure) {
        handovers.commitRefused(partitions, failure);
    }

    @Override
    void acknowledged(GroupRequest.OffsetCommit offset) {
        int partition = offset.partition().partition();
        process.reading()
                .committed(
                        place.groupId(),
                        partition,
                        application.startOf(offset.partition(), offset.offset()),
                        offset.offset());
    }

    // ---- looking at it

    @Override
    public boolean isSettled() {
        return membership.memberEpoch() != GroupMemberCore.NO_EPOCH && application.isReady();
    }

    @Override
    public String memberId() {
        return membership.memberId();
    }

    @Override
    public int generation() {
        return membership.memberEpoch();
    }

    @Override
    public Set<Integer> partitions() {
        return application.partitions();
    }
}
