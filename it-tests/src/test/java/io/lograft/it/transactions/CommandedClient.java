package io.lograft.it.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A process with one transactional producer and one read_committed consumer, which carries out a command for each line
 * of its input. It answers each with one line: {@code ok} and the result, {@code refused} and a definite error, or
 * {@code unknown} and an error that leaves the effect open. {@code commanded_client.py} speaks the same protocol.
 *
 * <pre>
 * init ID TIMEOUT_MS                     replaces the producer
 * begin, flush, commit, abort
 * send TOPIC PARTITION KEY VALUE         does not wait
 * acknowledged                           gives (VALUE OFFSET)… since it was last called
 * offsets (TOPIC PARTITION OFFSET)…      adds them to the transaction
 * assign (TOPIC PARTITION OFFSET)…       makes the consumer read from there
 * poll                                   gives (TOPIC PARTITION OFFSET VALUE)…
 * committed                              gives the group's stable (TOPIC PARTITION OFFSET)…
 * </pre>
 *
 * It uses only the JDK, because its subclasses run with different class paths.
 */
abstract class CommandedClient {
    static final int CALL_TIMEOUT_MS = 20_000;
    static final int POLL_MS = 50;

    /** An offset in a partition. */
    record Position(String topic, int partition, long offset) {
        @Override
        public String toString() {
            return topic + " " + partition + " " + offset;
        }
    }

    private final PrintStream answers = System.out;
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();

    CommandedClient() {
        // A library's log must not get between the answers.
        System.setOut(System.err);
    }

    abstract void init(String id, int timeoutMs);

    abstract void begin();

    abstract void send(String topic, int partition, String key, String value);

    abstract void flush();

    abstract void sendOffsets(List<Position> offsets);

    abstract void commit();

    abstract void abort();

    abstract void assign(List<Position> positions);

    /** The position and the value of each record. */
    abstract List<String> poll();

    abstract List<Position> committed();

    /** Whether the library tells its user by this error that the call has had no effect. */
    abstract boolean isDefinite(RuntimeException error);

    /** May be called from any thread. */
    final void onAcknowledged(String value, long offset) {
        acknowledged.add(value + " " + offset);
    }

    /** Returns at the end of the input. */
    final void serve() throws IOException {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            answers.println(answer(List.of(line.split(" "))));
            answers.flush();
        }
    }

    private String answer(List<String> words) {
        try {
            StringBuilder answer = new StringBuilder("ok");
            run(words).forEach(item -> answer.append(' ').append(item));
            return answer.toString();
        } catch (RuntimeException e) {
            String cause = e.getCause() == null ? "" : ", caused by " + e.getCause();
            return ((isDefinite(e) ? "refused " : "unknown ") + e + cause).replace('\n', ' ');
        }
    }

    private List<?> run(List<String> words) {
        List<Object> result = new ArrayList<>();
        switch (words.getFirst()) {
            case "init" -> init(words.get(1), Integer.parseInt(words.get(2)));
            case "begin" -> begin();
            case "send" -> send(words.get(1), Integer.parseInt(words.get(2)), words.get(3), words.get(4));
            case "flush" -> flush();
            case "offsets" -> sendOffsets(positions(words));
            case "commit" -> commit();
            case "abort" -> abort();
            case "assign" -> assign(positions(words));
            case "poll" -> result.addAll(poll());
            case "committed" -> result.addAll(committed());
            case "acknowledged" -> {
                while (!acknowledged.isEmpty()) {
                    result.add(acknowledged.remove());
                }
            }
            default -> throw new AssertionError("unknown command: " + words);
        }
        return result;
    }

    private static List<Position> positions(List<String> words) {
        List<Position> positions = new ArrayList<>();
        for (int i = 1; i < words.size(); i += 3) {
            positions.add(
                    new Position(words.get(i), Integer.parseInt(words.get(i + 1)), Long.parseLong(words.get(i + 2))));
        }
        return positions;
    }
}
