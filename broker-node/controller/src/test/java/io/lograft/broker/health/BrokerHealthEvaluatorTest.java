package io.lograft.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three brokers with one disk each. Broker 1 is the controller. */
final class BrokerHealthEvaluatorTest {
    private final Map<Integer, BrokerHealthSample> vitals = new TreeMap<>();
    private BrokerHealthEvaluator judge = new BrokerHealthEvaluator(new BrokerId(1), 3_000);
    private SickBrokerDetectionSettings settings = new SickBrokerDetectionSettings(true, 3_000, 100, 15_000);
    private ClusterImage image = ClusterImage.empty();
    private long nowMs;
    private int exclusions;
    private boolean hasResigned;

    BrokerHealthEvaluatorTest() {
        submit(new MetadataCommand.FormCluster("test", MetadataVersion.LATEST));
        for (int id = 1; id <= 3; id++) {
            submit(new MetadataCommand.RegisterBroker(
                    new BrokerId(id),
                    new UUID(0, id),
                    "test",
                    new BrokerAddress("host", id, ""),
                    List.of(directory(id)),
                    false));
            submit(new MetadataCommand.UnfenceBroker(broker(id).ref(), List.of()));
            well(id);
        }
    }

    @Test
    void aHungDiskIsExcludedAtOnceAndReturnsAfterItsProbation() {
        disk(3, 2_999, 2, 0);
        assertThat(after(5_000)).isEmpty();
        disk(3, 3_000, 2, 0);
        assertThat(after(250)).containsExactly("3 HUNG_DISK EXCLUDED");
        assertThat(broker(3).verdicts().getFirst().describe(new BrokerId(3)))
                .isEqualTo("broker 3 is sick: an fsync in log directory /data hangs");
        well(3);
        assertThat(after(14_750)).containsExactly("3 HUNG_DISK PROBATION");
        assertThat(after(250)).isEmpty();
        assertThat(hasResigned).isFalse();
    }

    @Test
    void aSlowDiskMustStaySlowAndThenDoesNotHoverAtTheLimit() {
        disk(3, 0, 200, 0);
        assertThat(after(1_500)).isEmpty();
        assertThat(after(1_000)).containsExactly("3 SLOW_DISK EXCLUDED");
        long index = image.index();
        disk(3, 0, 90, 0);
        after(60_000);
        assertThat(image.index()).isEqualTo(index);
    }

    @ParameterizedTest
    @CsvSource({"300, 300, 900, 0", "2, 300, 300, 0", "2, 2, 99, 0", "-1, -1, 300, 0", "2, 2, 300, 100000000"})
    void aDiskIsNotSlowIfOthersAreTooOrNothingComparesOrItHasMoreToDo(
            long first, long second, long third, long rateOfThird) {
        disk(1, 0, first, 0);
        disk(2, 0, second, 0);
        disk(3, 0, third, rateOfThird);
        assertThat(after(60_000)).isEmpty();
    }

    @Test
    void aSharedStallIsNamedButMovesNothingEvenIfItBeginsAndEndsUnevenly() {
        disk(1, 3_000, 2, 0);
        disk(2, 1_500, 2, 0);
        assertThat(after(10_000)).containsExactly("1 HUNG_DISK WIDESPREAD");
        well(2);
        after(2_000);
        well(1);
        assertThat(after(2_000)).isEmpty();
        assertThat(exclusions).isZero();
        assertThat(hasResigned).isFalse();
    }

    @Test
    void aDiskThatFlapsForAnHourIsExcludedFewTimes() {
        for (int minute = 0; minute < 60; minute++) {
            disk(3, 3_000, 2, 0);
            after(1_000);
            well(3);
            after(59_000);
        }
        assertThat(exclusions).isEqualTo(3);
    }

