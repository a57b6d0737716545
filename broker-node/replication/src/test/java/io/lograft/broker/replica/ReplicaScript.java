package io.lograft.broker.replica;

import static io.lograft.broker.replica.ReplicaFixture.broker;

import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimLog;
import io.lograft.model.EpochStart;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Carries out a script of {@link ReplicaScenarioTest}. The constructor lists the sentences. In them {@code #} stands for
 * a number, {@code *} for any words, and brackets enclose what may be left out. The partition has replicas on brokers
 * 1 to 3 and {@code min.insync.replicas=2}.
 */
final class ReplicaScript {
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private final Map<Pattern, Consumer<Words>> sentences = new LinkedHashMap<>();
    private final List<String> played = new ArrayList<>();

    /** The number of the last Follow of each follower. */
    private final Map<Integer, Long> follows = new HashMap<>();

    private ReplicaFixture f;
    private long startMs;
    private int partitionEpoch;
    private long ownFollow;
    private boolean isDiskFull;

    ReplicaScript() {
        sentence("new replica[ with flush.mode=*][ with batches *, committed below #]", this::begin);
        sentence("broker # leads epoch #[ after an unclean election], in sync *[, eligible *]", this::metadata);
        sentence("the log is flushed", words -> f.flush());
        sentence("the next write finds the disk full", words -> fillDisk());
        sentence("the disk fails", words -> f.turn(new ReplicaEvent.StorageFailed("fsync failed")));
        sentence("the broker begins to shut down", words -> f.turn(ReplicaEvent.DrainStarted.INSTANCE));
        sentence("wait #", words -> pass(words.number(1)));
        sentence("describe", words -> describe());

        // ---- what a leader hears
        sentence("a client sends # records? with acks=*[ as producer # from sequence #]", this::produce);
        sentence("broker # follows[ in epoch #][ as Follow #][ with log end #, epochs *]", this::follow);
        sentence("broker # has #, flushed #[, and counts its page cache][, for Follow #]", this::acknowledge);

        // ---- what a follower hears
        sentence("the * stream to broker # opens", this::open);
        sentence("the * stream to broker # breaks", this::breakStream);
        sentence("the leader accepts: * #, high watermark #", this::accept);
        sentence("the leader refuses with *", this::refuse);
        sentence("the leader sends # records? from #, high watermark #", this::push);
    }

    private void sentence(String form, Consumer<Words> action) {
        String regex = form.replace("[", "(?:")
                .replace("]", ")?")
                .replace("#", "(\\d+)")
                .replace("*", "(.+?)");
        sentences.put(Pattern.compile(regex), action);
    }

    /** Returns the script with the outcomes that it has now. */
    List<String> play(List<String> script) {
        for (String line : script) {
            if (line.startsWith("> ")) {
                played.add(line);
                carryOut(line.substring(2));
                tell();
            } else if (line.isEmpty() || line.startsWith("#")) {
                played.add(line);
            }
        }
        return played;
    }

    private void carryOut(String line) {
        for (Map.Entry<Pattern, Consumer<Words>> sentence : sentences.entrySet()) {
            Matcher match = sentence.getKey().matcher(line);
            if (match.matches()) {
                sentence.getValue().accept(new Words(match));
                return;
            }
        }
        throw new IllegalArgumentException("no such sentence: " + line);
    }

    private void tell() {
        for (ReplicaEffect effect : f.effects) {
            if (effect instanceof ReplicaEffect.SendFollow follow) {
                ownFollow = follow.number();
            }
            boolean fails = isDiskFull && effect instanceof ReplicaEffect.OnLog;
            isDiskFull &= !fails;
            say(EffectWords.of(effect) + (fails ? ", which fails" : ""));
        }
        f.effects.clear();
    }

    private void say(String line) {
        played.add(String.format(Locale.ROOT, "  %6d  %s", f.nowMs - startMs, line));
    }

    // ---- the replica and its surroundings

    /** Batches are written as {@code 0-4 in epoch 1, 5-9 in epoch 2}. */
    private void begin(Words words) {
        SimLog log = new SimLog(FlushMode.COMMIT);
        List<Integer> batches = words.numbers(2);
        for (int i = 0; i < batches.size(); i += 3) {
            int count = batches.get(i + 1) - batches.get(i) + 1;
            log.append(SimBatch.fromClient(-1, -1, -1, count, "old" + i), batches.get(i + 2));
        }
        log.flushedTo(log.logEndOffset());
        f = new ReplicaFixture(log, words.numberOr(3, 0))
                .inMode(words.has(1) ? words.constant(1, FlushMode.class) : FlushMode.COMMIT);
        startMs = f.nowMs;
        follows.clear();
    }

    private void metadata(Words words) {
        PartitionLeaderAndIsr next = f.configuration(
                words.number(1),
                words.number(2),
                ++partitionEpoch,
                Set.copyOf(words.numbers(3)),
                Set.copyOf(words.numbers(4)));
        f.metadata(words.say("unclean") ? ReplicaFixture.withLastUnclean(next, words.number(2)) : next);
    }

    private void fillDisk() {
        isDiskFull = true;
        f.nextAppendFailure = new ReplicaEvent.AppendFailed(ErrorCode.DISK_FULL, "no space left");
    }

    /** Ticks exactly when the replica asks for it, so the script shows when each thing happens. */
    private void pass(long ms) {
        long endMs = f.nowMs + ms;
        while (f.nowMs < endMs && f.replica.nextDeadlineMs() <= endMs) {
            f.tickAt(Math.max(f.nowMs + 1, f.replica.nextDeadlineMs()));
            tell();
        }
        f.nowMs = endMs;
    }

    private void describe() {
        String role = f.replica.isLeader() ? "leader" : f.replica.isFollower() ? "follower" : "no role";
        say(role + ", log end " + f.log.logEndOffset() + ", high watermark " + f.replica.highWatermark());
    }

    private PartitionLeaderAndIsr known() {
        return f.replica.configuration().orElseThrow();
    }

    // ---- what a leader hears

    private void produce(Words words) {
        int producerEpoch = words.has(3) ? 0 : -1;
        f.produce(
                SimBatch.fromClient(words.numberOr(3, -1), producerEpoch, words.numberOr(4, -1), words.number(1), "x"),
                words.constant(2, RequiredAcks.class));
    }

    /** Epochs are written as {@code 1 from 0, 2 from 7}. */
    private void follow(Words words) {
        int follower = words.number(1);
        long number = words.numberOr(3, 1);
        follows.merge(follower, number, Math::max);
        List<Integer> pairs = words.numbers(5);
        List<EpochStart> epochs = new ArrayList<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            epochs.add(new EpochStart(pairs.get(i), pairs.get(i + 1)));
        }
        f.turn(new ReplicaEvent.FollowReceived(
                broker(follower),
                known().member(broker(follower)).orElseThrow().brokerEpoch(),
                EffectWords.stream(follower, ReplicationStreamKind.IN_SYNC),
                ReplicationStreamKind.IN_SYNC,
                words.numberOr(2, known().leaderEpoch()),
                number,
                /* logStartOffset= */ 0,
                words.numberOr(4, 0),
                epochs,
                /* refilledBelow= */ 0));
    }

    private void acknowledge(Words words) {
        int follower = words.number(1);
        f.turn(new ReplicaEvent.FollowerAcked(
                broker(follower),
                EffectWords.stream(follower, ReplicationStreamKind.IN_SYNC),
                known().leaderEpoch(),
                words.has(4) ? words.number(4) : follows.get(follower),
                words.number(2),
                words.number(3),
                words.say("page cache"),
                /* recordedLogStart= */ 0,
                FollowerReadState.REFUSED));
    }

    // ---- what a follower hears

    private void open(Words words) {
        ReplicationStreamKind kind = words.constant(1, ReplicationStreamKind.class);
        f.turn(new ReplicaEvent.LeaderStreamOpened(
                broker(words.number(2)), kind, EffectWords.stream(words.number(2), kind)));
    }

    private void breakStream(Words words) {
        ReplicationStreamKind kind = words.constant(1, ReplicationStreamKind.class);
        f.turn(new ReplicaEvent.LeaderStreamClosed(
                broker(words.number(2)), kind, EffectWords.stream(words.number(2), kind)));
    }

    private void accept(Words words) {
        f.turn(new ReplicaEvent.FollowingReceived(
                leaderStream(),
                known().leaderEpoch(),
                ownFollow,
                words.number(2),
                words.say("start over"),
                words.number(3),
                /* producers= */ null,
                /* tombstonesGoneBelow= */ 0,
                null));
    }

    private void refuse(Words words) {
        f.turn(new ReplicaEvent.FollowRefusedReceived(
                leaderStream(), ownFollow, words.constant(1, ErrorCode.class), "refused"));
    }

    private void push(Words words) {
        int count = words.number(1);
        long from = words.number(2);
        SimLog source = new SimLog(FlushMode.COMMIT);
        source.startOver(from);
        if (count > 0) {
            source.append(SimBatch.fromClient(-1, -1, -1, count, "r" + from), known().leaderEpoch());
        }
        f.turn(new ReplicaEvent.AppendReceived(
                leaderStream(),
                known().leaderEpoch(),
                ownFollow,
                from,
                from + count,
                words.number(3),
                /* logStartOffset= */ 0,
                count == 0 ? null : source.read(from, Integer.MAX_VALUE)));
    }

    /** A follower tells its leader's messages apart by their Follow, not by their stream. */
    private long leaderStream() {
        return EffectWords.stream(known().leader().orElseThrow().value(), ReplicationStreamKind.IN_SYNC);
    }

    /** The values in a sentence, counted from 1. */
    private record Words(Matcher match) {
        boolean say(String phrase) {
            return match.group().contains(phrase);
        }

        boolean has(int value) {
            return match.group(value) != null;
        }

        int number(int value) {
            return Integer.parseInt(match.group(value));
        }

        int numberOr(int value, int absent) {
            return has(value) ? number(value) : absent;
        }

        List<Integer> numbers(int value) {
            return NUMBER.matcher(has(value) ? match.group(value) : "")
                    .results()
                    .map(number -> Integer.valueOf(number.group()))
                    .collect(Collectors.toList());
        }

        <E extends Enum<E>> E constant(int value, Class<E> type) {
            return Enum.valueOf(
                    type, match.group(value).toUpperCase(Locale.ROOT).replace('-', '_'));
        }
    }
}
