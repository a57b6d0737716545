package io.lograft.cli.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.CoreCommandLine;
import io.lograft.cli.LineReader;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.Fault;
import io.lograft.model.TopicPartition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code produce} makes of its input, and what it says of it. */
@Timeout(60)
@Tag("slow")
class ProduceCommandTest {
    private final InputStream realInput = System.in;
    private FakeCluster fake;
    private String out;
    private String err;

    @BeforeEach
    void start() {
        fake = new FakeCluster(1);
        fake.createTopic("orders", 1);
    }

    @AfterEach
    void stop() {
        System.setIn(realInput);
        fake.close();
    }

    @Test
    void bytesThatBeginLikeUtf16AreWrittenAsTheyAre() {
        byte[] first = {(byte) 0xff, (byte) 0xfe, 'a'};
        byte[] second = {(byte) 0xff, (byte) 0xfe, 'b'};

        assertThat(produce(
                        new byte[] {(byte) 0xff, (byte) 0xfe, 'a', '\n', (byte) 0xff, (byte) 0xfe, 'b', '\n'},
                        "--partition",
                        "0"))
                .isZero();

        assertThat(fake.records(new TopicPartition("orders", 0)))
                .extracting(record -> record.value())
                .containsExactly(first, second);
        assertThat(err).contains("note: the input begins like UTF-16");
    }

    @Test
    void separatorsAreTakenAsTheyAreMeant() {
        assertThat(produce("a\tb\n", "--key-separator", "\\t")).isZero();
        assertThat(records()).containsExactly("a|b");

        assertThat(produce("a;b\n", "--key-separator", ":")).isZero();
        assertThat(err).endsWith("note: 1 of 1 line had no separator and no key\n");

        assertThat(produce("a\n", "--key-separator", "")).isEqualTo(2);
        assertThat(err).startsWith("error: USAGE: --key-separator is empty");
    }

    @Test
    void aStrictRunStopsAtALineWithoutItsSeparator() {
        assertThat(produce("a@@1\nb@2\nc@@3\n", "--key-separator", "@@", "--strict"))
                .isOne();
        assertThat(err).endsWith("error: INPUT: line 2: it has no key separator \"@@\"\n");
        assertThat(records()).containsExactly("a|1");
    }

    @Test
    void argumentsMayComeFromAFileButASeparatorIsText(@TempDir Path directory) throws IOException {
        String file = "@" + Files.writeString(directory.resolve("arguments"), "--key-separator :\n");

        assertThat(produce("a:1\n", file)).isZero();
        assertThat(produce("b" + file + "2\n", "--key-separator", file)).isZero();
        assertThat(produce("c@3\n", "--key-separator", "@")).isZero();

        assertThat(records()).containsExactly("a|1", "b|2", "c|3");
    }

    @Test
    void withJsonANullMarkerStopsOnlyALineThatHasIt() {
        String lines = "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"a\",\"value\":\"NULL\"}\n";

        assertThat(produce(lines, "--input", "json", "--null-marker", "NULL")).isOne();

        assertThat(err).contains("line 2: it has the text of --null-marker");
        assertThat(records()).containsExactly("a|1");
    }

    @Test
    void linesMayBeginWithHeaders() {
        assertThat(produce("a:1,b:NULL\tk=v\n", "--headers-delimiter=\\t", "--key-separator==", "--null-marker=NULL"))
                .isZero();
        assertThat(run("consume", "orders", "--until-end", "--format", "%h %k %v"))
                .isZero();
        assertThat(out).isEqualTo("a=1,b= k v\n");
        assertThat(produce("a\tv\n", "--headers-delimiter=\\t", "--strict")).isOne();
        assertThat(err).endsWith("line 1: the header \"a\" has no key separator\n");
    }

