package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.TieredBroker;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CopiedGapsTest {
    private static final TopicId TOPIC = TieredBroker.ORDERS.topic();
    private static final TopicLink LINK = TopicLink.of(TOPIC, "old", new TopicLink.Origin(TOPIC, List.of("source")));
    private static final OffsetGaps GAPS = OffsetGaps.NONE.after(10, 0, 1);

    private final TieredBroker broker = new TieredBroker();

    @Test
    void aNewLeaderSkipsAGapOnlyOnceTheMirrorHasEnded() {
        broker.write(3);

        electWith(LINK);
        assertThat(broker.replica().gaps()).isEqualTo(GAPS);
        assertThat(broker.log().logEndOffset()).isEqualTo(3);

        electWith(LINK.withState(TopicLink.State.FAILED_OVER, List.of(3L)));
        assertThat(broker.log().logEndOffset()).isEqualTo(GAPS.floor());
    }

    private void electWith(TopicLink link) {
        TopicImage topic = broker.image().topic(TOPIC).orElseThrow();
        broker.apply(List.of(
                new MetadataRecord.LinkRecord(link),
                topic.withGrowth(topic.growth().withGaps(1, partition -> GAPS)).toRecord()));
        broker.reelect();
        broker.pass(1_000);
    }
}
