package io.lograft.broker.cluster.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BrokerSessionCoreTest {
    private static final BrokerId SELF = new BrokerId(1);
    private static final BrokerSessionEvent.ControllerFound CONTROLLER =
            new BrokerSessionEvent.ControllerFound(SELF, "host", 1);
    private static final List<LostReplica> LOST = lost(3);
    private static final List<LostReplica> FITTING = LOST.subList(0, 2);

    private final BrokerSessionCore core = new BrokerSessionCore(SELF, 3_000, FITTING.size());
    private ClusterImage image = ClusterImage.empty();
    private long epoch;
    private long nowMs;

    private static List<LostReplica> lost(int count) {
        return IntStream.range(0, count)
                .mapToObj(partition -> LostReplica.withoutMissingLog(
                        new PartitionId(new TopicId(1, 1), partition), LostReplica.Cause.DISK, -1, 0))
                .toList();
    }

    @BeforeEach
    void registerOnce() {
        Founding.commands("cluster").forEach(this::carryOut);
        on(CONTROLLER);
        acceptRegistration();
    }

    @Test
    void lossesAreSentOnEachStreamUntilTheBrokerIsLetInAndNeverAfter() {
        assertThat(on(new BrokerSessionEvent.UnfenceWanted(epoch, FITTING)))
                .containsExactly(new BrokerSessionEffect.SendUnfence(FITTING));
        nowMs += 3_001;
        assertThat(on(new BrokerSessionEvent.HeartbeatDue())).contains(new BrokerSessionEffect.Disconnected());
        assertThat(on(CONTROLLER)).containsExactly(new BrokerSessionEffect.Register(CONTROLLER, epoch, true));
        assertThat(on(new BrokerSessionEvent.Registered(epoch, true)))
                .contains(new BrokerSessionEffect.SendUnfence(FITTING));
        assertThat(letIn()).isEmpty();
        assertThat(carryOut(new MetadataCommand.FenceBrokers(List.of(new BrokerRef(SELF, epoch)))))
                .containsExactly(new BrokerSessionEffect.SendUnfence(List.of()));
    }

    @Test
    void lossesThatWereListedForAFormerRegistrationLetNoLaterOneIn() {
        on(new BrokerSessionEvent.RegistrationOutdated("another replica is damaged"));
        on(new BrokerSessionEvent.UnfenceWanted(epoch, FITTING));
        assertThat(on(CONTROLLER)).containsExactly(new BrokerSessionEffect.Register(CONTROLLER, 0, true));
        assertThat(acceptRegistration()).containsExactly(new BrokerSessionEffect.Connected(epoch, false));
    }

    @Test
    void manyLossesAreReportedInPartsUnderOneRegistration() {
        List<LostReplica> many = lost(5);
        BrokerSessionEffect first = new BrokerSessionEffect.ReportLogs(epoch, many.subList(0, 2));
        assertThat(on(new BrokerSessionEvent.UnfenceWanted(epoch, many))).containsExactly(first);
        assertThat(on(new BrokerSessionEvent.UnfenceDue()))
                .as("after a failure")
                .containsExactly(first);
        assertThat(on(new BrokerSessionEvent.LogsReported(epoch - 1, many.subList(0, 2))))
                .isEmpty();
        assertThat(on(new BrokerSessionEvent.LogsReported(epoch, many.subList(0, 2))))
                .containsExactly(new BrokerSessionEffect.ReportLogs(epoch, many.subList(2, 4)));
        assertThat(on(new BrokerSessionEvent.LogsReported(epoch, many.subList(0, 2))))
                .as("a repetition")
                .isEmpty();
        assertThat(on(new BrokerSessionEvent.LogsReported(epoch, many.subList(2, 4))))
                .containsExactly(new BrokerSessionEffect.SendUnfence(many.subList(4, 5)));
        assertThat(letIn()).isEmpty();
    }

    @Test
    void atVersion10TooManyLossesAreReportedUnderARegistrationWithoutDirectories() {
        image = image.apply(image.index() + 1, List.of(Founding.record("cluster", 10)));
        on(new BrokerSessionEvent.ImageChanged(image));
        on(new BrokerSessionEvent.UnfenceWanted(epoch, LOST));
        assertThat(on(CONTROLLER)).containsExactly(new BrokerSessionEffect.Register(CONTROLLER, 0, false));
        assertThat(acceptRegistration()).containsExactly(new BrokerSessionEffect.SendUnfence(FITTING));
        assertThat(letIn()).contains(new BrokerSessionEffect.ChangeIncarnation());
        assertThat(on(CONTROLLER)).containsExactly(new BrokerSessionEffect.Register(CONTROLLER, 0, true));
    }

    @Test
    void aDrainingBrokerNeitherRegistersAgainNorAsksToBeLetIn() {
        assertThat(on(new BrokerSessionEvent.DrainWanted())).contains(new BrokerSessionEffect.SendDrain());
        assertThat(on(new BrokerSessionEvent.UnfenceWanted(epoch, List.of()))).isEmpty();
        assertThat(on(new BrokerSessionEvent.RegistrationOutdated("damage"))).isEmpty();
    }

    @Test
    void aBrokerWhoseRegistrationIsReplacedDoesNotWaitForEver() {
        assertThat(register()).contains(new BrokerSessionEffect.Disconnected());
    }

    @Test
    void aRefusedBrokerLooksForNoOtherController() {
        assertThat(on(new BrokerSessionEvent.StreamFailed(ErrorCode.STALE_BROKER_EPOCH, "replaced")))
                .contains(new BrokerSessionEffect.Refused(ErrorCode.STALE_BROKER_EPOCH, "replaced"));
        assertThat(on(CONTROLLER)).isEmpty();
    }

    private List<BrokerSessionEffect> register() {
        return carryOut(MetadataCommandFixture.registerBroker(
                SELF,
                new UUID(1, epoch),
                "cluster",
                new BrokerAddress("host", 1, ""),
                List.of(new DirectoryId(new UUID(1, 1))),
                true));
    }

    private List<BrokerSessionEffect> acceptRegistration() {
        register();
        epoch = image.index();
        return on(new BrokerSessionEvent.Registered(epoch, false));
    }

    private List<BrokerSessionEffect> letIn() {
        return carryOut(new MetadataCommand.UnfenceBroker(new BrokerRef(SELF, epoch), List.of()));
    }

    private List<BrokerSessionEffect> carryOut(MetadataCommand command) {
        long index = image.index() + 1;
        image = image.apply(
                index, MetadataCommandDispatcher.decide(image, index, command).records());
        return on(new BrokerSessionEvent.ImageChanged(image));
    }

    private List<BrokerSessionEffect> on(BrokerSessionEvent event) {
        List<BrokerSessionEffect> effects = new ArrayList<>();
        core.on(event, nowMs, effects);
        return effects;
    }
}
