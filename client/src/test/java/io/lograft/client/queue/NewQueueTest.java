package io.lograft.client.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.DeadLetterTopicNames;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewQueueTest {
    /** The packages for Python and Node.js are tested with the same name. */
    @Test
    void aDeadLetterTopicHasAHashOnlyIfItCannotHaveTheQueuesName() {
        assertThat(NewQueue.of("billing.mail_1-a").deadLetterTopic()).isEqualTo("dlq.billing.mail_1-a");
        assertThat(NewQueue.of("größe 📦").deadLetterTopic()).isEqualTo("dlq.gr__e___6438bee69fead29c");
    }

    @Test
    void noTwoQueuesGetTheSameDeadLetterTopic() {
        String likeADerivedName = NewQueue.of("a b").deadLetterTopic().substring("dlq.".length());
        List<String> queues = List.of(
                "оплата",
                "письма",
                "______",
                "a b",
                "a/b",
                "a_b",
                likeADerivedName,
                "x".repeat(245),
                "x".repeat(246),
                "x".repeat(247));

        assertThat(queues.stream().map(queue -> NewQueue.of(queue).deadLetterTopic()))
                .doesNotHaveDuplicates()
                .allMatch(topic -> topic.matches("dlq[.][a-zA-Z0-9._-]{1,245}"));
    }

    @Test
    void theTopicOfAnOlderQueueIsStillKnownAsItsOwn() {
        assertThat(DeadLetterTopicNames.isDerived("dlq.a_b", "a b")).isTrue();
        assertThat(DeadLetterTopicNames.isDerived(DeadLetterTopicNames.of("a b"), "a b"))
                .isTrue();
        assertThat(DeadLetterTopicNames.isDerived(DeadLetterTopicNames.of("a/b"), "a b"))
                .isFalse();
    }
}
