package io.lograft.client.transport;

import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Dispatches metric events to each {@link ClientMetricsObserver} of an SDK connection. There are no observers unless
 * the application binds metrics. Thread-safe.
 */
public final class ClientMetricsObservers {
    private record Observing(ClientMetricsObserver observer, Consumer<Throwable> onFailure) {}

    private final CopyOnWriteArrayList<Observing> all = new CopyOnWriteArrayList<>();

    /**
     * Adds an observer. If it throws, it is removed and {@code onFailure} gets the exception, because metrics must not
     * stop records.
     */
    public void add(ClientMetricsObserver observer, Consumer<Throwable> onFailure) {
        all.add(new Observing(observer, onFailure));
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public void notifyEach(Consumer<ClientMetricsObserver> event) {
        for (Observing one : all) {
            try {
                event.accept(one.observer());
            } catch (RuntimeException | LinkageError e) {
                // An incompatible version of Micrometer causes a LinkageError.
                all.remove(one);
                one.onFailure().accept(e);
            }
        }
    }
}
