package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.model.BrokerId;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A broker's properties file as editors, shells and web pages leave it, and what it is read as. */
class SavedPropertiesTest {
    private static final String TEXT = "# für alle\nbroker.id=7\nadvertised.address=größe:7400\n";
    private static final String MARKED = "\ufeff" + TEXT;
    private static final Charset UTF_8 = StandardCharsets.UTF_8;
    private static final Charset LATIN_1 = StandardCharsets.ISO_8859_1;

    /**
     * A file.
     *
     * @param refusal is part of the message; empty where broker 7 at "größe" is meant
     */
    record Saved(String how, String text, Charset charset, String refusal) {
        Saved(String how, String text) {
            this(how, text, StandardCharsets.UTF_8, "");
        }

        @Override
        public String toString() {
            return how;
        }
    }

    static Stream<Saved> files() {
        return Stream.of(
                new Saved("plain", TEXT),
                new Saved("byte order mark", MARKED),
                new Saved("byte order mark before a key", MARKED.replaceFirst("#.*\n", "")),
                new Saved("two files in one", "\ufeff# first\n" + MARKED, UTF_8, "line 2 has an invisible character"),
                new Saved("UTF-16", MARKED, StandardCharsets.UTF_16LE, "line 1 is not UTF-8 text"),
                new Saved("CR LF", TEXT.replace("\n", "\r\n")),
                new Saved("CR alone", TEXT.replace("\n", "\r")),
                new Saved("no last line end", TEXT.strip()),
                new Saved("spaces at the ends", "  " + TEXT.replace("\n", " \t\n  ")),
                new Saved("spaces round the sign", TEXT.replace("=", " = ")),
                new Saved("colons for signs", TEXT.replace("=", ": ")),
                new Saved("quotes", TEXT.replaceAll("=(.*)", "=\"$1\""), UTF_8, "in quotes; remove them"),
                new Saved("typographic quotes", TEXT.replaceAll("=(.*)", "=“$1”"), UTF_8, "in quotes; remove them"),
                new Saved(
                        "comments behind values", TEXT.replaceAll("=(.*)", "=$1  # mine"), UTF_8, "a line of its own"),
                new Saved("no-break space in a comment", TEXT.replace("für ", "für\u00a0")),
                new Saved(
                        "no-break space", TEXT.replace("7\n", "7\u00a0\n"), UTF_8, "line 2 has an invisible character"),
                new Saved("Latin-1", TEXT, LATIN_1, "line 1 is not UTF-8 text; save the file as UTF-8"));
    }

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("files")
    void settingsAreReadAsTheyWereMeant(Saved saved) throws Exception {
        Path file = write(saved.text, saved.charset);
        if (saved.refusal.isEmpty()) {
            BrokerConfig config = read(file).config();
            assertThat(config.brokerId()).isEqualTo(new BrokerId(7));
            assertThat(config.network().advertised()).hasToString("größe:7400");
        } else {
            assertThatThrownBy(() -> read(file)).hasMessageContaining(saved.refusal);
        }
    }

    @Test
    void anEmptyFileIsNoted() throws Exception {
        Path file = write("", LATIN_1);
        assertThat(read(file).notes()).containsExactly(file + " is empty; all settings have their defaults");
    }

    private Path write(String text, Charset charset) throws IOException {
        return Files.write(directory.resolve("größe.properties"), text.getBytes(charset));
    }

    private static LoadedBrokerConfig read(Path file) throws ConfigException {
        return ConfigLoader.read(Optional.of(file), Map.of(), List.of());
    }
}
