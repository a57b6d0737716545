package io.lograft.it.shipped;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A block of code on a page of the manual.
 *
 * @param shown the block of output that follows it in the same section; empty if there is none
 */
record PrintedBlock(String page, String language, String code, String shown) {
    private static final Pattern BLOCK_OR_HEADING = Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```|^#+ ");

    /** The figures that differ from run to run. Partitions, offsets and counts of records are not among them. */
    private static final Pattern VARYING = Pattern.compile(String.join(
            "|",
            "[\\d.]+ m?s\\b",
            "(?<= )\\d+\\.\\d(?= )",
            "\\b\\d{13}\\b",
            "(?<=broker )\\d",
            "(?<=coordinator )\\d \\S+",
            "\\d+ uncommitted lines?",
            "\\d+ attempts? failed|\\d+(?= \\d+ next attempt)",
            "(?<=^Topic quickstart-)\\d+",
            "(?<=consumer, epoch )\\d+",
            "(?<= ready )\\d+|(?<=:74\\d0 )\\d+$"));

    /** All blocks of a page but those of output, in their order. */
    static List<PrintedBlock> allOf(String page) throws IOException {
        List<PrintedBlock> blocks = new ArrayList<>();
        boolean mayHaveOutput = false;
        Matcher found = BLOCK_OR_HEADING.matcher(Files.readString(Shell.ROOT.resolve(page)));
        while (found.find()) {
            String language = found.group(1);
            boolean isCode = language != null && !language.equals("text");
            if (isCode) {
                blocks.add(new PrintedBlock(page, language, found.group(2), ""));
            } else if (language != null && mayHaveOutput) {
                PrintedBlock before = blocks.removeLast();
                blocks.add(new PrintedBlock(page, before.language(), before.code(), found.group(2)));
            }
            mayHaveOutput = isCode;
        }
        return blocks;
    }

    /** The page's first block that contains this text. */
    static PrintedBlock containing(String text, String page) throws IOException {
        return allOf(page).stream()
                .filter(block -> block.code().contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no block with " + text));
    }

    boolean isForAShell() {
        return language.equals("sh") || language.equals("bash");
    }

    /** The shown lines that the output lacks. A page may leave lines out, and partitions may take their turns in any order. */
    List<String> missingFrom(String output) {
        List<String> missing = new ArrayList<>(comparable(shown));
        comparable(output).forEach(missing::remove);
        return missing;
    }

    private static List<String> comparable(String text) {
        return text.lines()
                .map(line -> line.strip().replaceAll(" +", " "))
                .filter(line -> !line.isEmpty())
                .map(line -> VARYING.matcher(line).replaceAll("#"))
                .toList();
    }
}
