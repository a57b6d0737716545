package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.proto.v1.SubscribeRequest;
import org.junit.jupiter.api.Test;

final class SubscribeClientProgressTest {
    private static final long DAY_MS = 86_400_000;

    private final SubscribeRequest.Start.Builder start = SubscribeRequest.Start.newBuilder();

    @Test
    void theIntervalRunsFromTheLastProgressWhileTheClientHoldsRecords() {
        SubscribeClientProgress client =
                new SubscribeClientProgress(start.setMaxPollIntervalMs(1_000).build());
        assertThat(client.isStuck(DAY_MS)).as("idle").isFalse();

        client.sent(100, DAY_MS);
        client.received(credit(0), DAY_MS + 500);
        client.sent(100, DAY_MS + 900);
        assertThat(client.isStuck(DAY_MS + 1_499)).isFalse();
        assertThat(client.isStuck(DAY_MS + 1_500)).isTrue();

        client.received(credit(200), DAY_MS + 1_500);
        assertThat(client.isStuck(2 * DAY_MS)).as("idle again").isFalse();
    }

    @Test
    void creditBeyondTheHeldRecordsHidesNoLaterOnes() {
        SubscribeClientProgress client =
                new SubscribeClientProgress(start.setMaxPollIntervalMs(1_000).build());
        client.received(credit(Long.MAX_VALUE), 0);
        client.sent(1, 0);

        assertThat(client.isStuck(1_000)).isTrue();
    }

    @Test
    void aClientWithoutAnIntervalIsNeverStuck() {
        SubscribeClientProgress client = new SubscribeClientProgress(start.build());
        client.sent(100, 0);

        assertThat(client.isStuck(DAY_MS)).isFalse();
    }

    @Test
    void aRevocationWaitsForTheRecordsBeforeIt() {
        assertThat(releaseTimeoutMs(0)).isEqualTo(5_000);
        assertThat(releaseTimeoutMs(2_000)).isEqualTo(7_000);
        assertThat(releaseTimeoutMs(1 << 20)).isEqualTo(300_000);
        start.setMaxPollIntervalMs(600_000);
        assertThat(releaseTimeoutMs(0)).isEqualTo(600_000);
        start.setReleaseTimeoutMs(2_000);
        assertThat(releaseTimeoutMs(1 << 20)).isEqualTo(2_000);
    }

    private long releaseTimeoutMs(long heldBytes) {
        SubscribeClientProgress client = new SubscribeClientProgress(start.build());
        client.sent(heldBytes, 0);
        assertThat(client.releaseTimeoutMs())
                .as("the coordinator waits at least as long")
                .isLessThanOrEqualTo(SubscribeClientProgress.longestReleaseMs(start.build()));
        return client.releaseTimeoutMs();
    }

    private static SubscribeRequest credit(long bytes) {
        return SubscribeRequest.newBuilder().setCreditBytes(bytes).build();
    }
}
