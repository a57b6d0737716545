package io.lograft.suite;

import java.util.AbstractMap;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import kafka.server.KafkaBroker;
import org.apache.kafka.test.NoRetryException;

/** Brokers of other processes: how many there are and their ids can be asked, their inside cannot. */
final class ForeignBrokers extends AbstractMap<Integer, KafkaBroker> {
    private final Set<Entry<Integer, KafkaBroker>> entries;

    ForeignBrokers(Collection<Integer> ids) {
        entries = ids.stream().map(Foreign::new).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public Set<Entry<Integer, KafkaBroker>> entrySet() {
        return entries;
    }

    private record Foreign(Integer id) implements Map.Entry<Integer, KafkaBroker> {
        @Override
        public Integer getKey() {
            return id;
        }

        @Override
        public KafkaBroker getValue() {
            // Kafka's tests go on asking after any other exception.
            throw new NoRetryException(new UnsupportedOperationException("the test needs a broker's inside"));
        }

        @Override
        public KafkaBroker setValue(KafkaBroker broker) {
            throw new UnsupportedOperationException("a broker is a process of its own");
        }
    }
}
