package io.lograft.cli.produce;

import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;

/** The flags of {@code produce} that say how records are encoded. An implementation is a mixin of picocli. */
public interface ProduceEncodingOptions {
    /** Returns a function that encodes a record, and throws IllegalArgumentException if it cannot. */
    UnaryOperator<ProducerRecord> encoding(Lograft cluster);

    /** Has no flags, so records are sent as they are. */
    @Command
    final class None implements ProduceEncodingOptions {
        @Override
        public UnaryOperator<ProducerRecord> encoding(Lograft cluster) {
            return UnaryOperator.identity();
        }
    }
}
