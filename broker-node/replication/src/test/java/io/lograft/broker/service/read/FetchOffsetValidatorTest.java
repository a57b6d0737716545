package io.lograft.broker.service.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.model.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers whose last epoch does not fit a log that has offsets 0 to 3 of epoch 2, and is led in epoch 3. */
final class FetchOffsetValidatorTest {
    private final FuzzedBroker broker = new FuzzedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 40})
    void aConfirmedLeaderIgnoresAnEpochThatIsNotTheRecords(int lastReadEpoch) {
        assertThat(judge(2, lastReadEpoch, FuzzedBroker.LEADER_EPOCH)).isInstanceOf(FetchDecision.Committed.class);
        assertThat(((FetchDecision.Refused) judge(9, lastReadEpoch, FuzzedBroker.LEADER_EPOCH)).code())
                .isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void aDeposedLeaderDoesNot() {
        assertThat(((FetchDecision.Refused) judge(2, 4, 4)).code()).isEqualTo(ErrorCode.UNKNOWN_LEADER_EPOCH);
    }

    private FetchDecision judge(long offset, int lastReadEpoch, int epochInMetadata) {
        FetchOffsetValidator judge = new FetchOffsetValidator(
                partition -> new PartitionLeaderLookup.NotLeaderError(
                        ErrorCode.NOT_LEADER, "", Optional.empty(), epochInMetadata),
                () -> CompletableFuture.completedFuture(null));
        CompletableFuture<FetchDecision> verdict = judge.validate(
                broker.registry().find(FuzzedBroker.LED).orElseThrow(),
                new FetchOffsetValidator.Position(offset, -1, lastReadEpoch));
        broker.settle();
        return verdict.resultNow();
    }
}
