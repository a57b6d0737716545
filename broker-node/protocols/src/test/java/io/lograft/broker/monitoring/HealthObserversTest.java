package io.lograft.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.Problem;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The sources of a broker's observations, with a pass every five seconds. */
class HealthObserversTest {
    private final ObservationPasses passes = new ObservationPasses();

    @Test
    void onlyALimitOfAllClientsIsReportedAndOnlyWhileItRefuses() {
        LimitRejectionCounter counter = new LimitRejectionCounter();
        LimitRefusalObserver limits = new LimitRefusalObserver(List.of(counter), passes::nowMs);
        for (int seconds = 0; seconds <= 15; seconds += 5) {
            counter.refuse(OverloadLimitName.CONNECTIONS, "full");
            counter.refuse(OverloadLimitName.CONNECTIONS_OF_ADDRESS, "one address has too many");
            counter.refuse(OverloadLimitName.OPEN_CALLS, "one user has too many");
            assertThat(passes.next(limits)).containsExactly("LIMIT_REFUSING max.connections " + seconds);
        }
        passes.next(limits);
        passes.next(limits);
        assertThat(passes.next(limits)).isEmpty();
    }

    @Test
    void aLoopIsBlockedUntilItRunsATask() {
        EventLoop loop = EventLoop.withoutThread("fetch", Clock.SYSTEM, () -> {});
        BlockedLoopObserver loops = new BlockedLoopObserver("fetches", List.of(loop));
        passes.next(loops);
        passes.next(loops);
        assertThat(passes.next(loops)).containsExactly("REQUESTS_FAILING fetches on thread 0 5");

        for (int i = 0; i < 3; i++) {
            loop.runBatch();
            assertThat(passes.next(loops)).isEmpty();
        }
    }

    @Test
    void pausedSchemaIdsAndMarkedChangelogsWaitForAnOperator() {
        FuzzedMetadata metadata = new FuzzedMetadata();
        OperatorWaitObserver waits = new OperatorWaitObserver(metadata::image);
        String changelog = "count-totals-changelog";
        metadata.topic(new TopicId(9, 9), changelog, 1);
        assertThat(passes.next(waits)).isEmpty();

        metadata.submit(new MetadataCommand.AlterTopic(
                        changelog, StreamsChangelogs.marked(changelog, Map.of()), new TreeSet<>(), false))
                .join();
        metadata.submit(new MetadataCommand.AlterSettings(
                        SettingsOwner.ALL_BROKERS,
                        new TreeMap<>(Map.of("schema.ids.paused", "1")),
                        new TreeSet<>(),
                        false))
                .join();

        assertThat(passes.next(waits))
                .containsExactly("STREAMS_WAITING count-totals-changelog 0", "SCHEMA_IDS_PAUSED schema ids 0");
    }

    @Test
    void theLongestOfAKindAreKept() {
        List<String> kept = passes.next(observations -> {
            for (int minutes = 1; minutes <= 500; minutes++) {
                observations.addDelay(Problem.RETENTION_BEHIND, Optional.empty(), "retention", minutes * 60_000L, "");
            }
        });

        assertThat(kept).hasSize(HealthObservations.OF_KIND_MAX).startsWith("RETENTION_BEHIND retention 30000");
    }
}
