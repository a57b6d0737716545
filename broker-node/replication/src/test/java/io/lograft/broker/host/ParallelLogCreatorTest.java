package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ParallelLogCreatorTest {
    @Test
    void makesAFewAtATimeAndLetsOtherTasksComeBetween() {
        Deque<Runnable> storage = new ArrayDeque<>();
        List<String> outcomes = new ArrayList<>();
        ParallelLogCreator logs = new ParallelLogCreator(storage::add, Runnable::run);
        IntStream.range(0, 160)
                .forEach(number -> logs.create(
                        () -> {
                            if (number == 13) {
                                throw new IOException("no luck");
                            }
                            return null;
                        },
                        log -> outcomes.add("made " + number),
                        failed -> outcomes.add(failed.getMessage())));
        assertThat(outcomes).isEmpty();

        storage.remove().run();
        assertThat(outcomes).hasSize(64).contains("no luck");
        storage.remove().run();
        storage.remove().run();
        assertThat(outcomes).hasSize(160).doesNotHaveDuplicates();
        assertThat(storage).isEmpty();
    }
}
