package io.lograft.cli.queue;

import io.lograft.cli.CliFailure;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import picocli.CommandLine.Option;

/** The options {@code --key} and {@code --key-base64}, which limit a queue command to one record key. */
final class QueueKeyFilterOption {
    @Option(names = "--key", paramLabel = "K", required = true, description = "Only the records with this key.")
    private String text;

    @Option(
            names = "--key-base64",
            paramLabel = "BASE64",
            required = true,
            description = "The same for a key that is not text.")
    private String base64;

    byte[] bytes() {
        try {
            return text != null
                    ? text.getBytes(StandardCharsets.UTF_8)
                    : Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException wrong) {
            throw new CliFailure(CliFailure.USAGE, "--key-base64 '" + base64 + "' is not Base64");
        }
    }
}
