package io.lograft.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.TransactionsWithMaxInFlightOneTest;
import org.apache.kafka.clients.consumer.ShareConsumerTest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.test.api.ClusterConfig;

/** What a test needs of its cluster; tests of one shape share one that runs. */
record ClusterShape(
        int brokerCount,
        boolean hasSpareDirectories,
        Map<String, String> settings,
        Map<Integer, String> racks,
        Protection protection) {
    /** How clients are known. */
    enum Protection {
        OPEN,
        /** Every client is the super user. */
        CERTIFICATE,
        /** Every client is the super user, unless it authenticates as one of the users of Kafka's tests. */
        PASSWORDS
    }

    private static final int BROKERS_MIN = 3;

    /** What Kafka has by default where Lograft differs, and limits that are wide enough for all tests. */
    private static final Map<String, String> COMMON = Map.of(
            "default.replication.factor", "1",
            "min.insync.replicas", "1",
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "3",
            "share.coordinator.state.topic.num.partitions", "3",
            "group.min.session.timeout.ms", "100",
            "group.initial.rebalance.delay.ms", "10",
            // Tests restart brokers one by one. By default, the first would wait ten seconds for the next voter.
            "metadata.election.wait.ms", "1000");

    /** Settings that change what the tests see; the others tune the inside of Kafka's brokers. */
    private static final List<String> SEEN = List.of(
            "auto.create.topics.enable",
            "default.replication.factor",
            "group.max.size",
            "group.share.delivery.count.limit",
            "group.share.max.share.sessions",
            "group.share.max.size",
            "group.share.partition.max.record.locks",
            "group.share.record.lock.duration.ms",
            "log.cleanup.policy",
            "message.max.bytes",
            "num.partitions",
            "producer.id.expiration.ms",
            "transactional.id.expiration.ms");

    static ClusterShape of(ClusterConfig config, Class<?> test) {
        Map<String, String> settings = new TreeMap<>(COMMON);
        List<Map<String, String>> asked = new ArrayList<>(List.of(config.serverProperties()));
        asked.addAll(config.perServerOverrideProperties().values());
        for (String name : SEEN) {
            asked.stream().filter(each -> each.containsKey(name)).forEach(each -> settings.put(name, each.get(name)));
        }
        Map<Integer, String> racks = new TreeMap<>();
        config.perServerOverrideProperties().forEach((id, own) -> {
            if (own.containsKey("broker.rack")) {
                racks.put(id, own.get("broker.rack"));
            }
        });
        Protection protection = protection(config, test);
        // These get no more brokers than they ask for. The tests of ACLs expect every broker to know a change at once,
        // one test counts the brokers, and share consumers expect one session.
        boolean isExact = protection != Protection.OPEN
                || test == TransactionsWithMaxInFlightOneTest.class
                || test == ShareConsumerTest.class;
        return new ClusterShape(
                isExact ? config.numBrokers() : Math.max(BROKERS_MIN, config.numBrokers()),
                config.numDisksPerBroker() > 1,
                Map.copyOf(settings),
                Map.copyOf(racks),
                protection);
    }

    private static Protection protection(ClusterConfig config, Class<?> test) {
        if (config.brokerSecurityProtocol() == SecurityProtocol.SASL_PLAINTEXT) {
            return Protection.PASSWORDS;
        }
        // Kafka stores passwords without any security, so the tests of SCRAM ask for none.
        boolean needsUsers = config.serverProperties().containsKey("authorizer.class.name")
                || test.getSimpleName().contains("Scram");
        return needsUsers ? Protection.CERTIFICATE : Protection.OPEN;
    }
}
