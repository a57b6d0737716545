package io.lograft.cli.quickstart;

import io.lograft.cli.load.LoadTestSequenceVerifier;
import io.lograft.model.Amount;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Verifies that the quickstart demo consumed each line of its file exactly once, unchanged, and in order for each key.
 * The demo kills one consumer, and only the lines that it had read may arrive a second time. Not thread-safe.
 */
final class QuickstartRecordVerifier {
    private static final int EXAMPLES_MAX = 5;

    private final List<String> lines;
    private final LoadTestSequenceVerifier numbers = new LoadTestSequenceVerifier();
    private final Map<Integer, Integer> repeats = new HashMap<>();
    private final Map<String, Integer> laneOfKey = new HashMap<>();
    private final List<String> faults = new ArrayList<>();
    private final BitSet wasReadByKilledMember = new BitSet();
    private int faultCount;
    private int rereadCount;

    QuickstartRecordVerifier(List<String> lines) {
        this.lines = List.copyOf(lines);
    }

    /**
     * Takes one record, in the order in which its partition was read.
     *
     * @param number line number that the record carries, from 0
     * @param key its key
     * @param line its value
     * @param isFromKilledMember read by the member that is killed, whose uncommitted lines are read again
     */
    void read(int number, Optional<String> key, String line, boolean isFromKilledMember) {
        if (number < 0 || number >= lines.size()) {
            fault("a record says that it is line " + (number + 1) + " of " + lines.size());
            return;
        }
        if (!lines.get(number).equals(line)) {
            fault("line " + (number + 1) + " came back changed");
        }
        if (!numbers.add(number)) {
            int times = 1 + repeats.merge(number, 1, Integer::sum);
            if (times == 2 && wasReadByKilledMember.get(number) && !isFromKilledMember) {
                rereadCount++;
            } else {
                fault("line " + (number + 1) + " came back " + times + " times");
            }
            return;
        }
        if (isFromKilledMember) {
            wasReadByKilledMember.set(number);
        }
        if (key.isPresent()) {
            int before = numbers.follow(laneOfKey.computeIfAbsent(key.get(), first -> laneOfKey.size()), number);
            if (before > number) {
                fault("key " + shown(key.get()) + ": line " + (number + 1) + " came after line " + (before + 1));
            }
        }
    }

    boolean hasOtherMemberRead() {
        return !wasReadByKilledMember.isEmpty();
    }

    /** Lines that the killed member had read and not committed, so that they were read again. */
    int rereadCount() {
        return rereadCount;
    }

    int missingCount() {
        return lines.size() - numbers.count();
    }

    /** Number of different keys that were read. */
    int keyCount() {
        return laneOfKey.size();
    }

    /** Returns examples of the faults, or an empty list. Call it once everything was read. */
    List<String> faultMessages() {
        List<String> all = new ArrayList<>(faults);
        if (missingCount() > 0) {
            all.add(Amount.of(missingCount(), "line") + " did not come back, the first of them line "
                    + (numbers.firstMissing() + 1));
        }
        if (faultCount > faults.size()) {
            all.add(faultCount - faults.size() + " faults more");
        }
        return all;
    }

    private static String shown(String key) {
        return new String(key.getBytes(QuickstartProducer.CHARSET), StandardCharsets.UTF_8);
    }

    private void fault(String text) {
        faultCount++;
        if (faults.size() < EXAMPLES_MAX) {
            faults.add(text);
        }
    }
}
