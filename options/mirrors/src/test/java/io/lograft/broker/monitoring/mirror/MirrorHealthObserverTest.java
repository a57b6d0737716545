package io.lograft.broker.monitoring.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.mirror.MirrorCopies;
import io.lograft.broker.monitoring.BrokerHealthObserver;
import io.lograft.broker.monitoring.ObservationPasses;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MirrorHealthObserverTest {
    private final ObservationPasses passes = new ObservationPasses();

    private static BrokerHealthObserver.Source mirror(String state) {
        CopyStatus copy = MirrorCopies.status(new TopicPartition("orders", 0), state)
                .setEndOffset(1)
                .setSourceEndOffset(9)
                .setLagMs(900_000)
                .build();
        return new MirrorHealthObserver(
                () -> Map.of("east", List.of(copy)), () -> Map.of("east", Map.of("offsets", 1_000L)), Map::of);
    }

    @Test
    void aSelectedTopicThatIsNotCopiedIsAFailureOfItsMirror() {
        assertThat(passes.next(new MirrorHealthObserver(
                        Map::of, Map::of, () -> Map.of("east", Map.of("orders", "it exists")))))
                .containsExactly("MIRROR_FAILED the copying of topic orders by mirror east 0");
    }

    @Test
    void aMirrorIsStalledForAsLongAsItWaitsAndNotForItsLag() {
        assertThat(passes.next(mirror(MirrorCopies.WAITING))).containsExactly("MIRROR_STALLED mirror east 0");
        assertThat(passes.next(mirror(MirrorCopies.WAITING))).containsExactly("MIRROR_STALLED mirror east 5");
        assertThat(passes.next(mirror(MirrorCopies.MIRRORING))).containsExactly("MIRROR_BEHIND mirror east 900");
        assertThat(passes.next(mirror(MirrorCopies.WAITING))).containsExactly("MIRROR_STALLED mirror east 0");
        assertThat(passes.next(mirror(MirrorCopies.STOPPED))).isEmpty();
    }
}
