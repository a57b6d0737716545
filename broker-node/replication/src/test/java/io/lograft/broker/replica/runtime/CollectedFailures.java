package io.lograft.broker.replica.runtime;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.function.Consumer;

/** Passes on whatever is wrong with the directory. */
public record CollectedFailures(Consumer<? super IOException> failures) implements ReplicaDependencies.StorageFailures {
    @Override
    public void failed(String what, IOException cause) {
        failures.accept(cause);
    }

    @Override
    public void damaged(PartitionId partition, TopicPartition name, IOException damage) {
        failures.accept(damage);
    }
}
