package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** What the documents and the help tell people to type is understood. */
@Tag("lint")
class DocumentedCommandsTest {
    private static final Path ROOT = Path.of("..");
    /** A block of shell commands. */
    private static final Pattern BLOCK = Pattern.compile("(?m)^ *```[a-z]*\n(.*?)^ *```", Pattern.DOTALL);
    /** A command up to what the shell does with it, with quoted parts as a whole. */
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?<![\\w/'\"])(?:bin/)?lograft((?: +(?:'[^']*'|\"[^\"]*\"|[^\\s'\"|;&<>()#]+))+)");

    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|[^\\s'\"]+");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    /** Words in capitals that stand for numbers. */
    private static final Map<String, String> NUMBERS = Map.of(
            "ID", "4", "P", "0", "OFFSET", "1", "BYTES_PER_SECOND", "1", "SECONDS", "1", "OTHER", "5", "NEW", "5");

    @Test
    void blocksOfCommandsInTheDocumentsAreUnderstood() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md"), ROOT.resolve("examples/README.md")));
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            docs.filter(page -> page.toString().endsWith(".md")).forEach(pages::add);
        }
        int count = 0;
        for (Path page : pages) {
            Matcher block = BLOCK.matcher(Files.readString(page));
            while (block.find()) {
                count += assertUnderstood(
                        page.toString(),
                        block.group(1)
                                .replace("\\\n", " ")
                                // In a sentence of an output, a comma ends the command.
                                .replace(", ", "; ")
                                .replaceAll("(?m)^(docker|helm) .*", "")
                                .replaceAll("[\\[\\]]", ""));
            }
        }
        assertThat(count).isGreaterThan(40);
    }

    @Test
    void thePageForUsersOfKafkaNamesCommandsThatThereAre() throws IOException {
        int count = 0;
        for (String line : Files.readAllLines(ROOT.resolve("docs/reference/kafka-compatibility.md"))) {
            String[] cells = line.split(" \\| ", -1);
            Matcher code = CODE.matcher(cells[cells.length - 1]);
            while (line.startsWith("| ") && code.find()) {
                count += assertUnderstood("docs/reference/kafka-compatibility.md", code.group(1));
            }
        }
        assertThat(count).isGreaterThan(12);
    }

    @Test
    void examplesOfTheHelpAreUnderstood() {
        int count = 0;
        for (Object noun :
                Main.catalog().nouns().values().stream().map(noun -> noun.get()).toList()) {
            count += examples(new CommandLine(noun));
        }
        assertThat(count).isGreaterThan(8);
    }

    private static int examples(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        String footer = String.join("\n", spec.usageMessage().footer());
        int count = footer.contains("Examples:")
                ? assertUnderstood(spec.qualifiedName(), footer.substring(footer.indexOf("Examples:")))
                : 0;
        return count
                + command.getSubcommands().values().stream()
                        .mapToInt(DocumentedCommandsTest::examples)
                        .sum();
    }

    /** Returns how many commands there were. */
    private static int assertUnderstood(String where, String text) {
        int count = 0;
        Matcher command = COMMAND.matcher(text);
        while (command.find()) {
            List<String> words = new ArrayList<>();
            Matcher word = WORD.matcher(command.group(1));
            while (word.find()) {
                String quoted = word.group(1) == null ? word.group(2) : word.group(1);
                words.add(quoted == null ? NUMBERS.getOrDefault(word.group(), word.group()) : quoted);
            }
            assertThatCode(() -> Main.parse(words.toArray(String[]::new)))
                    .as(where + ": " + command.group())
                    .doesNotThrowAnyException();
            count++;
        }
        return count;
    }
}
