package io.lograft.broker.service.offset;

import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.service.offset.OffsetFinding.Found;
import io.lograft.broker.service.offset.OffsetFinding.Refused;
import io.lograft.model.ErrorCode;
import io.lograft.record.NamedProducerId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Looks up the last record of a named producer in a partition. If that record is not committed yet, the query is
 * refused and the client retries.
 */
final class ProducerEnds {
    private ProducerEnds() {}

    static CompletableFuture<OffsetFinding> of(
            OffsetQuestion.Position.LastOf asked, PartitionRuntime partition, FetchVerdict.Committed committed) {
        String name = asked.producer();
        long idOfName = NamedProducerId.of(name);
        // A user's producer that has written nothing yet continues the sequences of the name alone.
        List<Long> ids = asked.user()
                .map(user -> List.of(NamedProducerId.ofUser(user, idOfName), idOfName))
                .orElse(List.of(idOfName));
        CompletableFuture<OffsetFinding> told = new CompletableFuture<>();
        boolean isAsked =
                partition.queries().lastOf(ids, last -> told.complete(finding(name, partition, committed, last)));
        if (!isAsked) {
            told.complete(Refused.of(ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded"));
        }
        return told;
    }

    private static OffsetFinding finding(
            String name,
            PartitionRuntime partition,
            FetchVerdict.Committed committed,
            Optional<ProducerStates.Entry> last) {
        if (last.isEmpty()) {
            return Found.nothing(committed.leaderEpoch());
        }
        ProducerStates.Entry batch = last.get();
        return batch.lastOffset() < committed.highWatermark()
                ? Found.at(batch.lastOffset(), OffsetFinding.NONE, partition.log(), committed.leaderEpoch())
                        .withSequence(NamedProducerId.sequence(batch.epoch(), batch.lastSequence()))
                : Refused.of(
                        ErrorCode.OFFSET_NOT_AVAILABLE,
                        "the last record of producer '" + name + "' in " + partition.name() + " is not committed yet");
    }
}
