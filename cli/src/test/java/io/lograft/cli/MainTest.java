package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.report.Json;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MainTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void wrongUsageIsExitStatus2WithOneErrorLine() {
        assertThat(run("topik", "list")).isEqualTo(2);
        assertThat(err.toString(StandardCharsets.UTF_8)).startsWith("error: USAGE: ");
    }

    @Test
    void helpNamesTheNouns() {
        assertThat(run("--help")).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("broker");
    }

    @Test
    void tableIsANounAndAlsoAnOutputFormat() {
        assertThat(Main.parse("-o", "table", "topic", "list").qualifiedName()).isEqualTo("lograft topic list");
        assertThat(Main.parse("-o", "table", "table", "status").qualifiedName()).isEqualTo("lograft table status");
        assertThat(Main.parse("topic", "describe", "table").qualifiedName()).isEqualTo("lograft topic describe");
    }

    @Test
    void versionIsPrinted() {
        assertThat(run("--version")).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("lograft ");
    }

    @Test
    void jsonHasFieldsInOrderAndEscapes() {
        record Sample(int b, List<?> a, Optional<String> n) {}
        assertThat(Json.write(new Sample(1, List.of("x\"y", true), Optional.empty())))
                .isEqualTo("{\"b\":1,\"a\":[\"x\\\"y\",true],\"n\":null}");
    }

    @Test
    void tableAlignsNumbersToTheRight() {
        String text =
                new TextTable("NAME", "COUNT").row("a", 1).row("longer", 100).render();

        assertThat(text.lines()).containsExactly("NAME    COUNT", "a           1", "longer    100");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "``                               | a command is missing",
                "topik list                       | unknown command 'topik'; did you mean 'topic'?",
                "topic                            | a verb is missing",
                "topic lst                        | 'topic' has no verb 'lst'; did you mean 'list'?",
                "topic ls                         | 'topic' has no verb 'ls'; did you mean 'list'?",
                "topic xyzzy                      | 'topic' has no verb 'xyzzy'",
                "topic --create --topic t         | unknown option '--create'; did you mean 'topic create'?",
                "topic list --zookeeper h:2181    | unknown option '--zookeeper'; there is no ZooKeeper: name a broker"
                        + " with --bootstrap HOST:PORT",
                "topic alter --partitions 3 --topic t | unknown option '--partitions'; did you mean 'topic"
                        + " add-partitions NAME --to N'?",
                "topic alter t --add-config a=b   | unknown option '--add-config'; pass a setting with -c KEY=VALUE",
                "produce t --property parse.key=true | unknown option '--property'; keys are read by --key-separator S,"
                        + " null by --null-marker TEXT",
                "topic create t --partitons 3     | unknown option '--partitons'; did you mean '--partitions'?",
                "topic create t u                 | 'u' is one argument too many",
                "topic create                     | missing: 'NAME'",
                "topic create t -c x              | Value for option '--config' (KEY=VALUE) should be in KEY=VALUE"
                        + " format but was x",
                "topic alter t                    | nothing to change: give -c KEY=VALUE or --remove KEY",
                "topic create t -p three          | Invalid value for option '--partitions': 'three' is not a whole"
                        + " number",
                "topic create t -p 3000000000     | Invalid value for option '--partitions': '3000000000' is out of"
                        + " range",
                "topic list -o xml                | Invalid value for option '--output': 'xml' is not one of table, json",
                "produce t --acks 2               | Invalid value for option '--acks': '2' is not one of all, leader,"
                        + " none",
                "produce t --delivery-timeout 0   | --delivery-timeout must be at least 1 second, not 0",
                "broker drain 1 --timeout -1      | --timeout must not be negative, as -1 is",
                "perf produce t --file /          | --file / is a directory",
                "perf produce t --file /no/file   | --file /no/file does not exist",
                "quickstart /                     | FILE / cannot be read: Is a directory",
                "quickstart /no/file              | FILE /no/file cannot be read: no such file: /no/file"
            })
    @Tag("slow")
    void wrongUsageIsNamedWithWhatMayHaveBeenMeant(String line, String message) {
        assertThat(run(line.isEmpty() ? new String[0] : line.split(" ", -1))).isEqualTo(2);
        assertThat(err.toString(StandardCharsets.UTF_8).lines().findFirst()).contains("error: USAGE: " + message);
        assertThat(out.size()).isZero();
    }

    @Test
    void aCommandWithoutAVerbListsTheVerbs() {
        assertThat(run("topic")).isEqualTo(2);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("add-partitions", "elect-leader");
        err.reset();
        assertThat(run()).isEqualTo(2);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("topic", "quickstart", "lograft help NOUN");
    }

    @ParameterizedTest
    @ValueSource(strings = {"help", "help topic", "help topic create", "help produce"})
    @Tag("slow")
    void helpIsAWordToo(String line) {
        assertThat(run(line.split(" ", -1))).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("Usage: lograft" + line.substring(4));
    }

    @Test
    void aLongNameLeavesTheOtherRowsAlone() {
        TextTable table = new TextTable("NAME", "COUNT")
                .row("a", 1)
                .row("b", 2)
                .row("x".repeat(200), 3)
                .row("tab\there", 4);
        assertThat(table.render().lines())
                .containsExactly(
                        "NAME       COUNT",
                        "a              1",
                        "b              2",
                        "x".repeat(200) + "      3",
                        "tab\\there      4");
    }

    @Test
    void anEmptyVariableIsNone() {
        for (String empty : new String[] {"", " "}) {
            assertThat(new RootCommand(CommandCatalog.of(List.of()), Map.of("LOGRAFT_BOOTSTRAP", empty))
                            .context()
                            .bootstrap())
                    .isEqualTo("localhost:7400");
        }
    }

    private int run(String... args) {
        return Main.run(
                args,
                Map.of(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }
}
