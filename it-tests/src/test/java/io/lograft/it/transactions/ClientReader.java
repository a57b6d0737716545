package io.lograft.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.transactions.ClientProcess.Answer;
import io.lograft.it.transactions.History.Reading;
import io.lograft.it.transactions.History.Seen;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** One pass over all partitions by a client's consumer. It continues across kills of the client. For one thread. */
final class ClientReader {
    /** Far longer than a transaction's timeout. */
    private static final Duration STUCK_AFTER = Duration.ofMinutes(2);

    private final String name;
    private final HistoryRecorder recorder;
    private final List<Seen> records = new ArrayList<>();
    private final Map<TopicPartition, Long> positions = new HashMap<>();

    ClientReader(String name, HistoryRecorder recorder) {
        this.name = name;
        this.recorder = recorder;
        TransactionPlan.PARTITIONS.forEach(partition -> positions.put(partition, 0L));
    }

    /** The offsets in the form that commands take. */
    static String words(Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream()
                .map(entry -> entry.getKey().topic() + " " + entry.getKey().partition() + " " + entry.getValue())
                .collect(Collectors.joining(" "));
    }

    Map<TopicPartition, Long> positions() {
        return Map.copyOf(positions);
    }

    /** Has the process read on from the present positions. Returns false if it could not reach the brokers. */
    boolean assign(ClientProcess process) {
        return process.call("assign " + words(positions)).isOk();
    }

    /** Returns the values that one poll gives. */
    List<Long> poll(ClientProcess process) {
        Answer answer = process.call("poll");
        assertThat(answer.isOk()).as("%s polls: %s", name, answer.line()).isTrue();
        long time = recorder.next();
        List<String> words = answer.result();
        List<Long> values = new ArrayList<>();
        for (int i = 0; i < words.size(); i += 4) {
            TopicPartition partition = new TopicPartition(words.get(i).intern(), Integer.parseInt(words.get(i + 1)));
            Seen record = new Seen(partition, Long.parseLong(words.get(i + 2)), Long.parseLong(words.get(i + 3)), time);
            records.add(record);
            values.add(record.value());
            positions.put(partition, record.offset() + 1);
        }
        return values;
    }

    /** Reads up to these offsets, or until it is stuck, and adds the pass to the history. */
    void finish(ClientProcess process, Map<TopicPartition, Long> ends) {
        long progressNs = System.nanoTime();
        while (ends.entrySet().stream().anyMatch(end -> positions.get(end.getKey()) <= end.getValue())
                && System.nanoTime() - progressNs < STUCK_AFTER.toNanos()) {
            if (!poll(process).isEmpty()) {
                progressNs = System.nanoTime();
            }
        }
        recorder.add(new Reading(name, records));
    }
}
