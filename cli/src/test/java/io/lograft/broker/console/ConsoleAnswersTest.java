package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.app.extension.BrokerExtension;
import io.lograft.options.Extensions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The pages are type-checked against declarations that this test generates from the routes' records: {@code answers.d.ts}
 * for the core, and one file in the folder of each option. TypeScript merges them.
 */
class ConsoleAnswersTest {
    private static final String PAGES = "src/main/resources/console";
    private static final String HEAD = """
            // The JSON that the console's routes answer with. ConsoleAnswersTest generates it from the records of ConsoleApiRoutes.
            // biome-ignore-all format: the file is generated

            /** By path below /api/. */
            interface Answers {
            """;

    private final ConsoleApiRoutes routes = new ConsoleApiRoutes();
    private final TypeScript types = new TypeScript();
    private final Set<String> declaredPaths = new HashSet<>();

    @Test
    void theTypeScriptDeclarationsMatchTheResponseTypes() throws IOException {
        checkNewRoutes(Path.of("../broker-node/inspection", PAGES, "answers.d.ts"));
        for (BrokerExtension option : Extensions.all()) {
            option.addConsoleRoutes(routes);
            Path folder = folderOf(option);
            checkNewRoutes(folder.resolve(PAGES, folder.getFileName() + "-answers.d.ts"));
        }
    }

    /** A record that several files need is declared in the first. */
    private void checkNewRoutes(Path file) throws IOException {
        StringBuilder paths = new StringBuilder();
        routes.responseTypes().forEach((path, type) -> {
            if (declaredPaths.add(path)) {
                paths.append("  \"" + path + "\": " + types.name(type) + ";\n");
            }
        });
        if (paths.isEmpty()) {
            assertThat(file).doesNotExist();
            return;
        }
        String text = HEAD + paths + "}\n\n" + types.takeDeclarations();

        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.writeString(file, text);
        }
        assertThat(Files.readString(file).lines())
                .as("%s is out of date; rewrite it with -Dlograft.rewrite=true", file)
                .containsExactlyElementsOf(text.lines().toList());
    }

    private static Path folderOf(BrokerExtension option) throws IOException {
        String source = "src/main/java/" + option.getClass().getName().replace('.', '/') + ".java";
        try (Stream<Path> folders = Files.list(Path.of("../options"))) {
            return folders.filter(folder -> Files.exists(folder.resolve(source)))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no folder in options has " + source));
        }
    }
}
