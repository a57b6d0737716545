package io.lograft.cli.kafka;

import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.EscapingPrintStream;
import io.lograft.model.ConcurrentCalls;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Does a Kafka tool's work for many items, such as topics or groups, with several in flight. It prints the same as if
 * they had run one after another.
 */
public final class KafkaToolItems {
    /** The work for one item. It prints only to the streams that it is given, and returns its failure as a value. */
    public interface Work<T, R> {
        R run(T item, CommandOutputStream out, PrintStream err);
    }

    private record Finished<R>(R outcome, List<Runnable> writes) {}

    private KafkaToolItems() {}

    /** Returns the outcomes in the order of the items. The output of a single item is not held back. */
    public static <T, R> List<R> run(List<T> items, CommandOutputStream out, PrintStream err, Work<T, R> work) {
        if (items.size() == 1) {
            return List.of(work.run(items.getFirst(), out, err));
        }
        List<R> outcomes = new ArrayList<>();
        ConcurrentCalls.stream(
                items,
                item -> {
                    List<Runnable> writes = new ArrayList<>();
                    R outcome = work.run(
                            item,
                            CommandOutputStream.to(new HeldOutput(out, writes)),
                            new EscapingPrintStream(new HeldOutput(err, writes)));
                    return new Finished<>(outcome, writes);
                },
                finished -> {
                    finished.writes().forEach(Runnable::run);
                    outcomes.add(finished.outcome());
                });
        return outcomes;
    }

    /** Keeps writes for later. An item's two streams share the list, so that their lines keep their order. */
    private static final class HeldOutput extends OutputStream {
        private final PrintStream target;
        private final List<Runnable> writes;

        HeldOutput(PrintStream target, List<Runnable> writes) {
            this.target = target;
            this.writes = writes;
        }

        @Override
        public void write(int oneByte) {
            write(new byte[] {(byte) oneByte}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
            synchronized (writes) {
                writes.add(() -> target.writeBytes(copy));
            }
        }
    }
}
