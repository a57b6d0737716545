import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kafka's half of bench/failover.sh: writes 1,000 records of 1 KiB a second to one partition with three replicas, and ends its
 * leader after eight seconds. Prints the longest time between two acknowledgements in ms, the number of failed records, and the
 * time from the leader's restart until it is in sync in ms.
 *
 * <p>Arguments: the bootstrap servers, the path of cluster.sh, and kill-leader, kill-controller or stop-leader.
 */
final class KafkaFailover {
    private static final int RATE = 1_000;
    private static final int CALM_SECONDS = 8;
    private static final int SECONDS = 26;
    private static final long IN_SYNC_MAX_NS = 180_000_000_000L;

    private final String topic = "failover-" + System.currentTimeMillis();
    private final AtomicLong lastAckNs = new AtomicLong();
    private final AtomicLong longestGapNs = new AtomicLong();
    private final AtomicInteger failed = new AtomicInteger();

    void main(String[] arguments) throws Exception {
        String bootstrap = arguments[0];
        String cluster = arguments[1];
        String event = arguments[2];
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            int controller = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
            int leader = event.equals("kill-controller") ? controller : controller % 3 + 1;
            createTopic(admin, leader);
            write(bootstrap, command(cluster, event.equals("stop-leader") ? "stop-node" : "kill-9", leader));

            long restartNs = System.nanoTime();
            await(command(cluster, "start-node", leader).start());
            awaitInSync(admin, restartNs);
            long inSyncMs = (System.nanoTime() - restartNs) / 1_000_000;
            System.out.println(longestGapNs.get() / 1_000_000 + " " + failed + " " + inSyncMs);
        }
    }

    private void createTopic(Admin admin, int leader) throws Exception {
        List<Integer> replicas = new ArrayList<>(List.of(1, 2, 3));
        replicas.remove(Integer.valueOf(leader));
        replicas.addFirst(leader);
        NewTopic created = new NewTopic(topic, Map.of(0, replicas)).configs(Map.of("min.insync.replicas", "2"));
        admin.createTopics(List.of(created)).all().get();
    }

    private void write(String bootstrap, ProcessBuilder ending) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "acks", "all", "linger.ms", 0);
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, 0, null, new byte[1024]);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 500; i++) {
                producer.send(record);
            }
            producer.flush();
            long startNs = System.nanoTime();
            lastAckNs.set(startNs);
            Process ended = null;
            for (long i = 0; i < RATE * SECONDS; i++) {
                LockSupport.parkNanos(startNs + i * 1_000_000_000 / RATE - System.nanoTime());
                if (i == RATE * CALM_SECONDS) {
                    ended = ending.start();
                }
                producer.send(record, (written, failure) -> count(failure));
            }
            await(ended);
        }
    }

    private void count(Exception failure) {
        if (failure == null) {
            long nowNs = System.nanoTime();
            longestGapNs.accumulateAndGet(nowNs - lastAckNs.getAndSet(nowNs), Math::max);
        } else {
            failed.incrementAndGet();
        }
    }

    private void awaitInSync(Admin admin, long sinceNs) throws Exception {
        while (admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().getFirst().isr().size() < 3) {
            if (System.nanoTime() - sinceNs > IN_SYNC_MAX_NS) {
                throw new KafkaException("the former leader is not in sync again after three minutes");
            }
            Thread.sleep(50);
        }
    }

    private static ProcessBuilder command(String cluster, String verb, int node) {
        return new ProcessBuilder(cluster, verb, Integer.toString(node)).inheritIO();
    }

    private static void await(Process process) throws InterruptedException {
        if (process.waitFor() != 0) {
            throw new IllegalStateException("cluster.sh failed with status " + process.exitValue());
        }
    }
}
