package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.FakeReplicas;
import io.lograft.model.TopicPartition;
import io.lograft.record.DecodedRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Files of records and of JSON as editors, shells and spreadsheets save them, and what each is read as. */
@Timeout(60)
class SavedFilesTest {
    private static final Charset LATIN_1 = StandardCharsets.ISO_8859_1;
    private static final List<String> RIGHT = List.of("42|größe", "43|→ \"x y\"");

    /**
     * A file.
     *
     * @param expected its records, as key and value; of JSON the topics that it names
     * @param said in a note, or in the error where nothing is expected
     */
    record Saved(String how, String text, Charset charset, List<String> expected, String said) {
        byte[] bytes() {
            return text.getBytes(charset);
        }

        @Override
        public String toString() {
            return how;
        }
    }

    static Stream<Saved> records() {
        String text = "42:größe\n43:→ \"x y\"\n";
        String marked = "\ufeff" + text;
        Charset gbk = Charset.forName("GBK");
        return Stream.of(
                new Saved("plain", text, StandardCharsets.UTF_8, RIGHT, ""),
                new Saved("byte order mark", marked, StandardCharsets.UTF_8, RIGHT, ""),
                new Saved("CR LF", text.replace("\n", "\r\n"), StandardCharsets.UTF_8, RIGHT, ""),
                new Saved("no last line end", text.strip(), StandardCharsets.UTF_8, RIGHT, ""),
                new Saved(
                        "spaces at the ends",
                        "42:a \n 43:b\t\n",
                        StandardCharsets.UTF_8,
                        List.of("42|a ", " 43|b\t"),
                        ""),
                new Saved("quotes", "\"42\":\"a\"\n", StandardCharsets.UTF_8, List.of("\"42\"|\"a\""), ""),
                new Saved(
                        "blank lines at the end",
                        "42:a\n\n\n",
                        StandardCharsets.UTF_8,
                        List.of("42|a", "|", "|"),
                        "note: 2 of 3 lines had no separator and no key"),
                new Saved(
                        "CR alone",
                        "42:a\r43:b\r",
                        StandardCharsets.UTF_8,
                        List.of("42|a\r43:b"),
                        "note: the one line has 1 carriage return in it; if those are line endings, convert them: tr"),
                // A log of bytes keeps them; consume prints them as they came.
                new Saved("Latin-1", "42:größe\n", LATIN_1, List.of("42|gr\u00f6\u00dfe"), ""),
                new Saved("GBK", "42:客户\n", gbk, List.of("42|" + new String("客户".getBytes(gbk), LATIN_1)), ""));
    }

    static Stream<Saved> documents() {
        String text = "{\"version\":1,\n \"topics\":[{\"topic\":\"orders\"}]}\n";
        String marked = "\ufeff" + text;
        List<String> right = List.of("orders");
        return Stream.of(
                new Saved("plain", text, StandardCharsets.UTF_8, right, ""),
                new Saved("byte order mark", marked, StandardCharsets.UTF_8, right, ""),
                new Saved("UTF-16", marked, StandardCharsets.UTF_16LE, List.of(), ": line 1 is not UTF-8 text"),
                new Saved("CR LF", text.replace("\n", "\r\n"), StandardCharsets.UTF_8, right, ""),
                new Saved("CR alone", text.replace("\n", "\r"), StandardCharsets.UTF_8, right, ""),
                new Saved("no last line end", text.strip(), StandardCharsets.UTF_8, right, ""),
                new Saved("spaces at the ends", "  " + text.replace("\n", " \t\n"), StandardCharsets.UTF_8, right, ""),
                new Saved(
                        "Latin-1",
                        text.replace("1,", "1,\"by\":\"Jörg\","),
                        LATIN_1,
                        List.of(),
                        ": line 1 is not UTF-8 text"),
                new Saved(
                        "typographic quotes",
                        text.replace("\"topics\"", "“topics”"),
                        StandardCharsets.UTF_8,
                        List.of(),
                        ": it is not JSON, "));
    }

