package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.extension.BrokerHooks;
import org.junit.jupiter.api.Test;

/** A broker without this option may still lead a partition that another broker has uploaded. */
final class ReadWithoutTierTest {
    @Test
    void onlyRecordsThatHaveLeftTheDiskAreRefused() {
        TieredBroker broker = new TieredBroker(UploadTest.TIERED);
        BrokerHooks hooks = new BrokerHooks();
        assertThat(hooks.tieredTimes().firstFrom(broker.replica(), 0).join()).isEmpty();

        broker.write(60);
        broker.pass(4_000);

        assertThat(hooks.tieredBatches().prepare(broker.replica(), broker.log().logStartOffset(), 1))
                .isEmpty();
        assertThatThrownBy(hooks.tieredBatches().prepare(broker.replica(), 0, 1).orElseThrow()::join)
                .hasMessageContaining("no option for remote storage");
        assertThatThrownBy(hooks.tieredTimes().firstFrom(broker.replica(), 0)::join)
                .hasMessageContaining("no option for remote storage");
    }
}
