package io.lograft.broker.schema.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Which failures of the registry's requests become findings. */
class UnservedRegistryTest {
    private final RestRig rig = new RestRig();

    @Test
    void aClientsMistakesAreNotReported() {
        assertThat(rig.register("orders", RestRig.recordWith("a")).status()).isEqualTo(200);
        assertThat(rig.register("orders", RestRig.recordWith("a", "b")).status())
                .isEqualTo(409);
        assertThat(rig.ask("GET /schemas/ids/77").status()).isEqualTo(404);

        assertThat(rig.log.unserved.unserved()).isEmpty();
    }

    @Test
    void aLogWithoutALeaderIsReportedOnlyOnceRequestsFail() {
        rig.log.loseLeader();
        rig.store.follow();
        assertThat(rig.log.unserved.unserved()).isEmpty();

        assertThat(rig.ask("GET /subjects").status()).isEqualTo(500);
        assertThat(rig.ask("GET /subjects").status()).isEqualTo(500);

        assertThat(rig.log.unserved.unserved()).singleElement().satisfies(reads -> {
            assertThat(reads.durationMs()).isEqualTo(20_000);
            assertThat(reads.cause()).contains("the topic has no leader");
        });
    }
}
