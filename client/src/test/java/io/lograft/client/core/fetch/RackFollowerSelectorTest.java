package io.lograft.client.core.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.OffsetGaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A reader whose rack has broker 2, while broker 1 leads. It has read up to offset 120 there. */
class RackFollowerSelectorTest {
    private final PartitionFetcher reader = new PartitionFetcher(LogStartOrEnd.EARLIEST, 0);
    private final List<PartitionFetcherEffect> effects = new ArrayList<>();
    private long nowMs;

    @BeforeEach
    void readAtTheFollower() {
        on(new PartitionFetcherEvent.LeaderIs(1, 5, 2));
        on(new PartitionFetcherEvent.Seek(100, -1));
        assertThat(reader.readsAt(2)).isTrue();
        on(new PartitionFetcherEvent.Fetched(reader.number(), 120, 5));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_LEADER", "OFFSET_OUT_OF_RANGE", "LOG_TRUNCATED", "STORAGE_ERROR"})
    void afterARefusalTheLeaderIsAskedAtOnceForTheSameOffset(ErrorCode code) {
        on(new PartitionFetcherEvent.Refused(reader.number(), new Failure(code, "refused")));

        assertThat(effects).containsExactly(new PartitionFetcherEffect.WakeAt(100), assignAt(1));
    }

    @Test
    void aFollowerThatFailsIsTriedEverMoreRarely() {
        List<Long> pausesMs = new ArrayList<>();
        for (int attempt = 0; attempt < 11; attempt++) {
            on(new PartitionFetcherEvent.StreamBroken(2, new Failure(ErrorCode.UNAVAILABLE, "the stream broke")));
            long dueMs = ((PartitionFetcherEffect.WakeAt) effects.get(0)).timeMs();
            pausesMs.add(dueMs - nowMs);
            on(PartitionFetcherEvent.Wake.INSTANCE);
            assertThat(reader.readsAt(1)).isTrue();
            nowMs = dueMs;
            on(PartitionFetcherEvent.Wake.INSTANCE);
            assertThat(effects).containsExactly(new PartitionFetcherEffect.Unassign(1), assignAt(2));
        }
        assertThat(pausesMs).startsWith(100L, 200L, 400L).endsWith(30_000L, 30_000L);
    }

    @Test
    void aFollowerThatLeavesTheIsrIsLeftUntilItIsBack() {
        on(new PartitionFetcherEvent.LeaderIs(1, 5, -1));
        assertThat(effects).containsExactly(new PartitionFetcherEffect.Unassign(2), assignAt(1));

        on(new PartitionFetcherEvent.LeaderIs(1, 5, 2));
        assertThat(effects).containsExactly(new PartitionFetcherEffect.Unassign(1), assignAt(2));
    }

    @Test
    void onlyAnInSyncFollowerIsChosenAndOnlyIfTheLeaderIsElsewhere() {
        ClientMetadataSnapshot view = new ClientMetadataSnapshot(
                "c", 1, 1, Map.of(1, in(1, "a"), 2, in(2, "b"), 3, in(3, "a"), 4, in(4, "")), Map.of());
        ClientMetadataSnapshot.Partition partition =
                new ClientMetadataSnapshot.Partition(1, 5, List.of(3, 2, 1, 4), OffsetGaps.NONE);

        assertThat(view.followerIn("b", partition)).isEqualTo(2);
        assertThat(List.of("a", "c", "")).allMatch(rack -> view.followerIn(rack, partition) == -1);
        assertThat(view.followerIn("b", new ClientMetadataSnapshot.Partition(1, 5, List.of(1, 3), OffsetGaps.NONE)))
                .isEqualTo(-1);
    }

    private static ClientMetadataSnapshot.Broker in(int id, String rack) {
        return new ClientMetadataSnapshot.Broker(id, "localhost", 7400, false, rack, Optional.empty(), false);
    }

    private PartitionFetcherEffect assignAt(int broker) {
        return new PartitionFetcherEffect.Assign(broker, 120, 5, 5, reader.number());
    }

    private void on(PartitionFetcherEvent event) {
        effects.clear();
        reader.on(event, nowMs, effects);
    }
}
