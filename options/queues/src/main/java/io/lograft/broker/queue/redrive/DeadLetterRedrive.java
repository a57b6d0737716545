package io.lograft.broker.queue.redrive;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * One request of a redrive, which offers all dead-lettered records of a queue to its consumers
 * again. The redrive's progress is stored as a position in each partition of the dead-letter topic. For each such
 * partition it repeats these steps, up to the end offset seen at the first read:
 *
 * <ol>
 *   <li>Read some dead letters, starting at the stored position.
 *   <li>Offer each dead letter to the partition that it came from (its source), which records that it has accepted it.
 *   <li>Store the new position.
 * </ol>
 *
 * <p>The position is stored last, so a crash loses no dead letter. A source ignores dead letters that it has already
 * accepted, so neither a crash nor a concurrent redrive repeats one. This works only if each source gets its dead
 * letters in order.
 *
 * <p>If a dead letter's source topic is deleted but can be restored, the stored position does not move past that dead
 * letter, so a later redrive finds it. Later dead letters of other topics are still offered.
 */
public final class DeadLetterRedrive {
    /** After this time a call ends with its next stored step, and its client calls again. */
    private static final long CALL_MS = 3_000;

    private final RedriveActions actions;
    private final TopicId deadLetterTopic;
    private final int partitionCount;
    private RedriveCursor cursor;
    private long offered;
    private long skipped;
    private long postponed;

    /** The dead letters of one read. Their counts apply only once the cursor has passed them. */
    private static final class Round {
        final SortedMap<PartitionId, List<ParsedDeadLetter>> bySource = new TreeMap<>();
        final Set<TopicId> waiting;
        DeadLetterPosition doneUpTo;
        long goneCount;
        long postponedCount;

        Round(DeadLetterPosition next, Set<TopicId> waiting) {
            this.waiting = new HashSet<>(waiting);
            this.doneUpTo = next;
        }

        void add(ParsedDeadLetter letter, DeadLetterSourceResolver topics) {
            DeadLetterSourceResolver.Source source = topics.of(letter).orElse(null);
            if (source == null || letter.partition() >= source.partitionCount()) {
                goneCount++;
            } else if (source.isDeleted() || waiting.contains(source.id())) {
                // If the topic is restored during the redrive, its later letters must not overtake the postponed ones.
                doneUpTo = waiting.isEmpty() ? letter.position() : doneUpTo;
                waiting.add(source.id());
                postponedCount++;
            } else {
                bySource.computeIfAbsent(new PartitionId(source.id(), letter.partition()), first -> new ArrayList<>())
                        .add(letter);
            }
        }
    }

    /** A cursor of another topic is ignored: the queue has got a new dead-letter topic since the last call. */
    public DeadLetterRedrive(
            RedriveActions actions, TopicId deadLetterTopic, int partitionCount, Optional<RedriveCursor> resume) {
        this.actions = actions;
        this.deadLetterTopic = deadLetterTopic;
        this.partitionCount = partitionCount;
        this.cursor = resume.filter(from -> from.deadLetterPartition().topic().equals(deadLetterTopic)
                        && from.deadLetterPartition().partition() < partitionCount)
                .orElse(RedriveCursor.before(new PartitionId(deadLetterTopic, 0)));
    }

    /** Runs the call in a task. A failure is a part of the outcome. */
    public RedriveOutcome run(LongSupplier nowMs) {
        long untilMs = nowMs.getAsLong() + CALL_MS;
        try {
            RedrivePositions positions = actions.positions();
            do {
                redriveSome(positions);
            } while (!isComplete() && nowMs.getAsLong() < untilMs);
            Optional<RedriveCursor> resume = isComplete() ? Optional.empty() : Optional.of(cursor);
            return new RedriveOutcome(Optional.empty(), resume, offered, skipped, postponed);
        } catch (RequestFailedException failure) {
            return new RedriveOutcome(Optional.of(failure.refusal()), Optional.of(cursor), offered, skipped, postponed);
        }
    }

    private boolean isComplete() {
        return cursor.deadLetterPartition().partition() == partitionCount;
    }

    private void redriveSome(RedrivePositions positions) {
        PartitionId partition = cursor.deadLetterPartition();
        Optional<DeadLetterPosition> from =
                cursor.next().or(() -> Optional.ofNullable(positions.stored().get(partition)));
        RedriveActions.Letters read = actions.read(
                new RedriveActions.Read(partition, from, positions.offsetMin(partition), cursor.endOffset()));
        // A record that dies again must not be chased, also if this round fails and is repeated.
        cursor = new RedriveCursor(partition, cursor.next(), read.endOffset(), cursor.waiting());

        Round round = new Round(read.next(), cursor.waiting());
        if (!read.letters().isEmpty()) {
            DeadLetterSourceResolver topics = actions.topics();
            read.letters().forEach(letter -> round.add(letter, topics));
        }
        if (!round.bySource.isEmpty()) {
            RedriveActions.Offered result =
                    actions.offer(new RedriveActions.Offer(partition, round.bySource, OptionalLong.empty()));
            offered += result.offered();
            skipped += result.skipped();
            result.failure().ifPresent(RequestFailedException::raise);
        }
        if (cursor.waiting().isEmpty() && round.doneUpTo.offset() != 0) {
            actions.store(partition, round.doneUpTo);
        }

        skipped += round.goneCount;
        postponed += round.postponedCount;
        cursor = read.next().offset() < read.endOffset()
                ? new RedriveCursor(partition, Optional.of(read.next()), read.endOffset(), round.waiting)
                : RedriveCursor.before(new PartitionId(deadLetterTopic, partition.partition() + 1));
    }
}
