package io.lograft.broker.replica.transport;

import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.proto.v1.LeaderLogState;
import java.util.List;

/** Converts the state that a follower inherits from its leader's log to and from its message. */
final class LeaderLogStateCodec {
    private LeaderLogStateCodec() {}

    static LeaderLogState encode(SourceLogState state) {
        LeaderLogState.Builder message = LeaderLogState.newBuilder()
                .setEndOffset(state.endOffset())
                .putAllProducerTimesMs(state.producerTimes())
                .setCleanedTo(state.cleanedTo())
                .setTombstoneHorizonMs(state.tombstoneHorizonMs());
        for (AppendTimes.Mark mark : state.appendTimes()) {
            message.addAppendTimesBuilder()
                    .setLeaderEpoch(mark.leaderEpoch())
                    .setEndOffset(mark.endOffset())
                    .setTimeMs(mark.timeMs());
        }
        return message.build();
    }

    static SourceLogState decode(LeaderLogState message) {
        List<AppendTimes.Mark> marks = message.getAppendTimesList().stream()
                .map(mark -> new AppendTimes.Mark(mark.getLeaderEpoch(), mark.getEndOffset(), mark.getTimeMs()))
                .toList();
        return new SourceLogState(
                marks,
                message.getEndOffset(),
                message.getProducerTimesMsMap(),
                message.getCleanedTo(),
                message.getTombstoneHorizonMs());
    }
}
