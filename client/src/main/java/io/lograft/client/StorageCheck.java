package io.lograft.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@link StorageAdmin#check}: whether each broker can use remote storage, and all use the same store.
 *
 * <pre>{@code
 * admin.storage().check().brokers().forEach(broker -> broker.failure().ifPresent(System.err::println));
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param downBrokers were not checked, because they are not live
 */
public record StorageCheck(List<Broker> brokers, List<Integer> downBrokers) {
    /**
     * A broker's result. The time of a request is empty if it failed, or was not sent.
     *
     * @param url empty if the broker has no {@code remote.storage.url}, or did not answer
     * @param failure the first one, in one line
     */
    public record Broker(
            int id,
            String url,
            Optional<Duration> write,
            Optional<Duration> read,
            Optional<Duration> list,
            Optional<Duration> delete,
            Optional<String> failure) {}

    /** Returns true if at least one broker was checked, and none has failed. */
    public boolean hasPassed() {
        return !brokers.isEmpty()
                && brokers.stream().allMatch(broker -> broker.failure().isEmpty());
    }
}
