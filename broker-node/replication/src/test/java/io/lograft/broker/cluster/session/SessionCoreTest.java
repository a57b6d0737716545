package io.lograft.broker.cluster.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.control.MetadataControl;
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

final class SessionCoreTest {
    private static final BrokerId SELF = new BrokerId(1);
    private static final SessionEvent.ControllerFound CONTROLLER = new SessionEvent.ControllerFound(SELF, "host", 1);
    private static final List<LostReplica> LOST = IntStream.range(0, 3)
            .mapToObj(partition ->
                    new LostReplica(new PartitionId(new TopicId(1, 1), partition), LostReplica.Cause.DISK, -1, 0))
            .toList();
    private static final List<LostReplica> FITTING = LOST.subList(0, 2);

    private final SessionCore core = new SessionCore(SELF, 3_000, FITTING.size());
    private ClusterImage image = ClusterImage.empty();
    private long epoch;
    private long nowMs;

    @BeforeEach
    void registerOnce() {
        carryOut(new MetadataCommand.FormCluster("cluster", 1));
        on(CONTROLLER);
        acceptRegistration();
    }

    @Test
    void lossesAreSentOnEachStreamUntilTheBrokerIsLetInAndNeverAfter() {
        assertThat(on(new SessionEvent.UnfenceWanted(epoch, FITTING)))
                .containsExactly(new SessionEffect.SendUnfence(FITTING));
        nowMs += 3_001;
        assertThat(on(new SessionEvent.HeartbeatDue())).contains(new SessionEffect.Disconnected());
        assertThat(on(CONTROLLER)).containsExactly(new SessionEffect.Register(CONTROLLER, epoch, true));
        assertThat(on(new SessionEvent.Registered(epoch, true))).contains(new SessionEffect.SendUnfence(FITTING));
        assertThat(letIn()).isEmpty();
        assertThat(carryOut(new MetadataCommand.FenceBrokers(List.of(new BrokerRef(SELF, epoch)))))
                .containsExactly(new SessionEffect.SendUnfence(List.of()));
    }

    @Test
    void lossesThatWereListedForAFormerRegistrationLetNoLaterOneIn() {
        on(new SessionEvent.RegistrationOutdated("another replica is damaged"));
        on(new SessionEvent.UnfenceWanted(epoch, FITTING));
        assertThat(on(CONTROLLER)).containsExactly(new SessionEffect.Register(CONTROLLER, 0, true));
        assertThat(acceptRegistration()).containsExactly(new SessionEffect.Connected(epoch, false));
    }

    @Test
    void tooManyLossesAreReportedUnderARegistrationWithoutDirectories() {
        on(new SessionEvent.UnfenceWanted(epoch, LOST));
        assertThat(on(CONTROLLER)).containsExactly(new SessionEffect.Register(CONTROLLER, 0, false));
        assertThat(acceptRegistration()).containsExactly(new SessionEffect.SendUnfence(FITTING));
        assertThat(letIn()).contains(new SessionEffect.ChangeIncarnation());
        assertThat(on(CONTROLLER)).containsExactly(new SessionEffect.Register(CONTROLLER, 0, true));
    }

    @Test
    void aDrainingBrokerNeitherRegistersAgainNorAsksToBeLetIn() {
        assertThat(on(new SessionEvent.DrainWanted())).contains(new SessionEffect.SendDrain());
        assertThat(on(new SessionEvent.UnfenceWanted(epoch, List.of()))).isEmpty();
        assertThat(on(new SessionEvent.RegistrationOutdated("damage"))).isEmpty();
    }

    @Test
    void aBrokerWhoseRegistrationIsReplacedDoesNotWaitForEver() {
        assertThat(register()).contains(new SessionEffect.Disconnected());
    }

    @Test
    void aRefusedBrokerLooksForNoOtherController() {
        assertThat(on(new SessionEvent.StreamFailed(ErrorCode.STALE_BROKER_EPOCH, "replaced")))
                .contains(new SessionEffect.Refused(ErrorCode.STALE_BROKER_EPOCH, "replaced"));
        assertThat(on(CONTROLLER)).isEmpty();
    }

    private List<SessionEffect> register() {
        return carryOut(new MetadataCommand.RegisterBroker(
                SELF,
                new UUID(1, epoch),
                "cluster",
                new BrokerAddress("host", 1, ""),
                List.of(new DirectoryId(new UUID(1, 1))),
                true));
    }

    private List<SessionEffect> acceptRegistration() {
        register();
        epoch = image.index();
        return on(new SessionEvent.Registered(epoch, false));
    }

    private List<SessionEffect> letIn() {
        return carryOut(new MetadataCommand.UnfenceBroker(new BrokerRef(SELF, epoch), List.of()));
    }

    private List<SessionEffect> carryOut(MetadataCommand command) {
        long index = image.index() + 1;
        image = image.apply(index, MetadataControl.decide(image, index, command).records());
        return on(new SessionEvent.ImageChanged(image));
    }

    private List<SessionEffect> on(SessionEvent event) {
        List<SessionEffect> effects = new ArrayList<>();
        core.on(event, nowMs, effects);
        return effects;
    }
}
