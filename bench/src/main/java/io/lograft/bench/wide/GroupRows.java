package io.lograft.bench.wide;

import static io.lograft.bench.wide.RowFixtures.PARTITIONS;
import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.MILLIS;
import static io.lograft.bench.wide.WideRow.SECONDS;
import static io.lograft.bench.wide.WideRow.both;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.cluster.BenchTopicAdmin;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.run.BenchTrial;
import java.io.Closeable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The rows for consumer groups: joining, committing, and inspecting many of them. */
final class GroupRows {
    private GroupRows() {}

    static List<WideRow> all() {
        return List.of(
                both("one consumer's commits", CALLS, trial -> commits(trial, 1, PARTITIONS)),
                both("32 groups' commits", CALLS, trial -> commits(trial, 32, PARTITIONS)),
                both(
                        "commits of 2,000 offsets",
                        CALLS,
                        trial -> commits(trial, 1, trial.options().scaled(2_000))),
                both("a new group's first record", MILLIS, GroupRows::firstRecord),
                own("a new group's first record with the SDK", MILLIS, GroupRows::firstRecord)
                        .besideKafka(GroupRows::firstRecord),
                both(
                                "50 members join, classic protocol",
                                SECONDS,
                                trial -> RowLoads.once(trial, joining(trial, members(trial, "classic"))))
                        .lengthy(),
                both(
                                "50 members join, consumer protocol",
                                SECONDS,
                                trial -> RowLoads.once(trial, joining(trial, members(trial, "consumer"))))
                        .lengthy(),
                both("restarting one of 50 classic members", SECONDS, GroupRows::restartMember)
                        .lengthy(),
                both("listing 2,000 groups", CALLS, GroupRows::list),
                both("the lag of 2,000 groups with the admin client", MILLIS, GroupRows::lag),
                both(
                                "`kafka-consumer-groups.sh --describe --all-groups`, 2,000 groups",
                                SECONDS,
                                GroupRows::describeWithScript)
                        .lengthy());
    }

    /** Each thread has its own group, and commits the offsets of all partitions. */
    private static void commits(BenchTrial trial, int threads, int partitions) throws Exception {
        String topic = trial.sharedTopic(partitions, Map.of(), _ -> RowLoads.awaitQuiet(trial));
        RowLoads.repeat(trial, threads, thread -> {
            KafkaConsumer<byte[], byte[]> consumer =
                    RowClients.consumer(trial, Map.of("group.id", "commits-" + thread, "enable.auto.commit", false));
            AtomicLong offset = new AtomicLong();
            trial.<Closeable>closeAtEnd(() -> {
                TopicPartition last = new TopicPartition(topic, partitions - 1);
                RowLoads.expect(
                        "commits",
                        offset.get(),
                        consumer.committed(Set.of(last)).get(last).offset());
            });
            return RowLoads.call(() -> consumer.commitSync(
                    RowClients.forPartitions(topic, partitions, new OffsetAndMetadata(offset.incrementAndGet()))));
        });
    }

    private static void firstRecord(BenchTrial trial) throws Exception {
        String topic = trial.sharedTopic(
                PARTITIONS, Map.of(), name -> RowFixtures.writeToEach(trial, List.of(name), PARTITIONS));
        BenchClientAdapter driver = trial.driver();
        RowLoads.once(trial, () -> MaxThroughputLoad.read(trial.closeAtEnd(driver.member(topic, trial.newName())), 1));
    }

    private static GroupMembers members(BenchTrial trial, String protocol) throws Exception {
        String topic = trial.sharedTopic(2 * memberCount(trial), Map.of(), _ -> {});
        return trial.closeAtEnd(new GroupMembers(
                trial.kafkaClient(), topic, Map.of("group.id", trial.newName(), "group.protocol", protocol)));
    }

    private static int memberCount(BenchTrial trial) {
        return Math.max(3, trial.options().scaled(50));
    }

    private static FixedRateLoad.Phase joining(BenchTrial trial, GroupMembers members) {
        return () -> {
            IntStream.range(0, memberCount(trial)).forEach(_ -> members.add());
            members.awaitEach(2);
        };
    }

    private static void restartMember(BenchTrial trial) throws Exception {
        GroupMembers members = members(trial, "classic");
        joining(trial, members).run();
        RowLoads.once(trial, () -> {
            members.restartOne();
            members.awaitEach(2);
        });
    }

    private static void list(BenchTrial trial) throws Exception {
        int count = RowFixtures.manyGroups(trial).size();
        Admin admin = RowClients.admin(trial);
        RowLoads.repeat(
                trial,
                () -> RowLoads.expect(
                        "groups",
                        count,
                        admin.listGroups().all().get().stream()
                                .filter(group -> group.groupId().startsWith("group-"))
                                .count()));
    }

    private static void lag(BenchTrial trial) throws Exception {
        List<String> groups = RowFixtures.manyGroups(trial);
        String topic = RowFixtures.backlog(trial).topic();
        BenchTopicAdmin topics = trial.brokers().topics();
        Map<String, ListConsumerGroupOffsetsSpec> all =
                groups.stream().collect(Collectors.toMap(group -> group, _ -> new ListConsumerGroupOffsetsSpec()));
        RowLoads.repeat(trial, () -> {
            topics.admin().describeConsumerGroups(groups).all().get();
            long offsets = topics.admin().listConsumerGroupOffsets(all).all().get().values().stream()
                    .mapToLong(Map::size)
                    .sum();
            RowLoads.expect("offsets", (long) groups.size() * PARTITIONS, offsets);
            topics.recordCount(topic);
        });
    }

    private static void describeWithScript(BenchTrial trial) throws Exception {
        long offsets = (long) RowFixtures.manyGroups(trial).size() * PARTITIONS;
        CommandRows.measure(
                trial,
                CommandRows.script(
                        trial, "consumer-groups", "consumer.group.ConsumerGroupCommand", "--describe", "--all-groups"),
                "^group-[0-9]+ ",
                offsets);
    }
}
