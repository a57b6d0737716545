package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.options.Extensions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The pages are type-checked against {@code answers.d.ts}, which this test generates from the records. */
class ConsoleAnswersTest {
    private static final Path FILE = Path.of("../broker-node/inspection/src/main/resources/console/answers.d.ts");
    private static final String HEAD = """
            // The JSON that the console's routes answer with. ConsoleAnswersTest generates it from the records of ConsoleApiRoutes.
            // biome-ignore-all format: the file is generated

            """;

    @Test
    void theTypeScriptDeclarationsMatchTheResponseTypes() throws IOException {
        TypeScript types = new TypeScript();
        StringBuilder paths = new StringBuilder("/** By path below /api/. */\ninterface Answers {\n");
        ConsoleApiRoutes routes = new ConsoleApiRoutes();
        Extensions.all().forEach(extension -> extension.addConsoleRoutes(routes));
        routes.responseTypes().forEach((path, type) -> paths.append("  \"" + path + "\": " + types.name(type) + ";\n"));
        String text = HEAD + paths + "}\n\n" + types.declarations();

        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.writeString(FILE, text);
        }
        assertThat(Files.readString(FILE).lines())
                .as("%s is out of date; rewrite it with -Dlograft.rewrite=true", FILE)
                .containsExactlyElementsOf(text.lines().toList());
    }
}
