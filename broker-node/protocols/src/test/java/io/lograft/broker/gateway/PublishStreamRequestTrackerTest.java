package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.gateway.PublishStreamRequestTracker.PendingRequest;
import io.lograft.proto.v1.PublishResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PublishStreamRequestTrackerTest {
    private static final SimpleApiPublishSession.Limits WINDOW = new SimpleApiPublishSession.Limits(3, 1_000);

    private final PublishStreamRequestTracker pending = new PublishStreamRequestTracker();

    @Test
    void responsesAreWholeAndInOrderUnlessTheClientTakesPartialOnes() {
        PendingRequest first = pending.add(1, 2, 25);
        answer(first, 1);
        answer(pending.add(2, 1, 15), 0);
        pending.tick();
        pending.tick();
        assertThat(responses()).isEmpty();
        assertThat(pending.hasRoom(WINDOW)).isFalse();

        answer(first, 0);
        assertThat(responses()).containsExactly("1: [0, 1], 0 to come", "2: [0], 0 to come");
    }

    @Test
    void aStalledRecordHoldsUpNeitherItsRequestNorTheNext() {
        pending.allowPartialResponses();
        PendingRequest first = pending.add(1, 3, 35);
        answer(first, 1);
        answer(pending.add(2, 1, 15), 0);
        pending.tick();
        assertThat(responses()).containsExactly("2: [0], 0 to come");

        pending.tick();
        assertThat(responses()).containsExactly("1: [1], 2 to come");
        assertThat(pending.isDrained()).isTrue();
        assertThat(pending.heldBytes()).isEqualTo(25 + 2 * SimpleApiPublishSession.RECORD_OVERHEAD_BYTES);
        pending.tick();
        assertThat(responses()).isEmpty();

        answer(first, 2);
        pending.tick();
        assertThat(responses()).containsExactly("1: [2], 1 to come");
        answer(first, 0);
        assertThat(responses()).containsExactly("1: [0], 0 to come");
        assertThat(pending.heldBytes()).isZero();
    }

    @Test
    void lateRequestsLeaveTheWindowUpToABound() {
        pending.allowPartialResponses();
        for (int id = 1; id <= 4; id++) {
            pending.add(id, 3, 35);
            assertThat(pending.hasRoom(WINDOW)).isFalse();
            pending.tick();
            pending.tick();
            assertThat(pending.hasRoom(WINDOW)).isEqualTo(id < 4);
        }
    }

    private void answer(PendingRequest request, int index) {
        pending.addResult(request, PublishResponse.newBuilder().setCorrelationId(index), 10);
    }

    private List<String> responses() {
        List<String> responses = new ArrayList<>();
        while (pending.hasResponse()) {
            PublishStreamRequestTracker.PublishResults next = pending.takeResponse();
            List<Long> indexes = next.results().stream()
                    .map(PublishResponse.Builder::getCorrelationId)
                    .toList();
            responses.add(next.correlationId() + ": " + indexes + ", " + next.pendingCount() + " to come");
        }
        return responses;
    }
}
