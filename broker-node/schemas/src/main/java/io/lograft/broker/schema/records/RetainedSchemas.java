package io.lograft.broker.schema.records;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.schema.format.RecordPart;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.records.StoredRecords.Extent;
import io.lograft.broker.schema.registry.RegistryException;
import io.lograft.broker.schema.registry.RegistryFault;
import io.lograft.broker.schema.registry.RegistryImage;
import io.lograft.broker.schema.registry.RegistryRecord.Schema;
import io.lograft.broker.schema.registry.SchemaId;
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
public final class RetainedSchemas {
    /** Leaves a request time for the registry itself, within the 30 s that Confluent's clients wait. */
    public static final long READ_MS_MAX = 10_000;

    /** Binary keys that begin with a zero seem to name any id. Beyond this one, only those of the registry count. */
    private static final int PLAUSIBLE_ID_MAX = 1 << 20;

    private final StoredRecords records;
    private final Clock clock;
    private final ReentrantLock searching = new ReentrantLock();
    private final UsageIndex index = new UsageIndex();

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

    private record Survey(Set<UsageIndex.Use> uses, SortedSet<String> unread, long unreadCount) {}

    public RetainedSchemas(StoredRecords records, Clock clock) {
        this.records = records;
        this.clock = clock;
    }

    /**
     * Returns the topics that use these schemas. It searches all topics, because a record may use any subject's schema.
     * Topics that the subjects are named after come first, and a match there ends the search.
     */
    public Holders holdersOf(RegistryImage image, Set<SchemaId> ids) {
        List<String> subjects = ids.stream()
                .flatMap(id -> image.usesOf(id).stream())
                .map(use -> use.name().subject().name())
                .toList();
        Predicate<String> isNamed = topic -> subjects.stream().anyMatch(subject -> subject.startsWith(topic + "-"));
        Predicate<UsageIndex.Use> isFind =
                use -> meant(image, use).stream().map(Schema::id).anyMatch(ids::contains);
        Survey survey = survey(image, Optional.empty(), isNamed, isFind);
        return new Holders(
                sorted(survey.uses.stream().filter(isFind).map(UsageIndex.Use::topic)),
                survey.unread,
                sorted(records.restorableTopics().stream().filter(isNamed)),
                survey.unreadCount);
    }

    /** Throws {@link RegistryException} if the topic does not exist. */
    public Content contentOf(RegistryImage image, String topic, RecordPart part) {
        Survey survey = survey(image, Optional.of(topic), topic::equals, use -> false);
        List<UsageIndex.Use> uses =
                survey.uses.stream().filter(use -> use.part() == part).toList();
        return new Content(
                uses.stream()
                        .flatMap(use -> meant(image, use).stream())
                        .distinct()
                        .sorted(Comparator.comparing(Schema::id))
                        .toList(),
                sorted(uses.stream().filter(use -> meant(image, use).isEmpty()).map(UsageIndex.Use::id)),
                survey.unread.isEmpty(),
                survey.unreadCount);
    }

    private static List<Schema> meant(RegistryImage image, UsageIndex.Use use) {
        return SchemaIds.meant(image, use.id(), use.part().subject(use.topic()));
    }

    /** One search runs at a time, which bounds what the searches cost the cluster. */
    private Survey survey(
            RegistryImage image,
            Optional<String> onlyTopic,
            Predicate<String> isLikely,
            Predicate<UsageIndex.Use> isFind) {
        long untilMs = clock.nowMs() + READ_MS_MAX;
        try {
            if (!searching.tryLock(READ_MS_MAX, TimeUnit.MILLISECONDS)) {
                throw RegistryFault.TIMEOUT.because(
                        "this broker is searching the topics for other requests; try again");
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw RegistryFault.TIMEOUT.because("the broker is stopping");
        }
        try {
            List<Extent> extents =
                    records.extents(topic -> onlyTopic.map(topic::equals).orElse(true));
            if (onlyTopic.isEmpty()) {
                index.keepOnly(extents);
            } else if (extents.isEmpty()) {
                throw RegistryFault.BAD_REQUEST.because("no topic has the name '" + onlyTopic.get() + "'");
            }
            Predicate<Extent> isFirst =
                    extent -> isLikely.test(extent.partition().topic());
            List<Extent> likely = extents.stream().filter(isFirst).toList();
            read(image, likely.stream(), untilMs);
            if (likely.stream().flatMap(index::uses).anyMatch(isFind)) {
                return result(likely);
            }
            read(image, extents.stream().filter(isFirst.negate()), untilMs);
            return result(extents);
        } catch (LograftException failed) {
            throw RegistryFault.STORE.because("the topics cannot be searched for the schema: " + failed.getMessage());
        } finally {
            searching.unlock();
        }
    }

    private void read(RegistryImage image, Stream<Extent> extents, long untilMs) {
        List<Extent> unread =
                extents.flatMap(extent -> index.unread(extent).stream()).toList();
        if (!unread.isEmpty()) {
            records.read(unread, new Indexing(image), () -> clock.nowMs() < untilMs);
        }
    }

    private Survey result(List<Extent> extents) {
        Survey survey = new Survey(
                extents.stream().flatMap(index::uses).collect(Collectors.toSet()),
                sorted(extents.stream()
                        .filter(extent -> !index.isComplete(extent))
                        .map(extent -> extent.partition().topic())),
                extents.stream()
                        .flatMap(extent -> index.unread(extent).stream())
                        .mapToLong(rest -> rest.endOffset() - rest.startOffset())
                        .sum());
        if (survey.unread.isEmpty()) {
            index.forgetFindsInCompacted(extents);
        }
        return survey;
    }

    private static SortedSet<String> sorted(Stream<String> names) {
        return names.collect(Collectors.toCollection(TreeSet::new));
    }

    private final class Indexing implements StoredRecords.Sink {
        private final RegistryImage image;

        Indexing(RegistryImage image) {
            this.image = image;
        }

        @Override
        public void record(TopicPartition partition, long offset, RecordPart part, SchemaEnvelope envelope) {
            if (envelope.number() <= PLAUSIBLE_ID_MAX
                    || !SchemaIds.candidates(image, envelope.schemaId()).isEmpty()) {
                index.add(partition, offset, part, envelope.schemaId());
            }
        }

        @Override
        public void reached(TopicPartition partition, long offset) {
            index.reached(partition, offset);
        }
    }
}
