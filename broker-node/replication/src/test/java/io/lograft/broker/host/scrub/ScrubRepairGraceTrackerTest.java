package io.lograft.broker.host.scrub;

import static io.lograft.broker.host.scrub.ScrubRepairGraceTracker.EXPIRY_MS;
import static io.lograft.broker.host.scrub.ScrubRepairGraceTracker.GRACE_MS;
import static io.lograft.broker.host.scrub.ScrubRepairGraceTracker.LOCATIONS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.host.scrub.ScrubRepairGraceTracker.GracePhase;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import org.junit.jupiter.api.Test;

final class ScrubRepairGraceTrackerTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);

    private final ScrubRepairGraceTracker chances = new ScrubRepairGraceTracker();

    @Test
    void eachPlaceHasOneChanceHoweverSeldomItIsRead() {
        assertThat(chances.readFailed(ID, 7, 0)).isEqualTo(GracePhase.BEGINS);
        assertThat(chances.readFailed(ID, 7, GRACE_MS - 1)).isEqualTo(GracePhase.LASTS);
        assertThat(chances.readFailed(ID, 7, GRACE_MS)).isEqualTo(GracePhase.IS_OVER);
        assertThat(chances.readFailed(ID, 9, GRACE_MS)).isEqualTo(GracePhase.BEGINS);
        assertThat(chances.readFailed(ID, 7, EXPIRY_MS)).isEqualTo(GracePhase.IS_OVER);
    }

    @Test
    void tooManyPlacesGetNoChanceUntilTheOthersAreForgotten() {
        for (int offset = 0; offset < LOCATIONS_MAX; offset++) {
            chances.readFailed(ID, offset, 0);
        }

        assertThat(chances.readFailed(ID, LOCATIONS_MAX, 0)).isEqualTo(GracePhase.IS_OVER);
        assertThat(chances.readFailed(ID, LOCATIONS_MAX, EXPIRY_MS)).isEqualTo(GracePhase.BEGINS);
    }
}
