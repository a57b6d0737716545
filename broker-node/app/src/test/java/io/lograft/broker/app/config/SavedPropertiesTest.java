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
    private static final Charset LATIN_1 = StandardCharsets.ISO_8859_1;

    /**
     * A file.
     *
     * @param refusal ends the message; empty where broker 7 at "größe" is meant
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
                new Saved("two files in one", "\ufeff# first\n" + MARKED),
                new Saved("UTF-16 little-endian", MARKED, StandardCharsets.UTF_16LE, ""),
                new Saved("UTF-16 big-endian", MARKED, StandardCharsets.UTF_16BE, ""),
                new Saved("UTF-16 without its mark", TEXT, StandardCharsets.UTF_16LE, ""),
                new Saved("CR LF", TEXT.replace("\n", "\r\n")),
                new Saved("CR alone", TEXT.replace("\n", "\r")),
                new Saved("no last line end", TEXT.strip()),
                new Saved("spaces at the ends", "  " + TEXT.replace("\n", " \t\n  ")),
                new Saved("spaces round the sign", TEXT.replace("=", " = ")),
                new Saved("colons for signs", TEXT.replace("=", ": ")),
                new Saved("quotes", TEXT.replaceAll("=(.*)", "=\"$1\"")),
                new Saved("typographic quotes", TEXT.replaceAll("=(.*)", "=“$1”")),
                new Saved("comments behind values", TEXT.replaceAll("=(.*)", "=$1  # mine")),
                new Saved(
                        "fixed spaces of a web page",
                        TEXT.replaceAll("(?m)^(\\w.*)=(.*)", "\u00a0$1\u00a0=\u00a0$2\u00a0")),
                new Saved("Latin-1", TEXT, LATIN_1, " is not UTF-8 text in line 3; save it as UTF-8"),
                new Saved("GBK", TEXT.replace("größe", "客户"), Charset.forName("GBK"), " in line 3; save it as UTF-8"));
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
            assertThatThrownBy(() -> read(file))
                    .hasMessageStartingWith("configuration file " + file)
                    .hasMessageEndingWith(saved.refusal);
        }
    }

    @Test
    void commentsMayBeInACodePage() throws Exception {
        assertThat(read(write("# Zürich\nbroker.id=7\n", LATIN_1)).config().brokerId())
                .isEqualTo(new BrokerId(7));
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
