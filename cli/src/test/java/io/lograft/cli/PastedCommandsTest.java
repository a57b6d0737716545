package io.lograft.cli;

import static io.lograft.model.ShellCommand.lograft;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.text.TerminalEscaper;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

/** Whatever its names are, an advised command has them again after it is printed, read by bash, and parsed by the CLI. */
@Tag("slow")
class PastedCommandsTest {
    private static final List<String> PIECES = List.of(
            "a",
            "0",
            "-",
            "--",
            "-h",
            "--help",
            "@",
            "@pom.xml",
            "=",
            ":1",
            " ",
            "'",
            "\"",
            "\\",
            "\\x0d",
            "$HOME",
            "$(echo b)",
            "`",
            "!",
            "*",
            "?",
            "~",
            "#",
            ";",
            "&",
            "|",
            "<",
            "{a,b}",
            "%s",
            "\r",
            "\n",
            "\t",
            "\u001b",
            "\u007f",
            "\u0085",
            "\u00a0",
            "\u202e",
            "\u2028",
            "ö",
            "письма",
            "📦",
            "work",
            "topic");
    private static final List<String> TOPIC_PIECES = List.of("a", "0", "-", "-h", "--help", ".", "_", "work");

    @TempDir
    Path directory;

    /** A command, and the values that its parameters and options must get. */
    private record Case(ShellCommand command, List<String> values) {
        Case(ShellCommand command, String... values) {
            this(command, List.of(values));
        }
    }

    @Test
    void everyNameSurvives() throws IOException, InterruptedException {
        Random random = new Random(1);
        List<Case> cases = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            String name = i < PIECES.size() ? PIECES.get(i) : drawn(random, PIECES);
            String topic = drawn(random, TOPIC_PIECES);
            TopicPartition partition = new TopicPartition(topic, 3);
            List<Case> all = List.of(
                    new Case(
                            lograft("group reset-offsets")
                                    .argument(name)
                                    .option("--topic=", topic)
                                    .flag("--to-earliest"),
                            name,
                            topic),
                    new Case(lograft("queue alter").argument(name).option("--add-topic", topic), name, topic),
                    new Case(lograft("queue retry").argument(name).option("--key=", "k" + name), name, "k" + name),
                    new Case(lograft("queue work").argument(name).program("COMMAND"), name, "COMMAND"),
                    new Case(lograft("transaction abort").argument(name), name),
                    new Case(lograft("security user add").argument(name), name),
                    new Case(
                            lograft("mirror failover").argument("m" + topic).option("--topic=", topic),
                            "m" + topic,
                            topic),
                    new Case(lograft("topic delete").argument(topic), topic),
                    new Case(lograft("topic elect-leader").argument(partition).flag("--unclean"), topic, "3"),
                    new Case(lograft("partition explain").argument(partition), topic, "3"),
                    new Case(
                            lograft("partition give-up-range")
                                    .argument(partition)
                                    .option("--offsets", "4-5"),
                            topic,
                            "3"));
            cases.addAll(i < PIECES.size() ? all.subList(0, 4) : List.of(all.get(i % all.size())));
        }

        List<List<String>> pasted = PastedCommand.arguments(
                directory,
                cases.stream()
                        .map(one -> TerminalEscaper.escapeLine(one.command().toString()))
                        .toList());

        for (int i = 0; i < cases.size(); i++) {
            CommandSpec parsed = Main.parse(pasted.get(i).toArray(String[]::new));
            assertThat(parsed.args().stream().flatMap(argument -> argument.originalStringValues().stream()))
                    .as(cases.get(i).command().toString())
                    .containsAll(cases.get(i).values());
        }
    }

    private static String drawn(Random random, List<String> pieces) {
        return random.ints(1 + random.nextInt(4), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
    }

    @Test
    void aNameThatNoShellCanPassGivesNoCommand() {
        assertThat(lograft("group delete").argument("billing\0old").toString()).startsWith("# ");
    }
}
