package io.lograft.suite;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import kafka.server.KafkaBroker;
import org.apache.kafka.common.Node;
import org.apache.kafka.metadata.MetadataCache;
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
            // Tests call it after the cluster's shutdownBroker, which has waited for the end of the process.
            if (method.getName().equals("awaitShutdown") && !isAlive.test(id)) {
                return null;
            }
            if (method.getName().equals("metadataCache")) {
                return metadata(id, isAlive);
            }
            throw needsInside(method);
        };
        return proxy(KafkaBroker.class, answers);
    }

    /** The tests of share consumers wait until a broker knows any live broker, which a ready one does. */
    private static MetadataCache metadata(int id, IntPredicate isAlive) {
        return proxy(MetadataCache.class, (cache, method, arguments) -> {
            if (method.getName().equals("getAliveBrokerNodes")) {
                return isAlive.test(id) ? List.of(new Node(id, "", 0)) : List.of();
            }
            throw needsInside(method);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler answers) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
    }

    /** Kafka's tests go on asking after any other exception. */
    private static NoRetryException needsInside(Method method) {
        return new NoRetryException(
                new UnsupportedOperationException("the test needs a broker's inside: " + method.getName()));
    }
}
