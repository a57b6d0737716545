package io.lograft.client.core.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionFetcherTest {
    private static final Failure BROKEN = new Failure(ErrorCode.UNAVAILABLE, "the stream broke");

    @Test
    void dataForAnEarlierReaderOfThePartitionDoNotPassForItsOwn() {
        PartitionFetcher earlier = new PartitionFetcher(null, 1L << 32);
        PartitionFetcher later = new PartitionFetcher(null, 2L << 32);
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        for (PartitionFetcher reader : List.of(earlier, later)) {
            reader.on(new PartitionFetcherEvent.LeaderIs(1, 5, -1), 0, effects);
            reader.on(new PartitionFetcherEvent.Seek(100, -1), 0, effects);
        }
        assertThat(effects).hasSize(2).allMatch(PartitionFetcherEffect.Assign.class::isInstance);
        later.on(new PartitionFetcherEvent.Fetched(earlier.number(), 200, 5), 0, effects);
        effects.clear();

        later.on(new PartitionFetcherEvent.LeaderIs(2, 6, -1), 0, effects);

        assertThat(effects.get(1)).isEqualTo(new PartitionFetcherEffect.Assign(2, 100, 6, -1, later.number()));
    }

    @Test
    void theFailuresOfALeaderDoNotLengthenThePauseAtItsSuccessor() {
        PartitionFetcher reader = new PartitionFetcher(null, 0);
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        reader.on(new PartitionFetcherEvent.LeaderIs(1, 5, -1), 0, effects);
        reader.on(new PartitionFetcherEvent.Seek(100, -1), 0, effects);
        reader.on(new PartitionFetcherEvent.StreamBroken(1, BROKEN), 0, effects);
        reader.on(new PartitionFetcherEvent.LeaderIs(2, 6, -1), 1, effects);
        effects.clear();

        reader.on(new PartitionFetcherEvent.StreamBroken(2, BROKEN), 1, effects);

        assertThat(effects).containsExactly(new PartitionFetcherEffect.WakeAt(1 + Backoff.REQUESTS.firstMs()));
    }

    @Test
    void aPositionThatAnotherOneReadUpToNamesTheEpochOfItsLastRecord() {
        PartitionFetcher reader = new PartitionFetcher(null, 0);
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        reader.on(new PartitionFetcherEvent.LeaderIs(1, 5, -1), 0, effects);
        reader.on(new PartitionFetcherEvent.Seek(100, 3), 0, effects);

        assertThat(effects).containsExactly(new PartitionFetcherEffect.Assign(1, 100, 5, 3, reader.number()));
    }

    @Test
    void aFailureOfRemoteStorageIsRetriedAndKnownUntilRecordsArrive() {
        Failure missing = new Failure(ErrorCode.REMOTE_STORAGE_UNAVAILABLE, "the object a.log is missing");
        PartitionFetcher reader = new PartitionFetcher(LogStartOrEnd.LATEST, 0);
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        reader.on(new PartitionFetcherEvent.LeaderIs(1, 5, -1), 0, effects);
        reader.on(new PartitionFetcherEvent.Seek(100, -1), 0, effects);

        reader.on(new PartitionFetcherEvent.Refused(reader.number(), missing), 0, effects);
        reader.on(PartitionFetcherEvent.Wake.INSTANCE, 1_000, effects);

        assertThat(effects).endsWith(new PartitionFetcherEffect.Assign(1, 100, 5, -1, reader.number()));
        assertThat(reader.readFailure(1_000)).isEqualTo(missing);
        reader.on(new PartitionFetcherEvent.Fetched(reader.number(), 200, 5), 1_000, effects);
        assertThat(reader.readFailure(1_000)).isNull();
    }

    @Test
    void aDamagedRangeIsReportedRepeatedlyAndRetriedAtTheSameOffset() {
        Failure damaged = new Failure(ErrorCode.RECORDS_DAMAGED, "offsets 100 to 109 are damaged");
        PartitionFetcher reader = new PartitionFetcher(LogStartOrEnd.LATEST, 0);
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        reader.on(new PartitionFetcherEvent.LeaderIs(1, 5, -1), 0, effects);
        reader.on(new PartitionFetcherEvent.Seek(100, -1), 0, effects);

        for (long nowMs : List.of(0L, 2_000L, PartitionFetcher.REPORT_AGAIN_MS)) {
            reader.on(new PartitionFetcherEvent.Refused(reader.number(), damaged), nowMs, effects);
            reader.on(PartitionFetcherEvent.Wake.INSTANCE, nowMs + 1_000, effects);
            assertThat(effects).endsWith(new PartitionFetcherEffect.Assign(1, 100, 5, -1, reader.number()));
        }

        assertThat(effects)
                .filteredOn(new PartitionFetcherEffect.Report(damaged)::equals)
                .hasSize(2);
    }

    @Test
    void aFailedSearchByTimeIsKnownUntilTheReaderSeeks() {
        Failure missing = new Failure(ErrorCode.REMOTE_STORAGE_UNAVAILABLE, "the object a.log is missing");
        PartitionFetcher reader = new PartitionFetcher(null, 0);
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        reader.on(new PartitionFetcherEvent.SeekTo(SeekTarget.writtenSince(7)), 0, effects);

        reader.on(new PartitionFetcherEvent.NotFound(reader.number(), missing), 0, effects);

        assertThat(reader.readFailure(1_000)).isEqualTo(missing);
        reader.on(new PartitionFetcherEvent.Seek(100, -1), 0, effects);
        assertThat(reader.readFailure(1_000)).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusalsAndBrokenStreamsAreKnownWhileTheyLast(boolean isRefused) {
        Failure failure = isRefused ? new Failure(ErrorCode.NOT_LEADER, "leader is 1, asked of broker 2") : BROKEN;
        PartitionFetcher reader = new PartitionFetcher(null, 0);
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        reader.on(new PartitionFetcherEvent.LeaderIs(1, 5, -1), 0, effects);
        reader.on(new PartitionFetcherEvent.Seek(100, -1), 0, effects);

        for (long nowMs = 0; nowMs <= ConsumerFetchFailureTracker.RECURRING_MS; nowMs += 1_000) {
            assertThat(reader.readFailure(nowMs)).isNull();
            reader.on(PartitionFetcherEvent.Wake.INSTANCE, nowMs, effects);
            reader.on(
                    isRefused
                            ? new PartitionFetcherEvent.Refused(reader.number(), failure)
                            : new PartitionFetcherEvent.StreamBroken(1, failure),
                    nowMs,
                    effects);
        }

        long overMs = ConsumerFetchFailureTracker.RECURRING_MS + ConsumerFetchFailureTracker.RECOVERED_MS;
        assertThat(reader.readFailure(overMs - 1)).isEqualTo(failure);
        assertThat(effects).contains(new PartitionFetcherEffect.WakeAt(overMs));
        assertThat(reader.readFailure(overMs)).as("a quiet partition").isNull();

        reader.on(PartitionFetcherEvent.Wake.INSTANCE, overMs, effects);
        reader.on(new PartitionFetcherEvent.StreamBroken(1, BROKEN), overMs, effects);
        assertThat(reader.readFailure(overMs)).as("a later failover").isNull();
    }

    @Test
    void aFailedOffsetLookupIsAReadFailureUntilALookupSucceeds() {
        PartitionFetcher reader = new PartitionFetcher(null, 0);
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        reader.on(new PartitionFetcherEvent.SeekTo(SeekTarget.at(LogStartOrEnd.LATEST)), 0, effects);

        reader.on(new PartitionFetcherEvent.NotFound(reader.number(), BROKEN), 10_000, effects);

        assertThat(reader.readFailure(19_000)).isEqualTo(BROKEN);
        reader.on(new PartitionFetcherEvent.Found(reader.number(), 7), 19_000, effects);
        assertThat(reader.readFailure(19_000)).isNull();
    }

    @Test
    void aFailureOutlastsShortPausesButNotItsLeader() {
        PartitionFetcher reader = new PartitionFetcher(null, 0);
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        reader.on(new PartitionFetcherEvent.LeaderIs(1, 5, -1), 0, effects);
        for (long nowMs = 0; nowMs <= 6_000; nowMs += 2_000) {
            reader.on(new PartitionFetcherEvent.Resume(100), nowMs, effects);
            reader.on(new PartitionFetcherEvent.StreamBroken(1, BROKEN), nowMs, effects);
            reader.on(PartitionFetcherEvent.Pause.INSTANCE, nowMs, effects);
        }

        assertThat(reader.readFailure(7_000)).isEqualTo(BROKEN);
        reader.on(new PartitionFetcherEvent.LeaderIs(2, 6, -1), 7_000, effects);
        assertThat(reader.readFailure(7_000)).isNull();
    }
}
