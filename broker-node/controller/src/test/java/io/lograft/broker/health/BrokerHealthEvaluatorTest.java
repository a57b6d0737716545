package io.lograft.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.health.BrokerHealthSample.OfCommits;
import io.lograft.broker.health.BrokerHealthSample.OfDisk;
import io.lograft.broker.health.BrokerHealthSample.OfLinks;
import io.lograft.broker.health.BrokerHealthSample.OfThreads;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three brokers with one disk each. Broker 1 is the controller. */
@Tag("slow")
final class BrokerHealthEvaluatorTest {
    private static final BrokerHealthSample IDLE = new BrokerHealthSample(
            List.of(), new OfThreads(0, 0, 0, 0, 5, 100), new OfLinks(List.of(), Map.of()), new OfCommits(Map.of(), 0));

    private final Map<Integer, BrokerHealthSample> vitals = new TreeMap<>();
    private BrokerHealthEvaluator judge = new BrokerHealthEvaluator(new BrokerId(1), 3_000);
    private SickBrokerDetectionSettings settings = new SickBrokerDetectionSettings(true, 3_000, 100, 15_000);
    private ClusterImage image;
    private long nowMs;
    private int exclusions;
    private boolean awaitsProbe;
    private boolean hasResigned;

    BrokerHealthEvaluatorTest() {
        image = ClusterImage.empty();
        Founding.commands("test").forEach(this::submit);
        for (int id = 1; id <= 3; id++) {
            submit(MetadataCommandFixture.registerBroker(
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
    void aBrokerIsSlowOnceCommitsWaitForItTooLongAndThenDoesNotHoverAtTheLimit() {
        disk(3, 0, 200, 0);
        waits(1, 3, 3_999);
        assertThat(after(60_000)).isEmpty();
        waits(1, 3, 4_000);
        assertThat(after(250)).containsExactly("3 SLOW_DISK EXCLUDED");
        assertThat(detail(3)).endsWith("because an fsync in log directory /data takes up to 200 ms");
        long index = image.index();
        disk(3, 0, 30, 0);
        waits(1, 3, 2_000);
        after(60_000);
        assertThat(image.index()).isEqualTo(index);
    }

    @Test
    void aStutterIsNamedAlthoughTheUsualFsyncIsFast() {
        disk(3, 2_400, 2, 0);
        after(1_000);
        well(3);
        waits(3, 3, 5_000);
        assertThat(after(250)).containsExactly("3 SLOW_DISK EXCLUDED");
        assertThat(detail(3)).endsWith("takes up to 2400 ms");
    }

    @ParameterizedTest
    @CsvSource({
        "5000, 5, 100, its process pauses",
        "0, 90, 50, it gets too little CPU time",
        "0, 5, 100, for an unknown reason"
    })
    void otherCausesAreNamed(long pausedMs, int runnablePercent, long cpuMs, String cause) {
        threads(3, new OfThreads(0, 0, 5_000, pausedMs, runnablePercent, cpuMs));
        waits(1, 3, 5_000);
        assertThat(after(250)).containsExactly("3 SLOW_BROKER EXCLUDED");
        assertThat(detail(3)).endsWith(cause);
    }

    @Test
    void anUnknownCauseIsNamedOnceItShows() {
        waits(1, 3, 5_000);
        after(250);
        threads(3, new OfThreads(0, 0, 5_000, 5_000, 5, 100));
        after(250);
        assertThat(detail(3)).endsWith("its process pauses");
    }

    @Test
    void aLeaderWithSlowLinksIsBlamedAndNotItsFollowers() {
        roundTrips(Map.of(1, 300L, 2, 1L, 3, 1L));
        commits(1, new OfCommits(Map.of(), 5_000));
        assertThat(after(250)).containsExactly("1 SLOW_BROKER EXCLUDED");
        assertThat(detail(1)).endsWith("its link with broker 2, 3 is slow");
    }

    @Test
    void equallyDistantBrokersAreNotSlow() {
        roundTrips(Map.of(1, 300L, 2, 300L, 3, 300L));
        commits(1, new OfCommits(Map.of(), 10_000));
        assertThat(after(60_000)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 2, 100, 2", "400, 600, 120, 2", "400, 600, 100, 200", "2000, 2000, 200, 2"})
    void aSaturatedNetworkOrDiskIsNotSick(long oldestMs, long fsyncMs, long megabytesOfThird, long fsyncMsOfOthers) {
        disk(1, 0, fsyncMsOfOthers, 100_000_000);
        disk(2, 0, fsyncMsOfOthers, 100_000_000);
        disk(3, oldestMs, fsyncMs, megabytesOfThird * 1_000_000);
        waits(1, 3, 10_000);
        assertThat(after(60_000)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2000, 2, 100", "2000, 2, 80", "400, 600, 100", "100, 200, 80"})
    void aDiskThatStuttersOrIsSlowUnderHeavyLoadIsSick(long oldestMs, long fsyncMs, long megabytesOfSecond) {
        disk(1, 0, 2, 100_000_000);
        disk(2, 0, 2, megabytesOfSecond * 1_000_000);
        disk(3, oldestMs, fsyncMs, 100_000_000);
        waits(1, 3, 6_000);
        assertThat(after(250)).containsExactly("3 SLOW_DISK EXCLUDED");
    }

    @ParameterizedTest
    @CsvSource({"80, 1000", "10, 200"})
    void aBrokerThatIsBusyWithItsWorkIsNotSick(int runnablePercentOfOthers, long cpuMsOfOthers) {
        threads(1, new OfThreads(0, 0, 0, 0, runnablePercentOfOthers, cpuMsOfOthers));
        threads(2, new OfThreads(0, 0, 0, 0, runnablePercentOfOthers, cpuMsOfOthers));
        threads(3, new OfThreads(0, 0, 8_000, 0, 100, 1_000));
        waits(1, 3, 10_000);
        assertThat(after(60_000)).isEmpty();
    }

    @Test
    void aRunnableThreadIsSickOnlyAfterTenTimesTheStallTimeAndNeverBlocked() {
        threads(1, new OfThreads(29_000, 0, 0, 0, 100, 1_000));
        assertThat(after(5_000)).isEmpty();
        assertThat(hasResigned).isFalse();
        threads(1, new OfThreads(30_000, 0, 0, 0, 100, 1_000));
        assertThat(after(250)).containsExactly("1 SLOW_BROKER EXCLUDED");
        assertThat(hasResigned).isTrue();
    }

    @Test
    void theMissedProbesAndWaitsOfAStallAreNoNewSymptoms() {
        links(3, 9_000, 1, 2);
        links(2, 0, 3);
        waits(1, 3, 9_000);
        after(1_000);
        links(3, 0, 1, 2);
        assertThat(after(4_000)).containsExactly("3 STALLED_LOOP PROBATION");
        assertThat(after(4_000)).containsExactly("3 BROKEN_LINK EXCLUDED");
    }

    @Test
    void aSilentBrokerHasNoBrokenLink() {
        judge = new BrokerHealthEvaluator(new BrokerId(1), 15_000);
        after(250);
        vitals.remove(3);
        after(5_000);
        links(2, 0, 3);
        assertThat(after(5_000)).isEmpty();
    }

    @Test
    void aSecondHungDiskIsExcludedToo() {
        disk(3, 3_000, 2, 0);
        after(10_000);
        disk(2, 3_000, 2, 0);
        assertThat(after(250)).containsExactly("2 HUNG_DISK EXCLUDED", "3 HUNG_DISK EXCLUDED");
        disk(1, 3_000, 2, 0);
        assertThat(after(60_000)).contains("1 HUNG_DISK WIDESPREAD");
    }

    @Test
    void twoDisksThatHangTogetherAreExcludedIfAWritingPeerStaysWell() {
        disk(2, 3_000, 2, 0);
        disk(3, 3_000, 2, 0);
        assertThat(after(6_000)).containsExactly("2 HUNG_DISK WIDESPREAD", "3 HUNG_DISK WIDESPREAD");
        assertThat(after(250)).containsExactly("2 HUNG_DISK EXCLUDED", "3 HUNG_DISK EXCLUDED");
    }

    @Test
    void nothingMovesToAPeerThatLooksWellBeforeItsDiskHasPassedAProbe() {
        awaitsProbe = true;
        disk(1, 0, 2, 0);
        disk(2, 3_000, 2, 0);
        disk(3, 3_000, 2, 0);
        assertThat(after(60_000)).containsExactly("2 HUNG_DISK WIDESPREAD", "3 HUNG_DISK WIDESPREAD");

        awaitsProbe = false;
        disk(1, 0, 2, 0);
        assertThat(after(250)).containsExactly("2 HUNG_DISK EXCLUDED", "3 HUNG_DISK EXCLUDED");
    }

    @Test
    void aSharedStallIsNamedButMovesNothingEvenIfItBeginsAndEndsUnevenlyAndOneBrokerIsIdle() {
        disk(1, 3_000, 2, 0);
        disk(2, 1_500, 2, 0);
        disk(3, 0, -1, 0);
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

    private BrokerHealthSample of(int id) {
        return vitals.getOrDefault(id, IDLE);
    }

    private void disk(int id, long oldestMs, long fsyncMs, long rate) {
        OfDisk disk = new OfDisk(directory(id), "/data", "an fsync", oldestMs, fsyncMs, rate, awaitsProbe);
        vitals.put(id, new BrokerHealthSample(List.of(disk), of(id).threads(), of(id).links(), of(id).commits()));
    }

    private void threads(int id, OfThreads threads) {
        vitals.put(id, new BrokerHealthSample(of(id).disks(), threads, of(id).links(), of(id).commits()));
    }

    private void links(int id, long blockedMs, int... unreachable) {
        threads(id, new OfThreads(blockedMs, blockedMs, 0, 0, 5, 100));
        links(id, new OfLinks(IntStream.of(unreachable).mapToObj(BrokerId::new).toList(), Map.of()));
    }

    private void links(int id, OfLinks links) {
        vitals.put(id, new BrokerHealthSample(of(id).disks(), of(id).threads(), links, of(id).commits()));
    }

    /** A round trip takes the greater of the times of its two ends. */
    private void roundTrips(Map<Integer, Long> msByBroker) {
        msByBroker.forEach((id, ownMs) -> {
            Map<BrokerId, Long> times = new TreeMap<>();
            msByBroker.forEach((peer, peerMs) -> times.put(new BrokerId(peer), Math.max(ownMs, peerMs)));
            times.remove(new BrokerId(id));
            links(id, new OfLinks(List.of(), times));
        });
    }

    private void waits(int leader, int replica, long ms) {
        commits(leader, new OfCommits(Map.of(new BrokerId(replica), ms), 0));
    }

    private void commits(int id, OfCommits commits) {
        vitals.put(id, new BrokerHealthSample(of(id).disks(), of(id).threads(), of(id).links(), commits));
    }

    private String detail(int id) {
        return broker(id).verdicts().getFirst().detail();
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
