package io.lograft.client.core.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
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
    void theFailuresOfALeaderDoNotLengthenThePauseAtItsSuccessor() {
        PartitionFetcher reader = new PartitionFetcher(null, 0);
        List<ReaderEffect> effects = new ArrayList<>();
        reader.on(new ReaderEvent.LeaderIs(1, 5), 0, effects);
        reader.on(new ReaderEvent.Seek(100, -1), 0, effects);
        reader.on(new ReaderEvent.StreamBroken(1), 0, effects);
        reader.on(new ReaderEvent.LeaderIs(2, 6), 1, effects);
        effects.clear();

        reader.on(new ReaderEvent.StreamBroken(2), 1, effects);

        assertThat(effects).containsExactly(new ReaderEffect.WakeAt(1 + Backoff.REQUESTS.firstMs()));
    }

    @Test
    void aPositionThatAnotherOneReadUpToNamesTheEpochOfItsLastRecord() {
        PartitionFetcher reader = new PartitionFetcher(null, 0);
        List<ReaderEffect> effects = new ArrayList<>();
        reader.on(new ReaderEvent.LeaderIs(1, 5), 0, effects);
        reader.on(new ReaderEvent.Seek(100, 3), 0, effects);

        assertThat(effects).containsExactly(new ReaderEffect.Assign(1, 100, 5, 3, reader.number()));
    }

    @Test
    void aFailureOfRemoteStorageIsRetriedAndKnownUntilRecordsArrive() {
        Failure missing = new Failure(ErrorCode.REMOTE_STORAGE_UNAVAILABLE, "the object a.log is missing");
        PartitionFetcher reader = new PartitionFetcher(LogEdge.LATEST, 0);
        List<ReaderEffect> effects = new ArrayList<>();
        reader.on(new ReaderEvent.LeaderIs(1, 5), 0, effects);
        reader.on(new ReaderEvent.Seek(100, -1), 0, effects);

        reader.on(new ReaderEvent.Refused(reader.number(), missing), 0, effects);
        reader.on(ReaderEvent.Wake.INSTANCE, 1_000, effects);

        assertThat(effects).endsWith(new ReaderEffect.Assign(1, 100, 5, -1, reader.number()));
        assertThat(reader.readFailure()).isEqualTo(missing);
        reader.on(new ReaderEvent.Fetched(reader.number(), 200, 5), 1_000, effects);
        assertThat(reader.readFailure()).isNull();
    }

    @Test
    void aFailedSearchByTimeIsKnownUntilTheReaderSeeks() {
        Failure missing = new Failure(ErrorCode.REMOTE_STORAGE_UNAVAILABLE, "the object a.log is missing");
        PartitionFetcher reader = new PartitionFetcher(null, 0);
        List<ReaderEffect> effects = new ArrayList<>();
        reader.on(new ReaderEvent.SeekTo(LogPlace.writtenSince(7)), 0, effects);

        reader.on(new ReaderEvent.NotFound(reader.number(), missing), 0, effects);

        assertThat(reader.readFailure()).isEqualTo(missing);
        reader.on(new ReaderEvent.Seek(100, -1), 0, effects);
        assertThat(reader.readFailure()).isNull();
    }
}