    @Test
    void blankLinesBetweenJsonLinesAreNoRecords() {
        assertThat(produce("{\"key\":\"a\",\"value\":\"1\"}\r\n \r\n\r\n", "--input", "json"))
                .isZero();
        assertThat(records()).containsExactly("a|1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void jsonRecordsMayBeLinesOrAnArrayWithAnyLineEnd(String end) {
        String lines = "{'key':'a','value':'1'}\n{\n  'key': 'b',\n  'value': '2'\n}\n";
        String array = "[\n  {\n    'key': 'c',\n    'value': '3'\n  },\n  {'key': 'd', 'value': ']},'}\n]\n";

        for (String input : List.of(lines, array, "[]")) {
            assertThat(produce(input.replace('\'', '"').replace("\n", end), "--input", "json"))
                    .as(err)
                    .isZero();
            assertThat(err).doesNotContain("note");
        }

        assertThat(records()).containsExactly("a|1", "b|2", "c|3", "d|]},");
    }

    @Test
    void anArrayOnOneLineMayBeLongerThanALine() {
        String record = "{\"value\":\"1\",\"offset\":\"" + "x".repeat(1 << 20) + "\"}";

        assertThat(produce("[" + (record + ",").repeat(9) + record + "]", "--input", "json"))
                .isZero();

        assertThat(err).isEqualTo("10 records written to orders\n");
    }

    @Test
    void aMistakeInJsonIsNamedWithItsLineAndColumn() {
        assertThat(produce("{\"value\":\"1\"}\n{\"value\":\"2\",}\n", "--input", "json"))
                .isOne();
        assertThat(err).contains("error: INPUT: line 2: Unexpected character ('}'");

        assertThat(produce("[{\"value\":\"3\"},{\"key\":\"4\"}]", "--input", "json"))
                .isOne();
        assertThat(err).contains("error: INPUT: line 1 (record 2 of the array): it has neither \"value\"");
        assertThat(records()).containsExactly("|1", "|3");
    }

    @Test
    void inputWithCarriageReturnsAsLineEndsGetsAdviceOnConvertingThem() {
        assertThat(produce("a\rb\rc\r")).isZero();
        assertThat(err).contains("1 record written").contains("tr '\\r' '\\n'");

        assertThat(produce("a\rb\rc\r\n\n")).isZero();
        assertThat(err).contains("tr '\\r' '\\n'");

        assertThat(produce("abc\r".repeat(LineReader.LINE_BYTES_MAX / 4 + 1))).isOne();
        assertThat(err).contains("line 1 is longer than").contains("tr '\\r' '\\n'");
    }

    @Test
    void aMarkerStandsForNull() {
        assertThat(produce("a:1\na:NULL\nNULL:2\na:\n", "--key-separator", ":", "--null-marker", "NULL"))
                .isZero();
        assertThat(run("consume", "orders", "--from-beginning", "--until-end", "-o", "json"))
                .isZero();
        assertThat(out.lines().map(line -> line.replaceAll(".*(\"key\".*),\"headers.*", "$1")))
                .containsExactly(
                        "\"key\":\"a\",\"value\":\"1\"",
                        "\"key\":\"a\",\"value\":null",
                        "\"key\":null,\"value\":\"2\"",
                        "\"key\":\"a\",\"value\":\"\"");
    }

    @Test
    void theJsonOutputOfConsumeIsAcceptedAsInput() {
        byte[] legacy = "k:\u00e9\nk:NULL\n".getBytes(StandardCharsets.ISO_8859_1);
        assertThat(produce(legacy, "--key-separator", ":", "--null-marker", "NULL", "--header", "h=1"))
                .isZero();
        assertThat(run("consume", "orders", "--from-beginning", "--until-end", "-o", "json"))
                .isZero();
        String records = out;
        fake.createTopic("copy", 1);

        input(records.getBytes(StandardCharsets.UTF_8));
        assertThat(run("produce", "copy", "--input", "json")).isZero();

        assertThat(run("consume", "copy", "--from-beginning", "--until-end", "-o", "json"))
                .isZero();
        assertThat(out).isEqualTo(records.replace("\"topic\":\"orders\"", "\"topic\":\"copy\""));

        input("{\"value\":\"1\"}\n{\"value\"\n".getBytes(StandardCharsets.UTF_8));
        assertThat(run("produce", "copy", "--input", "json")).isEqualTo(1);
        assertThat(err).isEqualTo("""
            1 record written to copy
            error: INPUT: line 2: the input ends inside this record
            """);
    }

    @Test
    void aRefusalSaysWhichLineItWasAndHowFarItRead() {
        String large = "x".repeat(LineReader.LINE_BYTES_MAX - 2);
        assertThat(produce("1\n2\n" + large + "\n")).isEqualTo(1);
        assertThat(err)
                .startsWith("2 records written to orders\n"
                        + "error: RECORD_TOO_LARGE: 1 record was not acknowledged, line 3: ")
                .endsWith("; the last line that was read is 3\n");
    }

    @Test
    void aLineThatIsTooLongIsCountedToo() {
        assertThat(produce("1\n2\n" + "x".repeat(LineReader.LINE_BYTES_MAX + 1) + "\n4\n"))
                .isEqualTo(1);
        assertThat(err)
                .isEqualTo("2 records written to orders\nerror: INPUT: standard input cannot be read:"
                        + " line 3 is longer than 8388608 bytes\n");
    }

    @Test
    void aSignalWritesWhatWasReadAndSaysHowMuch() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CoreCommandLine.class.getName(),
                        "--bootstrap",
                        fake.bootstrap(),
                        "produce",
                        "orders")
                .start();
        try (OutputStream lines = process.getOutputStream()) {
            lines.write("1\n".getBytes(StandardCharsets.UTF_8));
            lines.flush();
            while (records().isEmpty()) {
                assertThat(process.isAlive()).isTrue();
            }
            lines.write("2\n3\nhal".getBytes(StandardCharsets.UTF_8));
            lines.flush();
            process.toHandle().destroy();
            String printed = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(process.waitFor()).isEqualTo(143);
            assertThat(printed)
                    .contains("3 records written to orders\n")
                    .contains("note: ended by a signal after line 3; of the next line 3 bytes were read and not"
                            + " written\n");
            assertThat(records()).containsExactly("|1", "|2", "|3");
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void theReasonForAStallIsPrintedOnce() throws Exception {
        fake.faults(partition -> Fault.NOT_ENOUGH_REPLICAS);
        ByteArrayOutputStream notes = new ByteArrayOutputStream();
        try (Lograft cluster = Lograft.connect(fake.bootstrap());
                Producer producer = cluster.producer();
                ProducerStallReporter waiting =
                        new ProducerStallReporter(producer, new PrintStream(notes, true, StandardCharsets.UTF_8))) {
            CompletableFuture<RecordMetadata> sent = producer.send(ProducerRecord.of("orders", "x"));
            while (producer.holdUps().isEmpty()) {
                assertThat(sent).isNotDone();
            }
            waiting.checkEvery(Duration.ofMillis(1));
            while (notes.size() == 0) {
                assertThat(sent).isNotDone();
            }
            fake.faults(partition -> Fault.NONE);
            sent.join();
            assertThat(producer.holdUps()).isEmpty();
        }
        assertThat(notes.toString(StandardCharsets.UTF_8))
                .startsWith("waiting: orders-0: NOT_ENOUGH_REPLICAS: ")
                .hasLineCount(1);
    }

    @Test
    void aDeletedTopicIsNotBlamedOnTheBrokers() throws Exception {
        fake.deleteTopic("orders");
        ByteArrayOutputStream notes = new ByteArrayOutputStream();
        try (Lograft cluster = Lograft.connect(fake.bootstrap());
                Producer producer = cluster.producer();
                ProducerStallReporter waiting =
                        new ProducerStallReporter(producer, new PrintStream(notes, true, StandardCharsets.UTF_8))) {
            cluster.awaitMetadata();
            CompletableFuture<RecordMetadata> sent = CompletableFuture.supplyAsync(
                    () -> producer.send(ProducerRecord.of("orders", "x")).join());
            while (producer.holdUps().isEmpty()) {
                assertThat(sent).isNotDone();
            }
            waiting.checkEvery(Duration.ofMillis(1));
            while (notes.size() == 0) {
                assertThat(sent).isNotDone();
            }
            fake.createTopic("orders", 1);
            sent.join();
            assertThat(producer.holdUps()).isEmpty();
        }
        assertThat(notes.toString(StandardCharsets.UTF_8)).startsWith("waiting: orders-0: UNKNOWN_TOPIC: ");
    }

    private List<String> records() {
        assertThat(run("consume", "orders", "--from-beginning", "--until-end", "--format", "%k|%v"))
                .isZero();
        return out.lines().toList();
    }

    private int produce(String text, String... options) {
        return produce(text.getBytes(StandardCharsets.UTF_8), options);
    }

    private int produce(byte[] bytes, String... options) {
        input(bytes);
        return run(Stream.concat(Stream.of("produce", "orders"), Stream.of(options))
                .toArray(String[]::new));
    }

    private void input(byte[] bytes) {
        System.setIn(new ByteArrayInputStream(bytes));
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
