package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state machine for one request of a redrive, which offers all dead-lettered records of a queue to its consumers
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
public final class DeadLetterRedrive implements RedriveProcedure {
    /** After this time a call ends with its next stored step, and its client calls again. */
    private static final long CALL_MS = 3_000;

    private final TopicId deadLetterTopic;
    private final int partitionCount;
    private final long untilMs;
    private RedriveCursor cursor;
    private RedriveEvent.Positions positions;
    private Round round;
    private long offered;
    private long skipped;
    private long postponed;

    /** The dead letters of one read. Their counts apply only once the cursor has passed them. */
    private static final class Round {
        final RedriveEvent.DeadLettersRead read;
        final Set<TopicId> waiting;
        DeadLetterPosition doneUpTo;
        long goneCount;
        long postponedCount;

        Round(RedriveEvent.DeadLettersRead read, Set<TopicId> waiting) {
            this.read = read;
            this.waiting = new HashSet<>(waiting);
            this.doneUpTo = read.next();
        }
    }

    /** A cursor of another topic is ignored: the queue has got a new dead-letter topic since the last call. */
    public DeadLetterRedrive(TopicId deadLetterTopic, int partitionCount, Optional<RedriveCursor> resume, long nowMs) {
        this.deadLetterTopic = deadLetterTopic;
        this.partitionCount = partitionCount;
        this.untilMs = nowMs + CALL_MS;
        this.cursor = resume.filter(from -> from.deadLetterPartition().topic().equals(deadLetterTopic)
                        && from.deadLetterPartition().partition() < partitionCount)
                .orElse(RedriveCursor.before(new PartitionId(deadLetterTopic, 0)));
    }

    @Override
    public RedriveStep begin() {
        return new RedriveStep.LoadPositions();
    }

    @Override
    public RedriveStep on(RedriveEvent event, long nowMs) {
        return switch (event) {
            case RedriveEvent.Positions loaded -> {
                positions = loaded;
                yield read();
            }
            case RedriveEvent.DeadLettersRead read -> {
                round = new Round(read, cursor.waiting());
                // A record that dies again must not be chased, also if this round fails and is repeated.
                cursor = new RedriveCursor(
                        cursor.deadLetterPartition(), cursor.next(), read.endOffset(), cursor.waiting());
                yield read.letters().isEmpty() ? store(nowMs) : new RedriveStep.FindTopics();
            }
            case RedriveEvent.Topics found -> offer(found.topics(), nowMs);
            case RedriveEvent.Offered result -> {
                offered += result.offered();
                skipped += result.skipped();
                yield result.failure().isPresent() ? finish(result.failure(), Optional.of(cursor)) : store(nowMs);
            }
            case RedriveEvent.Stored stored -> advance(nowMs);
            case RedriveEvent.Failed failed -> finish(Optional.of(failed), Optional.of(cursor));
        };
    }

    private RedriveStep read() {
        Optional<DeadLetterPosition> stored =
                Optional.ofNullable(positions.stored().get(cursor.deadLetterPartition()));
        long offsetMin = positions.offsetMin(cursor.deadLetterPartition());
        return new RedriveStep.Read(
                cursor.deadLetterPartition(), cursor.next().or(() -> stored), offsetMin, cursor.endOffset());
    }

    private RedriveStep offer(DeadLetterSourceResolver topics, long nowMs) {
        SortedMap<PartitionId, List<ParsedDeadLetter>> bySource = new TreeMap<>();
        for (ParsedDeadLetter letter : round.read.letters()) {
            DeadLetterSourceResolver.Source source = topics.of(letter).orElse(null);
            if (source == null || letter.partition() >= source.partitionCount()) {
                round.goneCount++;
            } else if (source.isDeleted() || round.waiting.contains(source.id())) {
                // If the topic is restored during the redrive, its later letters must not overtake the postponed ones.
                round.doneUpTo = round.waiting.isEmpty() ? letter.position() : round.doneUpTo;
                round.waiting.add(source.id());
                round.postponedCount++;
            } else {
                bySource.computeIfAbsent(new PartitionId(source.id(), letter.partition()), first -> new ArrayList<>())
                        .add(letter);
            }
        }
        return bySource.isEmpty() ? store(nowMs) : new RedriveStep.Offer(cursor.deadLetterPartition(), bySource);
    }

    private RedriveStep store(long nowMs) {
        boolean isHeld = !cursor.waiting().isEmpty();
        return isHeld || round.doneUpTo.offset() == 0
                ? advance(nowMs)
                : new RedriveStep.Store(cursor.deadLetterPartition(), round.doneUpTo);
    }

    private RedriveStep advance(long nowMs) {
        skipped += round.goneCount;
        postponed += round.postponedCount;
        int nextPartition = cursor.deadLetterPartition().partition() + 1;
        if (round.read.next().offset() < cursor.endOffset()) {
            cursor = new RedriveCursor(
                    cursor.deadLetterPartition(), Optional.of(round.read.next()), cursor.endOffset(), round.waiting);
        } else if (nextPartition < partitionCount) {
            cursor = RedriveCursor.before(new PartitionId(deadLetterTopic, nextPartition));
        } else {
            return finish(Optional.empty(), Optional.empty());
        }
        return nowMs < untilMs ? read() : finish(Optional.empty(), Optional.of(cursor));
    }

    private RedriveStep finish(Optional<RedriveEvent.Failed> failure, Optional<RedriveCursor> resume) {
        return new RedriveStep.Finish(new RedriveOutcome(failure, resume, offered, skipped, postponed));
    }
}
