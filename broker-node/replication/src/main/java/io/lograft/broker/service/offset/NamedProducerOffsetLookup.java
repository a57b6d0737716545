package io.lograft.broker.service.offset;

import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.offset.OffsetLookupResult.Found;
import io.lograft.broker.service.offset.OffsetLookupResult.Refused;
import io.lograft.model.ErrorCode;
import io.lograft.record.NamedProducerId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Looks up the last record that a named producer wrote to a partition. Such a producer uses a fixed name to avoid
 * duplicates across its restarts. If the record is not committed yet, the query is refused and the client retries.
 */
final class NamedProducerOffsetLookup {
    private NamedProducerOffsetLookup() {}

    static CompletableFuture<OffsetLookupResult> of(
            OffsetLookupQuery.Position.LastOf query, ReplicaRuntime partition, FetchDecision.Committed committed) {
        String name = query.producer();
        long idOfName = NamedProducerId.of(name);
        // A user's producer that has written nothing yet continues the sequences of the name alone.
        List<Long> ids = query.user()
                .map(user -> List.of(NamedProducerId.ofUser(user, idOfName), idOfName))
                .orElse(List.of(idOfName));
        CompletableFuture<OffsetLookupResult> result = new CompletableFuture<>();
        boolean isAccepted =
                partition.queries().lastOf(ids, last -> result.complete(toResult(name, partition, committed, last)));
        if (!isAccepted) {
            result.complete(Refused.of(ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded"));
        }
        return result;
    }

    private static OffsetLookupResult toResult(
            String name,
            ReplicaRuntime partition,
            FetchDecision.Committed committed,
            Optional<ProducerStates.Entry> last) {
        if (last.isEmpty()) {
            return Found.nothing(committed.leaderEpoch());
        }
        ProducerStates.Entry batch = last.get();
        return batch.lastOffset() < committed.highWatermark()
                ? Found.at(batch.lastOffset(), OffsetLookupResult.NONE, partition.log(), committed.leaderEpoch())
                        .withSequence(NamedProducerId.sequence(batch.epoch(), batch.lastSequence()))
                : Refused.of(
                        ErrorCode.OFFSET_NOT_AVAILABLE,
                        "the last record of producer '" + name + "' in " + partition.name() + " is not committed yet");
    }
}
