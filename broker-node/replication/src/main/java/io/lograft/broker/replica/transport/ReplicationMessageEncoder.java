package io.lograft.broker.replica.transport;

import com.google.protobuf.ByteString;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.broker.replica.FollowerReadState;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.Follow;
import io.lograft.proto.v1.FollowRefused;
import io.lograft.proto.v1.FollowerAck;
import io.lograft.proto.v1.Following;
import io.lograft.proto.v1.ReplicaAppend;
import io.lograft.proto.v1.Unfollow;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;

/**
 * Encodes what one partition's replica state machine wants to send as messages for the replication streams between
 * leader and followers. Immutable.
 */
public final class ReplicationMessageEncoder {
    private final ByteString topicId;
    private final int partition;

    public ReplicationMessageEncoder(PartitionId id) {
        this.topicId = WireBytes.topicId(id.topic());
        this.partition = id.partition();
    }

    public Following encode(ReplicaEffect.SendFollowing following, ByteString producers, SourceLogState logState) {
        return Following.newBuilder()
                .setTopicId(topicId)
                .setPartition(partition)
                .setLeaderEpoch(following.leaderEpoch())
                .setNumber(following.number())
                .setTruncateTo(following.truncateTo())
                .setStartOver(following.startOver())
                .setHighWatermark(following.highWatermark())
                .setProducers(producers)
                .setLogState(LeaderLogStateCodec.encode(logState))
                .setTombstonesGoneBelow(following.tombstonesGoneBelow())
                .build();
    }

    public FollowRefused refusal(long followNumber, ErrorCode code, String message) {
        return FollowRefused.newBuilder()
                .setTopicId(topicId)
                .setPartition(partition)
                .setNumber(followNumber)
                .setFailure(ErrorCodes.failure(code, message))
                .build();
    }

    public ReplicaAppend encode(ReplicaEffect.AppendTo append, ByteString batches) {
        return ReplicaAppend.newBuilder()
                .setTopicId(topicId)
                .setPartition(partition)
                .setLeaderEpoch(append.leaderEpoch())
                .setNumber(append.number())
                .setFromOffset(append.fromOffset())
                .setHighWatermark(append.highWatermark())
                .setLogStartOffset(append.logStartOffset())
                .setRecords(batches)
                .build();
    }

    public Follow encode(ReplicaEffect.SendFollow follow) {
        Follow.Builder message = Follow.newBuilder()
                .setTopicId(topicId)
                .setPartition(partition)
                .setLeaderEpoch(follow.leaderEpoch())
                .setNumber(follow.number())
                .setLogStartOffset(follow.logStartOffset())
                .setLogEndOffset(follow.logEndOffset())
                .setRefilledBelow(follow.refilledBelow());
        follow.epochs()
                .forEach(epoch ->
                        message.addEpochsBuilder().setEpoch(epoch.epoch()).setStartOffset(epoch.startOffset()));
        return message.build();
    }

    public FollowerAck encode(ReplicaEffect.SendAck ack) {
        return FollowerAck.newBuilder()
                .setTopicId(topicId)
                .setPartition(partition)
                .setLeaderEpoch(ack.leaderEpoch())
                .setNumber(ack.number())
                .setLogEndOffset(ack.logEndOffset())
                .setFlushedOffset(ack.flushedOffset())
                .setOsMode(ack.osMode())
                .setLogStartOffset(ack.recordedLogStart())
                .setServesReaders(ack.readers() != FollowerReadState.REFUSED)
                .setHasReaders(ack.readers() == FollowerReadState.PRESENT)
                .build();
    }

    public Unfollow encode(ReplicaEffect.SendUnfollow unfollow) {
        return Unfollow.newBuilder()
                .setTopicId(topicId)
                .setPartition(partition)
                .setNumber(unfollow.number())
                .build();
    }
}
