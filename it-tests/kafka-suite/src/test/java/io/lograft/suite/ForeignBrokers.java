package io.lograft.suite;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import kafka.server.KafkaBroker;
import org.apache.kafka.test.NoRetryException;

/** Brokers of other processes. A test can ask for their ids and whether they run, but cannot look into them. */
final class ForeignBrokers {
    private ForeignBrokers() {}

    static Map<Integer, KafkaBroker> of(Collection<Integer> ids, IntPredicate isAlive) {
        Map<Integer, KafkaBroker> brokers = new TreeMap<>();
        ids.forEach(id -> brokers.put(id, broker(id, isAlive)));
        return brokers;
    }

    private static KafkaBroker broker(int id, IntPredicate isAlive) {
        InvocationHandler answers = (broker, method, arguments) -> {
            if (method.getName().equals("isShutdown")) {
                return !isAlive.test(id);
            }
            // Kafka's tests go on asking after any other exception.
            throw new NoRetryException(
                    new UnsupportedOperationException("the test needs a broker's inside: " + method.getName()));
        };
        return (KafkaBroker)
                Proxy.newProxyInstance(KafkaBroker.class.getClassLoader(), new Class<?>[] {KafkaBroker.class}, answers);
    }
}
