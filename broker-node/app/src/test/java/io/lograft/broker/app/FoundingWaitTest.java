package io.lograft.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class FoundingWaitTest {
    private static final BrokerId BROKER = new BrokerId(1);
    private static final MetadataCommand FORM = new MetadataCommand.FormCluster("cluster", MetadataVersion.FIRST);
    private static final MetadataCommand REGISTER = new MetadataCommand.RegisterBroker(
            BROKER, new UUID(0, 1), "", new BrokerAddress("host", 7400, ""), List.of(), true);

    private final ManualLoop time = new ManualLoop();
    private final FoundingWait wait = new FoundingWait(time.loop());
    private ClusterImage image = ClusterImage.empty();

    @Test
    void aNewClusterServesOnceItHasItsVersion() {
        submit(FORM);
        submit(REGISTER);
        assertThat(isOver()).isFalse();

        submit(new MetadataCommand.RaiseMetadataVersion(MetadataVersion.LATEST, true));
        assertThat(isOver()).isTrue();
    }

    @Test
    void theWaitIsLimitedFromWhenTheClusterIsFormed() {
        assertThat(isOver()).isFalse();
        time.pass(FoundingWait.WAIT_MS_MAX + 1);
        submit(FORM);
        assertThat(isOver()).isFalse();

        time.pass(FoundingWait.WAIT_MS_MAX + 1);
        assertThat(wait.ended()).isDone();
    }

    @Test
    void anOldClusterOfTheFirstVersionDoesNotWait() {
        submit(FORM);
        submit(REGISTER);
        submit(new MetadataCommand.UnfenceBroker(image.brokers().get(BROKER).ref(), List.of()));

        assertThat(isOver()).isTrue();
    }

    private void submit(MetadataCommand command) {
        long index = image.index() + 1;
        image = image.apply(
                index, MetadataCommandDispatcher.decide(image, index, command).records());
    }

    private boolean isOver() {
        wait.imageChanged(ClusterImage.empty(), image, Optional.empty());
        return wait.ended().isDone();
    }
}
