package io.lograft.bench.run;

import io.lograft.bench.cluster.BrokerSet;
import io.lograft.bench.cluster.BrokerSetup;
import io.lograft.bench.cluster.KafkaBrokerSet;
import io.lograft.bench.cluster.LograftBrokerSet;
import io.lograft.bench.cluster.Workbench;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Holds the benchmark's Kafka and Lograft clusters for one {@code BrokerSetup}. Each starts on first use. */
final class LiveClusters implements Closeable {
    private final Workbench workbench;
    private final BrokerSetup shape;
    private final Map<Contender, BrokerSet> running = new ConcurrentHashMap<>();
    private final Set<Contender> warm = ConcurrentHashMap.newKeySet();

    LiveClusters(Workbench workbench, BrokerSetup shape) {
        this.workbench = workbench;
        this.shape = shape;
    }

    BrokerSetup shape() {
        return shape;
    }

    BrokerSet of(Contender contender) throws Exception {
        BrokerSet brokers = running.get(owner(contender));
        if (brokers == null) {
            brokers = contender == Contender.KAFKA
                    ? new KafkaBrokerSet(workbench, shape)
                    : new LograftBrokerSet(workbench, shape);
            running.put(owner(contender), brokers);
            brokers.start();
        }
        return brokers;
    }

    List<BrokerSet> running() {
        return List.copyOf(running.values());
    }

    /** Whether the contender has warmed up with the brokers that run now. */
    boolean isWarm(Contender contender) {
        return warm.contains(contender);
    }

    void markWarm(Contender contender) {
        warm.add(contender);
    }

    void discard(Contender contender) throws IOException {
        warm.removeIf(each -> owner(each) == owner(contender));
        BrokerSet brokers = running.remove(owner(contender));
        if (brokers != null) {
            brokers.close();
        }
    }

    /** Both clients of Lograft use the same brokers. */
    private static Contender owner(Contender contender) {
        return contender == Contender.KAFKA ? Contender.KAFKA : Contender.SDK;
    }

    @Override
    public void close() throws IOException {
        discard(Contender.KAFKA);
        discard(Contender.SDK);
    }
}
