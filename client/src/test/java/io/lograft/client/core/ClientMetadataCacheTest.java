package io.lograft.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The cache emits one event whenever the name orders stands for another incarnation. */
class ClientMetadataCacheTest {
    private static final TopicId FIRST = new TopicId(1, 1);
    private static final TopicId SECOND = new TopicId(2, 2);

    private final ClientMetadataCache cache = new ClientMetadataCache();
    private long index;

    @Test
    void theSameTopicIsNoEvent() {
        assertThat(show(FIRST, 3)).isEmpty();
        ClientTopicIncarnation first = present();

        assertThat(show(FIRST, 3)).isEmpty();
        assertThat(present()).isEqualTo(first);
    }

    @Test
    void anotherIdOrNumberIsOneEvent() {
        show(FIRST, 0);
        ClientTopicIncarnation first = present();

        assertThat(show(FIRST, 1)).containsExactly(new TopicReplaced("orders", first, present()));
        ClientTopicIncarnation restored = present();
        assertThat(show(SECOND, 1)).containsExactly(new TopicReplaced("orders", restored, present()));
    }

    @Test
    void aReturnWithoutANumberIsANewIncarnation() {
        show(FIRST, 0);
        ClientTopicIncarnation first = present();

        assertThat(apply(List.of())).containsExactly(new TopicReplaced("orders", first, null));
        assertThat(show(FIRST, 0)).containsExactly(new TopicReplaced("orders", null, present()));
        assertThat(present()).isNotEqualTo(first);
    }

    private ClientTopicIncarnation present() {
        return cache.view().incarnationOf("orders");
    }

    private List<TopicReplaced> show(TopicId id, int number) {
        return apply(List.of(new ClientMetadataSnapshot.Topic(
                "orders", new ClientTopicIncarnation(id, number, index + 1), List.of(), Map.of())));
    }

    private List<TopicReplaced> apply(List<ClientMetadataSnapshot.Topic> all) {
        List<TopicReplaced> events = new ArrayList<>();
        cache.apply(
                new ClientMetadataUpdate(++index, true, "cluster", 1, List.of(), List.of(), all, List.of(), Set.of()),
                events);
        return events;
    }
}
