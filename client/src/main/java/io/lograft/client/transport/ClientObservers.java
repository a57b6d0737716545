package io.lograft.client.transport;

import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The observers of a session; there are none unless the application wants metrics. Safe for use by several threads. */
public final class ClientObservers {
    private record Observing(ClientObserver observer, Consumer<Throwable> onFailure) {}

    private final CopyOnWriteArrayList<Observing> all = new CopyOnWriteArrayList<>();

    /**
     * An observer that throws is removed and its exception handed to {@code onFailure}: metrics must not stop records.
     */
    public void add(ClientObserver observer, Consumer<Throwable> onFailure) {
        all.add(new Observing(observer, onFailure));
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public void tell(Consumer<ClientObserver> event) {
        for (Observing one : all) {
            try {
                event.accept(one.observer());
            } catch (RuntimeException | LinkageError e) {
                // A LinkageError comes of a version of Micrometer that does not fit.
                all.remove(one);
                one.onFailure().accept(e);
            }
        }
    }
}