    @Test
    void anOperatorCanKeepTheDiagnosisAndEndTheActing() {
        disk(3, 3_000, 2, 0);
        after(250);
        settings = new SickBrokerDetectionSettings(false, 3_000, 100, 15_000);
        assertThat(after(250)).containsExactly("3 HUNG_DISK ADVISED");
    }

    @Test
    void oneEndOfABrokenLinkIsExcludedAndANewControllerKeepsThatChoice() {
        links(2, 0, 3);
        assertThat(after(3_000)).containsExactly("3 BROKEN_LINK EXCLUDED");
        judge = new BrokerHealthEvaluator(new BrokerId(3), 3_000);
        assertThat(after(60_000)).containsExactly("3 BROKEN_LINK EXCLUDED");
    }

    @Test
    void aBrokerWithABrokenLinkAndAStallingDiskIsNoMajority() {
        links(2, 0, 3);
        disk(3, 1_500, 2, 0);
        assertThat(after(3_000)).containsExactly("3 BROKEN_LINK EXCLUDED");
    }

    @Test
    void theBrokerWithTheMostBrokenLinksIsBlamed() {
        links(2, 0, 1);
        links(3, 0, 1);
        assertThat(after(3_000)).containsExactly("1 BROKEN_LINK EXCLUDED");
    }

    @Test
    void aBlockedBrokerIsBlamedAndNotThoseThatCannotReachIt() {
        links(2, 9_000);
        links(3, 0, 2);
        assertThat(after(10_000)).containsExactly("2 STALLED_LOOP EXCLUDED");
    }

    @Test
    void aBlockedControllerThatHearsNoBrokerResigns() {
        vitals.clear();
        links(1, 3_000);
        after(250);
        assertThat(hasResigned).isTrue();
    }

    @Test
    void silenceDoesNotCountTowardsTheProbation() {
        disk(3, 3_000, 2, 0);
        after(250);
        vitals.remove(3);
        after(60_000);
        well(3);
        assertThat(after(5_000)).containsExactly("3 HUNG_DISK PROBATION");
    }

    /** Lets the time pass, and returns all verdicts. */
    private List<String> after(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += BrokerHealthEvaluator.ROUND_MS) {
            vitals.forEach((id, own) -> judge.report(broker(id).ref(), own, nowMs));
            BrokerHealthEvaluator.Decision decision = judge.evaluate(image, settings, nowMs, nowMs);
            hasResigned |= decision.shouldResign();
            for (MetadataCommand.JudgeBroker change : decision.changes()) {
                int id = change.broker().id().value();
                boolean wasHealthy = broker(id).isHealthy(directory(id));
                submit(change);
                exclusions += wasHealthy && !broker(id).isHealthy(directory(id)) ? 1 : 0;
            }
        }
        return image.brokers().values().stream()
                .flatMap(broker -> broker.verdicts().stream()
                        .map(verdict -> broker.id() + " " + verdict.kind() + " " + verdict.stage()))
                .toList();
    }

    private void well(int id) {
        disk(id, 0, 2, 0);
    }

    private void disk(int id, long oldestMs, long fsyncMs, long rate) {
        vitals.put(
                id,
                new BrokerHealthSample(
                        List.of(new BrokerHealthSample.OfDisk(
                                directory(id), "/data", "an fsync", oldestMs, fsyncMs, rate)),
                        0,
                        List.of()));
    }

    private void links(int id, long stalledLoopMs, int... unreachable) {
        vitals.put(
                id,
                new BrokerHealthSample(
                        List.of(),
                        stalledLoopMs,
                        IntStream.of(unreachable).mapToObj(BrokerId::new).toList()));
    }

    private BrokerImage broker(int id) {
        return image.brokers().get(new BrokerId(id));
    }

    private static DirectoryId directory(int id) {
        return new DirectoryId(new UUID(7, id));
    }

    private void submit(MetadataCommand command) {
        image = image.apply(
                image.index() + 1,
                MetadataCommandDispatcher.decide(image, image.index() + 1, command)
                        .records());
    }
}
