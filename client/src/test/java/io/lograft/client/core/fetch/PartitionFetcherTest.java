package io.lograft.client.core.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionFetcherTest {

    @Test
    void dataForAnEarlierReaderOfThePartitionDoNotPassForItsOwn() {
        PartitionFetcher earlier = new PartitionFetcher(null, 1L << 32);
        PartitionFetcher later = new PartitionFetcher(null, 2L << 32);
        List<ReaderEffect> effects = new ArrayList<>();
        for (PartitionFetcher reader : List.of(earlier, later)) {
            reader.on(new ReaderEvent.LeaderIs(1, 5), 0, effects);
            reader.on(new ReaderEvent.Seek(100, -1), 0, effects);
        }
        assertThat(effects).hasSize(2).allMatch(ReaderEffect.Assign.class::isInstance);
        later.on(new ReaderEvent.Fetched(earlier.number(), 200, 5), 0, effects);
        effects.clear();

        later.on(new ReaderEvent.LeaderIs(2, 6), 0, effects);

        assertThat(effects.get(1)).isEqualTo(new ReaderEffect.Assign(2, 100, 6, -1, later.number()));
    }

    @Test
    void aPositionThatAnotherOneReadUpToNamesTheEpochOfItsLastRecord() {
        PartitionFetcher reader = new PartitionFetcher(null, 0);
        List<ReaderEffect> effects = new ArrayList<>();
        reader.on(new ReaderEvent.LeaderIs(1, 5), 0, effects);
        reader.on(new ReaderEvent.Seek(100, 3), 0, effects);

        assertThat(effects).containsExactly(new ReaderEffect.Assign(1, 100, 5, 3, reader.number()));
    }
}