    @TempDir
    Path directory;

    private final InputStream realInput = System.in;
    private FakeCluster fake;
    private String out;
    private String err;

    @AfterEach
    void stop() {
        System.setIn(realInput);
        fake.close();
    }

    @ParameterizedTest
    @MethodSource("records")
    void recordsAreReadAsTheyWereMeant(Saved saved) {
        fake = new FakeCluster(1);
        fake.createTopic("orders", 1);
        System.setIn(new ByteArrayInputStream(saved.bytes()));

        assertThat(run("produce", "orders", "--key-separator", ":")).isZero();

        assertThat(written()).isEqualTo(saved.expected);
        assertThat(err)
                .startsWith(
                        saved.expected.size() == 1 ? "1 record written" : saved.expected.size() + " records written")
                .contains(saved.said)
                .hasLineCount(saved.said.isEmpty() ? 1 : 2);
    }

    @Test
    void theLinesOfAWarmUpAreWrittenAndNotCounted() throws IOException {
        fake = new FakeCluster(1);
        fake.createTopic("orders", 1);
        String file = Files.writeString(directory.resolve("lines"), "a\nb\nc\n").toString();

        assertThat(run("-o", "json", "perf", "produce", "orders", "--file", file, "--named", "--warm-up-records", "2"))
                .as(err)
                .isZero();

        assertThat(written()).containsExactly("|a", "|b", "|c");
        assertThat(out).contains("\"records\":1,");
    }

    @ParameterizedTest
    @MethodSource("records")
    @Tag("slow")
    void aFileToMeasureWithHasTheSameLines(Saved saved) throws IOException {
        fake = new FakeCluster(1);
        fake.createTopic("orders", 1);
        Path file = Files.write(directory.resolve("größe.txt"), saved.bytes());

        assertThat(run("perf", "produce", "orders", "--file", file.toString()))
                .as(err)
                .isZero();

        assertThat(written())
                .containsExactlyElementsOf(saved.expected.stream()
                        .map(record -> "|" + (record.equals("|") ? "" : record.replaceFirst("\\|", ":")))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("documents")
    void documentsAreReadOrRefusedWithTheCause(Saved saved) throws IOException {
        FakeReplicas replicas = new FakeReplicas();
        fake = replicas.cluster(2);
        replicas.partition("orders", 0, 1);
        Path file = Files.write(directory.resolve("größe.json"), saved.bytes());

        int status =
                run("partition", "reassign", "plan", "--topics-file", file.toString(), "--brokers", "1", "-o", "json");

        if (saved.expected.isEmpty()) {
            assertThat(status).isEqualTo(1);
            assertThat(err)
                    .startsWith("error: INVALID_REQUEST: " + file)
                    .contains(saved.said)
                    .hasLineCount(1);
        } else {
            assertThat(status).as(err).isZero();
            assertThat(out).contains("\"topic\":\"" + saved.expected.get(0) + "\"");
        }
    }

    /** Key and value of each record; what is no UTF-8 in Latin-1. */
    private List<String> written() {
        return fake.records(new TopicPartition("orders", 0)).stream()
                .map(record -> text(record, true) + "|" + text(record, false))
                .toList();
    }

    private static String text(DecodedRecord record, boolean isKey) {
        byte[] bytes = isKey ? record.key() : record.value();
        String text = bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
        return text.contains("\ufffd") ? new String(bytes, LATIN_1) : text;
    }

    private int run(String... args) {
        ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
        ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
        int status = CoreCommandLine.run(
                args,
                Map.of("LOGRAFT_BOOTSTRAP", fake.bootstrap()),
                outBytes,
                new PrintStream(errBytes, true, StandardCharsets.UTF_8));
        out = outBytes.toString(StandardCharsets.UTF_8);
        err = errBytes.toString(StandardCharsets.UTF_8);
        return status;
    }
}
