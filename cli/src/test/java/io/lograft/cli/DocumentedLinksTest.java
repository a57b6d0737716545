package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every link in a Markdown file, and every page of the manual that any other file names, leads to a file and a heading. */
@Tag("lint")
class DocumentedLinksTest {
    /** Build output, installed packages, a local cluster, and the test data of released versions. */
    private static final Set<String> IGNORED = Set.of("target", "node_modules", "data", "released", "golden");

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
    private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");
    private static final Pattern PAGE = Pattern.compile("(?<![\\w/.])(docs/[\\w/.-]+\\.md(?:#[\\w-]+)?)");

    @Test
    void theRepositoryHasNoBrokenLink() throws IOException {
        Path root = Path.of("..");

        assertThat(files(root))
                .contains(root.resolve("README.md"), root.resolve("config/prometheus/lograft-rules.yml"));
        assertThat(brokenLinks(root)).isEmpty();
    }

    @Test
    void missingFilesAndHeadingsAreFound(@TempDir Path root) throws IOException {
        Path docs = Files.createDirectory(root.resolve("docs"));
        Files.writeString(docs.resolve("a.md"), """
                # What's `new`?
                # What's `new`?
                ```sh
                # comment
                ```
                [1](#whats-new) [2](a.md#whats-new-1) [3](../run) [4](https://example.org) [5](#comment) [6](b.md)
                """);
        Files.writeString(root.resolve("run"), "see %1$s/a.md#whats-new, and %1$s/a.md#old.".formatted("docs"));

        assertThat(brokenLinks(root))
                .map(link -> link.replace("docs/", ""))
                .containsExactly("a.md: #comment", "a.md: b.md", "run: a.md#old");
    }

    private static List<String> brokenLinks(Path root) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : files(root)) {
            // Any bytes are valid in this character set, and paths are ASCII.
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            List<String> missing = new ArrayList<>();
            if (file.toString().endsWith(".md")) {
                missing.addAll(missing(LINK.matcher(withoutCode(text)), file.getParent(), file));
            }
            if (text.contains("docs/")) {
                missing.addAll(missing(PAGE.matcher(text), root, file));
            }
            missing.forEach(target -> broken.add(root.relativize(file) + ": " + target));
        }
        return broken;
    }

    private static List<String> missing(Matcher links, Path base, Path file) throws IOException {
        List<String> missing = new ArrayList<>();
        while (links.find()) {
            String[] parts = links.group(1).split("#", 2);
            Path target = parts[0].isEmpty() ? file : base.resolve(parts[0]);
            if (!Files.exists(target) || (parts.length == 2 && !anchors(target).contains(parts[1]))) {
                missing.add(links.group(1));
            }
        }
        return missing;
    }

    /** The anchors that GitHub gives the headings. A repeated heading gets a number. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        Matcher heading = HEADING.matcher(withoutCode(Files.readString(page)));
        while (heading.find()) {
            String anchor = heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\w -]", "")
                    .replace(' ', '-');
            String unique = anchor;
            for (int number = 1; !anchors.add(unique); number++) {
                unique = anchor + "-" + number;
            }
        }
        return anchors;
    }

    private static String withoutCode(String text) {
        return CODE_BLOCK.matcher(text).replaceAll("");
    }

    private static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                if (Files.isRegularFile(entry)) {
                    files.add(entry);
                } else if (Files.isDirectory(entry) && !name.startsWith(".") && !IGNORED.contains(name)) {
                    files.addAll(files(entry));
                }
            }
        }
        return files;
    }
}
