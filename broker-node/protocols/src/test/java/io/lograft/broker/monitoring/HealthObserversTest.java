package io.lograft.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.mirror.MirrorPartitionReport;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.BrokerId;
import io.lograft.model.Problem;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The sources of a broker's observations, with a pass every five seconds. */
class HealthObserversTest {
    private long nowMs;
    private HealthObservations last = new HealthObservations(new BrokerId(1), 0);

    private List<String> pass(BrokerHealthObserver.Source source) {
        nowMs += 5_000;
        last = last.next(nowMs);
        source.observe(last);
        return last.longest().stream()
                .map(one -> one.getKind() + " " + one.getSubject() + " " + one.getDurationMs() / 1_000)
                .toList();
    }

    @Test
    void onlyALimitOfAllClientsIsReportedAndOnlyWhileItRefuses() {
        LimitRejectionCounter counter = new LimitRejectionCounter();
        LimitRefusalObserver limits = new LimitRefusalObserver(List.of(counter), () -> nowMs);
        for (int seconds = 0; seconds <= 15; seconds += 5) {
            counter.refuse(OverloadLimitName.CONNECTIONS, "full");
            counter.refuse(OverloadLimitName.CONNECTIONS_OF_ADDRESS, "one address has too many");
            counter.refuse(OverloadLimitName.OPEN_CALLS, "one user has too many");
            assertThat(pass(limits)).containsExactly("LIMIT_REFUSING max.connections " + seconds);
        }
        pass(limits);
        pass(limits);
        assertThat(pass(limits)).isEmpty();
    }

    @Test
    void aLoopIsBlockedUntilItRunsATask() {
        EventLoop loop = EventLoop.withoutThread("fetch", Clock.SYSTEM, () -> {});
        BlockedLoopObserver loops = new BlockedLoopObserver("fetches", List.of(loop));
        pass(loops);
        pass(loops);
        assertThat(pass(loops)).containsExactly("REQUESTS_FAILING fetches on thread 0 5");

        for (int i = 0; i < 3; i++) {
            loop.runBatch();
            assertThat(pass(loops)).isEmpty();
        }
    }

    private static BrokerHealthObserver.Source mirror(String state) {
        MirrorPartitionReport copy =
                new MirrorPartitionReport(new TopicPartition("orders", 0), state, 1, 9, 900_000, "", 0);
        return new MirrorHealthObserver(
                () -> Map.of("east", List.of(copy)), () -> Map.of("east", Map.of("offsets", 1_000L)), Map::of);
    }

    @Test
    void aSelectedTopicThatIsNotCopiedIsAFailureOfItsMirror() {
        assertThat(pass(new MirrorHealthObserver(
                        Map::of, Map::of, () -> Map.of("east", Map.of("orders", "it exists")))))
                .containsExactly("MIRROR_FAILED the copying of topic orders by mirror east 0");
    }

    @Test
    void aMirrorIsStalledForAsLongAsItWaitsAndNotForItsLag() {
        assertThat(pass(mirror(MirrorPartitionReport.WAITING))).containsExactly("MIRROR_STALLED mirror east 0");
        assertThat(pass(mirror(MirrorPartitionReport.WAITING))).containsExactly("MIRROR_STALLED mirror east 5");
        assertThat(pass(mirror(MirrorPartitionReport.MIRRORING))).containsExactly("MIRROR_BEHIND mirror east 900");
        assertThat(pass(mirror(MirrorPartitionReport.WAITING))).containsExactly("MIRROR_STALLED mirror east 0");
        assertThat(pass(mirror(MirrorPartitionReport.STOPPED))).isEmpty();
    }

    @Test
    void pausedSchemaIdsAndMarkedChangelogsWaitForAnOperator() {
        FuzzedMetadata metadata = new FuzzedMetadata();
        OperatorWaitObserver waits = new OperatorWaitObserver(metadata::image);
        String changelog = "count-totals-changelog";
        metadata.topic(new TopicId(9, 9), changelog, 1);
        assertThat(pass(waits)).isEmpty();

        metadata.submit(new MetadataCommand.AlterTopic(
                        changelog, StreamsChangelogs.marked(changelog, Map.of()), new TreeSet<>(), false))
                .join();
        metadata.submit(new MetadataCommand.AlterSettings(
                        SettingsOwner.ALL_BROKERS,
                        new TreeMap<>(Map.of("schema.ids.paused", "1")),
                        new TreeSet<>(),
                        false))
                .join();

        assertThat(pass(waits))
                .containsExactly("STREAMS_WAITING count-totals-changelog 0", "SCHEMA_IDS_PAUSED schema ids 0");
    }

    @Test
    void theLongestOfAKindAreKept() {
        List<String> kept = pass(observations -> {
            for (int minutes = 1; minutes <= 500; minutes++) {
                observations.addDelay(Problem.RETENTION_BEHIND, Optional.empty(), "retention", minutes * 60_000L, "");
            }
        });

        assertThat(kept).hasSize(HealthObservations.OF_KIND_MAX).startsWith("RETENTION_BEHIND retention 30000");
    }
}
