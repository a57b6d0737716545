package io.lograft.broker.schema.records;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetReset;
import io.lograft.client.ReadMemory;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Scans topics for schema ids with an internal consumer that has the broker's permissions. It also reads aborted and
 * open transactions.
 */
public record ConsumerSchemaIdScanner(Supplier<Lograft> connector, Supplier<ClusterImage> image, MemoryLoans memory)
        implements TopicSchemaIdScanner {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final ConsumerOptions READING = ConsumerOptions.builder()
            .offsetReset(OffsetReset.EARLIEST)
            .isolation(Isolation.UNCOMMITTED)
            .prefetchBytes(4 << 20)
            .build();

    /** The broker's memory for the consumers that it runs. */
    public interface MemoryLoans {
        void lendTo(java.util.function.Consumer<ReadMemory> reader);
    }

    @Override
    public List<PartitionRange> extents(Predicate<String> topics) {
        try (Lograft cluster = connector.get()) {
            List<String> names = cluster.admin().listTopics().stream()
                    .filter(topic -> !topic.isInternal())
                    .map(TopicListing::name)
                    .filter(topics)
                    .toList();
            return names.isEmpty()
                    ? List.of()
                    : cluster.admin().describeReplicas(names).stream()
                            .flatMap(topic -> topic.partitions().stream().map(partition -> extent(topic, partition)))
                            .toList();
        }
    }

    private PartitionRange extent(TopicDescription topic, TopicDescription.Partition partition) {
        int restoredEpoch =
                image.get().topic(topic.id()).map(TopicImage::restoredEpoch).orElse(0);
        return new PartitionRange(
                new TopicPartition(topic.name(), partition.number()),
                List.of(topic.id(), partition.lastUncleanEpoch(), restoredEpoch),
                partition.log().map(TopicDescription.Log::logStart).orElse(0L),
                partition.log().map(TopicDescription.Log::logEnd).orElse(PartitionRange.UNKNOWN),
                topic.configs()
                        .getOrDefault(RetentionSettingTable.CLEANUP_POLICY.topicKey(), "")
                        .contains("compact"));
    }

    @Override
    public Set<String> restorableTopics() {
        return image.get().remote().deletedTopics().values().stream()
                .filter(deleted -> !deleted.isPurging())
                .map(deleted -> deleted.topic().name())
                .collect(Collectors.toSet());
    }

    @Override
    public void read(List<PartitionRange> extents, Sink sink, BooleanSupplier shouldContinue) {
        memory.lendTo(lent -> {
            try (Lograft cluster = connector.get();
                    Consumer consumer = cluster.consumerWithin(lent, Optional.empty(), READING)) {
                consumer.assign(extents.stream().map(PartitionRange::partition).toList());
                extents.forEach(range -> consumer.seek(range.partition(), range.startOffset()));
                Set<PartitionRange> unread = new HashSet<>(extents);
                while (!unread.isEmpty() && shouldContinue.getAsBoolean()) {
                    consumer.poll(POLL).forEach(record -> pass(record, sink));
                    unread.removeIf(range -> hasEnded(consumer, range, sink));
                }
            }
        });
    }

    private static void pass(ConsumerRecord record, Sink sink) {
        List<RecordHeader> headers = record.headers();
        for (KeyOrValue part : KeyOrValue.values()) {
            ByteBuffer bytes = part == KeyOrValue.KEY ? record.keyBuffer() : record.valueBuffer();
            if (bytes != null) {
                SchemaEnvelope.of(part, bytes, headers)
                        .ifPresent(envelope -> sink.record(record.topicPartition(), record.offset(), part, envelope));
            }
        }
    }

    /** Compaction and markers leave offsets without records, which only the position passes. */
    private static boolean hasEnded(Consumer consumer, PartitionRange range, Sink sink) {
        long position = consumer.position(range.partition());
        sink.reached(range.partition(), position);
        if (position >= range.endOffset()) {
            consumer.pause(List.of(range.partition()));
        }
        return position >= range.endOffset();
    }
}
