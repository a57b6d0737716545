package io.lograft.cli.consume;

import io.lograft.broker.decode.RecordDecoder;
import io.lograft.cli.CliContext;
import io.lograft.client.Lograft;
import java.util.Optional;
import picocli.CommandLine.Command;

/** The flags of {@code consume} that say how records are decoded. An implementation is a mixin of picocli. */
public interface ConsumeDecodingOptions {
    /** Returns empty if the flags ask for no decoding. */
    Optional<RecordDecoder> decoder(CliContext context, Lograft cluster);

    /** Has no flags, so records are printed as they are. */
    @Command
    final class None implements ConsumeDecodingOptions {
        @Override
        public Optional<RecordDecoder> decoder(CliContext context, Lograft cluster) {
            return Optional.empty();
        }
    }
}
