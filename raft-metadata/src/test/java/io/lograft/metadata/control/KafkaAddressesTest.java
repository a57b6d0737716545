package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KafkaAddressesTest {
    private static final List<BrokerAddress> ADDRESSES =
            List.of(new BrokerAddress("broker-2", 9_092, ""), new BrokerAddress("localhost", 9_093, ""));

    private final MetadataWorld world = MetadataWorld.withBrokers(3);

    private MetadataCommandReply announce(BrokerRef broker) {
        return world.submit(new MetadataCommand.AnnounceKafkaAddresses(broker, ADDRESSES));
    }

    private List<BrokerAddress> known() {
        return world.image().brokers().get(new BrokerId(2)).kafkaAddresses();
    }

    @Test
    void addressesAreKeptWhileTheProcessLives() {
        BrokerRef broker = world.ref(2);
        assertThat(announce(broker).isOk()).isTrue();
        assertThat(known()).isEqualTo(ADDRESSES);

        world.submit(new MetadataCommand.FenceBrokers(List.of(broker)));
        assertThat(known()).isEqualTo(ADDRESSES);

        world.start(2);
        assertThat(known()).as("of a new process, which may listen elsewhere").isEmpty();
        assertThat(announce(broker).error()).isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
    }

    @Test
    void votersThatDoNotKnowTheCommandNeverGetIt() {
        world.useVersion(1);
        assertThat(announce(world.ref(2)).error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(known()).isEmpty();
    }
}
