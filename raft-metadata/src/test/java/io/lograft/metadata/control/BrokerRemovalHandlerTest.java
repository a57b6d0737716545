package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class BrokerRemovalHandlerTest {
    private final MetadataWorld world = MetadataWorld.withBrokers(3);

    private MetadataCommandReply forget(int id) {
        return world.submit(new MetadataCommand.ForgetBroker(world.ref(id)));
    }

    private void raise(int version) {
        assertThat(world.submit(new MetadataCommand.RaiseMetadataVersion(version, false))
                        .isOk())
                .isTrue();
    }

    @Test
    void brokerThatIsGoneIsForgottenAndMayComeBackAsANewOne() {
        BrokerRef former = world.ref(3);
        world.submit(new MetadataCommand.FenceBrokers(List.of(former)));
        assertThat(forget(3).isOk()).isTrue();
        assertThat(world.image().broker(new BrokerId(3))).isEmpty();
        assertThat(world.submit(new MetadataCommand.ForgetBroker(former)).error())
                .isEqualTo(ErrorCode.UNKNOWN_BROKER);

        assertThat(world.start(3).epoch()).isGreaterThan(former.epoch());
        assertThat(world.image().brokers().get(new BrokerId(3)).isLive()).isTrue();
    }

    @Test
    void liveBrokerAndOneWithReplicasStay() {
        MetadataCommandReply live = forget(3);
        assertThat(live.error()).isEqualTo(ErrorCode.UNSAFE_CHANGE);
        assertThat(live.message()).isEqualTo("broker 3 is live: stop it first");

        world.topic("orders", 2, 3, Map.of());
        world.submit(new MetadataCommand.FenceBrokers(List.of(world.ref(3))));
        MetadataCommandReply holding = forget(3);
        assertThat(holding.error()).isEqualTo(ErrorCode.UNSAFE_CHANGE);
        assertThat(holding.message()).contains("replicas of 2 partitions").contains("orders-0, orders-1");
        assertThat(world.image().broker(new BrokerId(3))).isPresent();

        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        assertThat(forget(3).isOk()).isTrue();
    }

    @Test
    void earlierVersionRefusesAndIsNeverGoneBackTo() {
        world.useVersion(MetadataVersion.FIRST);
        world.submit(new MetadataCommand.FenceBrokers(List.of(world.ref(3))));
        assertThat(forget(3).error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        raise(2);
        raise(MetadataVersion.FIRST);
        assertThat(world.image().metadataVersion()).isEqualTo(2);
        assertThat(forget(3).isOk()).isTrue();
    }

    @Test
    void onlyALiveBrokerIsUndrained() {
        world.submit(MetadataCommand.DrainBroker.forShutdown(world.ref(2)));
        world.submit(MetadataCommand.DrainBroker.forShutdown(world.ref(3)));
        world.fence(3);

        assertThat(world.submit(new MetadataCommand.UndrainBroker(world.ref(3))).error())
                .isEqualTo(ErrorCode.BROKER_FENCED);
        world.submit(new MetadataCommand.UndrainBroker(world.ref(2)));
        assertThat(world.image().brokers().get(new BrokerId(2)).isAvailable()).isTrue();
    }
}
