package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;

class HelpExamplesTest {
    private static Stream<CommandSpec> verbs(CommandSpec command) {
        return command.subcommands().isEmpty()
                ? Stream.of(command)
                : command.subcommands().values().stream().flatMap(verb -> verbs(verb.getCommandSpec()));
    }

    @Test
    @Tag("slow")
    void eachCommandHasAnExampleThatItUnderstands() {
        assertThat(verbs(Main.parse())).hasSizeGreaterThan(50).allSatisfy(command -> {
            Matcher example = Pattern.compile(command.qualifiedName() + "[^\n<>|);']*")
                    .matcher(String.join("\n", command.usageMessage().footer()));
            assertThat(example.find()).as(command.qualifiedName()).isTrue();
            String[] words =
                    example.group().substring("lograft ".length()).strip().split(" +", -1);
            assertThat(Main.parse(words).qualifiedName()).isEqualTo(command.qualifiedName());
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            produce orders:3 -b host:7400               | produce orders --partition 3 -b host:7400
            consume --topic orders:3 --group team:1     | consume --topic orders --partition 3 --group team:1
            topic describe orders:3 --bootstrap=host:1  | topic describe orders --partition 3 --bootstrap=host:1
            partition explain orders:3                  | partition explain orders 3
            partition move-dir orders:3 --to disk:2     | partition move-dir orders 3 --to disk:2
            partition reassign cancel --topic=orders:3  | partition reassign cancel --topic=orders --partition 3
            group reset-offsets team:1 --topic orders:3 | group reset-offsets team:1 --topic orders:3
            """)
    @Tag("slow")
    void onePartitionIsNamedAlikeInAllCommands(String typed, String meant) {
        assertThat(String.join(" ", KafkaOptionAliases.translate(typed.split(" ", -1), Main.parse())))
                .isEqualTo(meant);
    }
}
