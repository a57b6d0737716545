package io.lograft.broker.schema.format.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.schema.format.SchemaDraws;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonSchemaRegexCompilerTest {
    @ParameterizedTest
    @CsvSource(delimiter = ' ', quoteCharacter = '`', textBlock = """
            ^\\d\\sE$ `5\u00a0E` 5_E
            ^\\p{Letter}+$ äb a1
            ^\\p{Script=Greek}$ λ l
            ^[^]$ x xy
            a[]|b b a
            ^[[a&&]+$ [& b
            ^[\\w-.]+$ a-. a,
            ^[^\\S]$ `\u00a0` a
            ^{a}$ {a} a
            ^\\u{1F600}\\ud83d\\ude00$ 😀😀 😀
            ^(?<the_a>.)\\k<the_a>$ aa ab
            (?i)^[[:alpha:]]b$ aB 1b
            """)
    void patternsAreThoseOfEcmaScript(String pattern, String matching, String other) {
        assertThat(JsonSchemaRegexCompiler.compile(pattern)).accepts(matching).rejects(other);
    }

    @Test
    void neitherALongTextNorBacktrackingChangesTheVerdict() {
        assertThat(JsonSchemaRegexCompiler.compile("^(?!\\s*$)(.|\\n)*$"))
                .accepts("word\n".repeat(20_000))
                .rejects(" ".repeat(100_000));
        assertThat(JsonSchemaRegexCompiler.compile("^(.*a){12}$"))
                .accepts("a".repeat(60))
                .rejects("a".repeat(60) + "\n");
        assertThat(JsonSchemaRegexCompiler.compile("(|)".repeat(60) + "(?!)")).rejects("");
    }

    @Test
    void theAutomatonAgreesWithTheJdk() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            String pattern = pattern(new SchemaDraws(1, 0).at(round), 0);
            String text = random.ints(random.nextInt(6), 0, 3)
                    .mapToObj(List.of("a", "b", " ")::get)
                    .collect(Collectors.joining());
            assertThat(NfaRegexMatcher.finds(EcmaRegexTranslator.tokens(pattern), text, 1_000_000))
                    .as("%s in '%s'", pattern, text)
                    .isEqualTo(Pattern.compile(pattern).matcher(text).find());
        }
    }

    private static String pattern(SchemaDraws draws, int depth) {
        return depth == 3
                ? draws.oneOf("a", "b", ".", "[^a]", "a*", "b?", "^", "$", "\\b", "(?<=ab)", "(?<!a)")
                : draws.oneOf(
                                "%s%s",
                                "%s%s", "(%s|%s)", "(?:%s)+?%s", "(.%s){1,2}%s", "(.%s){2}%s", "(?=%s)%s", "%s(?!%s)")
                        .formatted(pattern(draws.at(1), depth + 1), pattern(draws.at(2), depth + 1));
    }
}
