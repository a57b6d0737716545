package io.lograft.broker.service;

import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;

/**
 * The replicas that a request names for one partition, preferred leader first. Numbers from a request become broker ids
 * only here.
 */
public record RequestedReplicas(List<Integer> numbers) {

    /** Returns why no partition can have these replicas, whatever brokers there are. */
    public Optional<String> fault() {
        if (numbers.size() > TopicNameAndConfigValidator.REPLICAS_MAX) {
            return Optional.of(
                    numbers.size() + " replicas, at most " + TopicNameAndConfigValidator.REPLICAS_MAX + " are allowed");
        }
        return numbers.stream().anyMatch(number -> number < 0)
                ? Optional.of("a broker id must not be negative, in " + numbers)
                : Optional.empty();
    }

    /** Requires that there is no {@link #fault}. */
    List<BrokerId> ids() {
        return numbers.stream().map(BrokerId::new).toList();
    }
}
