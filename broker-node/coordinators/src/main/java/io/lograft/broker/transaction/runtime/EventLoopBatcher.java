package io.lograft.broker.transaction.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Collects items from any thread, and delivers all that arrive in one event loop iteration as a batch. So a busy broker
 * batches without a timer, and an idle one does not wait.
 */
final class EventLoopBatcher<T> {
    private final Executor loop;
    private final Consumer<List<T>> sink;
    /** Owned by: the loop. */
    private List<T> gathered = new ArrayList<>();

    /** {@code sink} is called on the loop. */
    EventLoopBatcher(Executor loop, Consumer<List<T>> sink) {
        this.loop = loop;
        this.sink = sink;
    }

    void add(T item) {
        loop.execute(() -> {
            if (gathered.isEmpty()) {
                loop.execute(this::flush);
            }
            gathered.add(item);
        });
    }

    private void flush() {
        List<T> items = gathered;
        gathered = new ArrayList<>();
        sink.accept(items);
    }
}
