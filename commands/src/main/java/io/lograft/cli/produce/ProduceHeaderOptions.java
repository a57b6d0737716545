package io.lograft.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lograft.record.RecordHeader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/**
 * The {@code produce} options for record headers at the start of each input line, such as {@code a:1,b:2}, and their
 * parser.
 */
final class ProduceHeaderOptions {
    @Option(
            names = "--headers-delimiter",
            paramLabel = "S",
            required = true,
            description = "The text that ends the headers, if each line begins with headers like a:1,b:2. Write \\t"
                    + " for a tab.")
    private String delimiter;

    @Option(
            names = "--headers-separator",
            paramLabel = "REGEX",
            description = "The text between headers. Default: a comma.")
    private Pattern separator = Pattern.compile(",");

    @Option(
            names = "--headers-key-separator",
            paramLabel = "S",
            description = "The text between the key and the value of a header. Default: a colon.")
    private String keySeparator = ":";

    String delimiter() {
        return delimiter.replace("\\t", "\t");
    }

    /** A header without the separator has a null value. Throws IllegalArgumentException unless the bytes are UTF-8. */
    List<RecordHeader> parse(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        if (!Arrays.equals(text.getBytes(UTF_8), bytes)) {
            throw new IllegalArgumentException("its headers are not UTF-8 text");
        }
        List<RecordHeader> headers = new ArrayList<>();
        separator.splitAsStream(text).filter(pair -> !pair.isEmpty()).forEach(pair -> {
            int at = pair.indexOf(keySeparator);
            headers.add(
                    at < 0
                            ? new RecordHeader(pair, null)
                            : new RecordHeader(
                                    pair.substring(0, at),
                                    pair.substring(at + keySeparator.length()).getBytes(UTF_8)));
        });
        return headers;
    }
}
