package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the answers with those of Jackson's parser. */
final class JsonSyntaxTest {
    private static final JsonFactory JACKSON = new JsonFactory();
    private static final String SIGNS = "{}[]\",:\\ \n\0-+.eE01utx/é\uFEFF";

    @Test
    void everyTextThatIsOneEditAwayFromAValueIsJudgedAsByAParser() {
        for (String value : List.of(
                "{\"a\": [1, -0.5e+3, true], \"é\": {\"b\": null}, \"c\": []}",
                "[{}, [false], \"\\n\\u00e9\\\"\"]",
                " 10 ",
                "0",
                "null",
                "\"x\"")) {
            assertThat(isValue(value)).isTrue();
            for (int at = 0; at <= value.length(); at++) {
                String head = value.substring(0, at);
                String rest = value.substring(Math.min(at + 1, value.length()));
                assertSameAnswer(head);
                assertSameAnswer(head + rest);
                for (String sign : SIGNS.chars().mapToObj(Character::toString).toList()) {
                    assertSameAnswer(head + sign + rest);
                    assertSameAnswer(head + sign + value.substring(at));
                }
            }
        }
    }

    @Test
    void aValueBeyondTheLimitsOfAParserIsNotJson() {
        for (int beyond = 0; beyond <= 1; beyond++) {
            for (String text : List.of(
                    "[".repeat(1_000 + beyond) + "]".repeat(1_000 + beyond),
                    "[-" + "1".repeat(1_000 + beyond) + "]",
                    "[1." + "1".repeat(998 + beyond) + "e-1]",
                    "{\"" + "n".repeat(50_000 + beyond) + "\":1}")) {
                assertThat(isValue(text)).isEqualTo(beyond == 0);
                assertSameAnswer(text);
            }
        }
    }

    private static void assertSameAnswer(String text) {
        assertThat(isValue(text)).as("is <%s> JSON", text).isEqualTo(parses(text));
    }

    private static boolean isValue(String text) {
        return JsonSyntax.isValue(text.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean parses(String text) {
        try (JsonParser json = JACKSON.createParser(text)) {
            return json.nextToken() != null && json.skipChildren().nextToken() == null;
        } catch (IOException malformed) {
            return false;
        }
    }
}
