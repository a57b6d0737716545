package io.lograft.broker.schema.records;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.records.TopicSchemaIdScanner.PartitionRange;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import io.lograft.client.LograftException;
import io.lograft.model.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds which schemas the records in topics still use, by scanning them. Thread-safe. */
public final class SchemaUsageFinder {
    /** Leaves a request time for the registry itself, within the 30 s that Confluent's clients wait. */
    public static final long READ_MS_MAX = 10_000;

    /** Binary keys that begin with a zero seem to name any id. Beyond this one, only those of the registry count. */
    private static final int PLAUSIBLE_ID_MAX = 1 << 20;

    private final TopicSchemaIdScanner records;
    private final Clock clock;
    private final ReentrantLock searching = new ReentrantLock();
    private final SchemaUsageIndex index = new SchemaUsageIndex();

    /**
     * The topics that use, or may use, the schemas that were searched for.
     *
     * @param unread topics that could not be read to their end
     * @param restorable deleted but restorable topics that a subject of the schemas is named after
     * @param unreadCount the number of records that were not read in time
     */
    public record Holders(
            SortedSet<String> using, SortedSet<String> unread, SortedSet<String> restorable, long unreadCount) {}

    /**
     * The schemas of one topic's keys or values.
     *
     * @param unknownIds those that the registry does not have
     */
    public record Content(List<Schema> schemas, SortedSet<String> unknownIds, boolean isComplete, long unreadCount) {}

    private record ScanResult(Set<SchemaUsageIndex.Use> uses, SortedSet<String> unread, long unreadCount) {}

    public SchemaUsageFinder(TopicSchemaIdScanner records, Clock clock) {
        this.records = records;
        this.clock = clock;
    }

    /**
     * Returns the topics that use these schemas. It searches all topics, because a record may use any subject's schema.
     * Topics that the subjects are named after come first, and a match there ends the search.
     */
    public Holders holdersOf(SchemaRegistryImage image, Set<SchemaId> ids) {
        List<String> subjects = ids.stream()
                .flatMap(id -> image.usesOf(id).stream())
                .map(use -> use.name().subject().name())
                .toList();
        Predicate<String> isNamed = topic -> subjects.stream().anyMatch(subject -> subject.startsWith(topic + "-"));
        Predicate<SchemaUsageIndex.Use> isMatch =
                use -> resolve(image, use).stream().map(Schema::id).anyMatch(ids::contains);
        ScanResult scanned = scan(image, Optional.empty(), isNamed, isMatch);
        return new Holders(
                sorted(scanned.uses.stream().filter(isMatch).map(SchemaUsageIndex.Use::topic)),
                scanned.unread,
                sorted(records.restorableTopics().stream().filter(isNamed)),
                scanned.unreadCount);
    }

    /** Throws {@link SchemaRegistryException} if the topic does not exist. */
    public Content contentOf(SchemaRegistryImage image, String topic, KeyOrValue part) {
        ScanResult scanned = scan(image, Optional.of(topic), topic::equals, use -> false);
        List<SchemaUsageIndex.Use> uses =
                scanned.uses.stream().filter(use -> use.part() == part).toList();
        return new Content(
                uses.stream()
                        .flatMap(use -> resolve(image, use).stream())
                        .distinct()
                        .sorted(Comparator.comparing(Schema::id))
                        .toList(),
                sorted(uses.stream()
                        .filter(use -> resolve(image, use).isEmpty())
                        .map(SchemaUsageIndex.Use::id)),
                scanned.unread.isEmpty(),
                scanned.unreadCount);
    }

    private static List<Schema> resolve(SchemaRegistryImage image, SchemaUsageIndex.Use use) {
        return SchemaIdResolver.resolve(image, use.id(), use.part().subject(use.topic()));
    }

    /** One search runs at a time, which bounds what the searches cost the cluster. */
    private ScanResult scan(
            SchemaRegistryImage image,
            Optional<String> onlyTopic,
            Predicate<String> isLikely,
            Predicate<SchemaUsageIndex.Use> isMatch) {
        long untilMs = clock.nowMs() + READ_MS_MAX;
        try {
            if (!searching.tryLock(READ_MS_MAX, TimeUnit.MILLISECONDS)) {
                throw SchemaRegistryErrorCode.TIMEOUT.because(
                        "this broker is searching the topics for other requests; try again");
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw SchemaRegistryErrorCode.TIMEOUT.because("the broker is stopping");
        }
        try {
            List<PartitionRange> extents =
                    records.extents(topic -> onlyTopic.map(topic::equals).orElse(true));
            if (onlyTopic.isEmpty()) {
                index.keepOnly(extents);
            } else if (extents.isEmpty()) {
                throw SchemaRegistryErrorCode.BAD_REQUEST.because("no topic has the name '" + onlyTopic.get() + "'");
            }
            Predicate<PartitionRange> isFirst =
                    range -> isLikely.test(range.partition().topic());
            List<PartitionRange> likely = extents.stream().filter(isFirst).toList();
            read(image, likely.stream(), untilMs);
            if (likely.stream().flatMap(index::uses).anyMatch(isMatch)) {
                return result(likely);
            }
            read(image, extents.stream().filter(isFirst.negate()), untilMs);
            return result(extents);
        } catch (LograftException failed) {
            throw SchemaRegistryErrorCode.STORE.because(
                    "the topics cannot be searched for the schema: " + failed.getMessage());
        } finally {
            searching.unlock();
        }
    }

    private void read(SchemaRegistryImage image, Stream<PartitionRange> extents, long untilMs) {
        List<PartitionRange> unread =
                extents.flatMap(range -> index.unread(range).stream()).toList();
        if (!unread.isEmpty()) {
            records.read(unread, new Indexing(image), () -> clock.nowMs() < untilMs);
        }
    }

    private ScanResult result(List<PartitionRange> extents) {
        ScanResult scanned = new ScanResult(
                extents.stream().flatMap(index::uses).collect(Collectors.toSet()),
                sorted(extents.stream()
                        .filter(range -> !index.isComplete(range))
                        .map(range -> range.partition().topic())),
                extents.stream()
                        .flatMap(range -> index.unread(range).stream())
                        .mapToLong(rest -> rest.endOffset() - rest.startOffset())
                        .sum());
        if (scanned.unread.isEmpty()) {
            index.invalidateCompacted(extents);
        }
        return scanned;
    }

    private static SortedSet<String> sorted(Stream<String> names) {
        return names.collect(Collectors.toCollection(TreeSet::new));
    }

    private final class Indexing implements TopicSchemaIdScanner.Sink {
        private final SchemaRegistryImage image;

        Indexing(SchemaRegistryImage image) {
            this.image = image;
        }

        @Override
        public void record(TopicPartition partition, long offset, KeyOrValue part, SchemaEnvelope envelope) {
            if (envelope.number() <= PLAUSIBLE_ID_MAX
                    || !SchemaIdResolver.candidates(image, envelope.schemaId()).isEmpty()) {
                index.add(partition, offset, part, envelope.schemaId());
            }
        }

        @Override
        public void reached(TopicPartition partition, long offset) {
            index.reached(partition, offset);
        }
    }
}
