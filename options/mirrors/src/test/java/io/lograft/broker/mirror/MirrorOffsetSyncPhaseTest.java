package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.mirror.ModelChangeOver.Action;
import io.lograft.model.PartitionId;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MirrorOffsetSyncPhaseTest {
    private final ModelChangeOver model = new ModelChangeOver();
    private final List<PartitionId> read =
            List.of(new PartitionId(model.link("a").topic(), 0));

    @AfterEach
    void endRuns() {
        ModelChangeOver.endRuns();
    }

    @Test
    void theRegularCopyGivesWayToTheLastOneOfAPromotion() {
        assertThatCode(() -> MirrorOffsetSyncPhase.REGULAR.requireAllowed(read, model.image()))
                .doesNotThrowAnyException();

        model.promote().until(Action.COPY_OFFSETS);

        assertThatThrownBy(() -> MirrorOffsetSyncPhase.REGULAR.requireAllowed(read, model.image()))
                .hasMessageContaining("has stopped their topics");
        assertThatCode(() -> MirrorOffsetSyncPhase.LAST.requireAllowed(read, model.image()))
                .doesNotThrowAnyException();
    }
}
