package io.lograft.broker.host.scrub;

import static io.lograft.broker.host.scrub.RepairChances.CHANCE_MS;
import static io.lograft.broker.host.scrub.RepairChances.PLACES_MAX;
import static io.lograft.broker.host.scrub.RepairChances.REMEMBERED_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.host.scrub.RepairChances.Chance;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import org.junit.jupiter.api.Test;

final class RepairChancesTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);

    private final RepairChances chances = new RepairChances();

    @Test
    void eachPlaceHasOneChanceHoweverSeldomItIsRead() {
        assertThat(chances.readFailed(ID, 7, 0)).isEqualTo(Chance.BEGINS);
        assertThat(chances.readFailed(ID, 7, CHANCE_MS - 1)).isEqualTo(Chance.LASTS);
        assertThat(chances.readFailed(ID, 7, CHANCE_MS)).isEqualTo(Chance.IS_OVER);
        assertThat(chances.readFailed(ID, 9, CHANCE_MS)).isEqualTo(Chance.BEGINS);
        assertThat(chances.readFailed(ID, 7, REMEMBERED_MS)).isEqualTo(Chance.IS_OVER);
    }

    @Test
    void tooManyPlacesGetNoChanceUntilTheOthersAreForgotten() {
        for (int offset = 0; offset < PLACES_MAX; offset++) {
            chances.readFailed(ID, offset, 0);
        }

        assertThat(chances.readFailed(ID, PLACES_MAX, 0)).isEqualTo(Chance.IS_OVER);
        assertThat(chances.readFailed(ID, PLACES_MAX, REMEMBERED_MS)).isEqualTo(Chance.BEGINS);
    }
}
