import io.lograft.client.*;
import io.lograft.client.queue.*;
import java.time.Duration;
import java.util.*;

/**
 * What made stages.tar.gz: the bucket of a released broker with remote.storage.backup.interval.ms=1000 and three partitions
 * of __share_group_state. Its one argument is the broker's address.
 *
 * The stages "exact" (with transactions) and "plain" (without) have read 20 orders, but only 10 results of each are uploaded.
 * The queue "work" has finished the jobs 0 to 5 of 10, and job 0 is a dead letter. The topic "gone" had 5 records, and is deleted.
 */
public final class ReleasedStages {
    private static final long BACKED_UP_MS = 5_000;

    public static void main(String[] args) throws Exception {
        try (Lograft cluster = Lograft.connect(LograftOptions.of(args[0]).withRequestTimeout(Duration.ofSeconds(60)))) {
            List.of("orders", "results", "gone").forEach(name -> cluster.admin().createTopic(topic(name, 1)));
            cluster.admin().createTopic(topic("jobs", 2));
            cluster.admin().createTopic(topic("dead", 1).withConfig("errors.deadletterqueue.group.enable", "true"));
            cluster.queues().create(NewQueue.of("work", "jobs").withDeadLetterTopic("dead"));
            write(cluster, "gone", 0, 5);
            write(cluster, "jobs", 0, 6);
            try (QueueConsumer worker = cluster.queue("work").subscribe("jobs")) {
                for (int count = 0; count < 6; ) {
                    for (Delivery job : worker.receive(Duration.ofSeconds(1))) {
                        (job.record().valueText().equals("0") ? job.reject("an example") : job.ack()).get();
                        count++;
                    }
                }
            }
            write(cluster, "jobs", 6, 10);
            process(cluster, 0);
            cluster.admin().alterTopic("results", Map.of("remote.upload.interval.ms", "3600000"), Set.of());
            cluster.admin().deleteTopic("gone");
            process(cluster, 10);
        }
    }

    private static NewTopic topic(String name, int partitions) {
        return NewTopic.of(name).withPartitions(partitions).withReplication(1).withConfig("retention.ms", "-1")
                .withConfig("remote.storage.enable", "true").withConfig("remote.upload.interval.ms", "1000");
    }

    private static void write(Lograft cluster, String topic, int from, int end) {
        try (Producer producer = cluster.producer()) {
            for (int i = from; i < end; i++) {
                producer.send(ProducerRecord.of(topic, "k" + i, "" + i).withPartition(topic.equals("jobs") ? i % 2 : 0));
            }
        }
    }

    private static void process(Lograft cluster, int from) throws Exception {
        write(cluster, "orders", from, from + 10);
        try (Consumer consumer = afterTenOrders(cluster, "plain")) {
            write(cluster, "results", 100 + from, 110 + from);
            consumer.commit();
        }
        try (Consumer consumer = afterTenOrders(cluster, "exact"); TransactionalProducer producer = cluster.transactionalProducer("exact")) {
            producer.begin();
            for (int i = from; i < from + 10; i++) {
                producer.send(ProducerRecord.of("results", "" + i));
            }
            producer.sendOffsets(consumer, consumer.positions());
            producer.commit();
        }
        Thread.sleep(BACKED_UP_MS);
    }

    private static Consumer afterTenOrders(Lograft cluster, String group) {
        Consumer consumer = cluster.consumer(group, ConsumerOptions.builder().autoCommit(Duration.ZERO).offsetReset(OffsetReset.EARLIEST).build());
        consumer.subscribe(List.of("orders"));
        for (int count = 0; count < 10; ) {
            count += consumer.poll(Duration.ofSeconds(1)).size();
        }
        return consumer;
    }
}
