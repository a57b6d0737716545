package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.proto.v1.PublishBatchRequest;
import java.io.IOException;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bodies and headers that shippers and webhooks post to {@code /records}. */
final class RestBodyFormsTest extends RestApiRig {
    private static final String POST = "POST /topics/t/records";

    /** A tilde stands for a line break, and a plus sign separates the values. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            elements | text/plain                          | [{'a': [1.10]}, 'b', 3,[4], null] | {'a': [1.10]}+'b'+3+[4]+null
            elements | application/json                    | {'a':1}{'b':2}~7 true [8]~9       | {'a':1}+{'b':2}+7+true+8+9
            elements | application/json                    | [1,{'a':'\\ud83d'}]                | 1+{'a':'\\ud83d'}
            auto     | application/json; charset=utf-8     | [1,2]                             | 1+2
            auto     | application/x-ndjson                | [1]~~ ~{'b':2}~                   | [1]+{'b':2}
            auto     | application/vnd.kafka.json.v2+json  | {'records':[{'value':1},{'value':2}]} | 1+2
            auto     | text/plain                          | a~b                               | a~b
            lines    | application/x-ndjson                | 1~~2~                             | 1++2
            lines    | application/json                    | [1,2]~~3                          | [1,2]++3
            none     | application/x-ndjson                | 1~2~                              | 1~2~
            none     | application/vnd.kafka.json.v2+json  | {'records':[]}                    | {'records':[]}
            """)
    void aBodyIsSplitAsItsAddressAsks(String split, String type, String body, String stored) {
        ask(POST + (split.equals("none") ? "" : "?split=" + split), body.replace('~', '\n'), "Content-Type: " + type);

        assertThat(String.join("+", values())).isEqualTo(stored.replace('~', '\n'));
    }

    @Test
    void aNameWithHalfOfASurrogatePairIsMalformed() {
        assertRefused(ask(POST + "?split=elements", "[1,\n{'a\\ud83d':2}]"), 400, "malformed at line 2");
    }

    @Test
    void aMessageQuotesTheBodyInItsOwnCharacters() {
        assertRefused(ask("POST /topics/t", "{'records':[{'größe':1}]}", JSON), 400, "/records/0/größe is");
        assertRefused(ask(POST + "?split=elements", "[“a”]"), 400, "“a”");
    }

    @Test
    void aLineMaySpanThePiecesInWhichItsBodyHasArrived() {
        String a = "a".repeat(200);
        ByteString body = ByteString.copyFromUtf8("1\n" + a)
                .concat(ByteString.copyFromUtf8(a + "\r"))
                .concat(ByteString.copyFromUtf8("skipped\n2\n" + a).substring("skipped".length()));
        assertThat(body.asReadOnlyByteBufferList()).hasSize(3);

        ask(POST + "?split=lines", body);

        assertThat(values()).containsExactly("1", a + a, "2", a);
    }

    @Test
    void aMalformedArrayWritesNothing() {
        assertRefused(ask(POST + "?split=elements", "[1,{'a':2}"), 400, "malformed at line 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1f8b0800", "28b52ffd", "504b030400", "fffe6100"})
    void aCompressedFileIsNotTakenForLines(String beginning) {
        ByteString body = ByteString.fromHex(beginning).concat(ByteString.copyFromUtf8("\ntext"));

        assertRefused(ask(POST + "?split=lines", body), 415, "not lines of text");
        assertThat(ask(POST + "?split=lines&on_error=skip", body).body()).contains(quoted("'skipped':1"));
        assertThat(values()).containsExactly("text");
    }

    @Test
    void linesInAnotherCharacterSetOrWithZerosAreStillStored() {
        ask(POST + "?split=lines", ByteString.fromHex("e40a000061"));

        assertThat(log.records)
                .map(record -> record.getValue())
                .containsExactly(ByteString.fromHex("e4"), ByteString.fromHex("000061"));
    }

    @Test
    void aWebhookKeepsTheHeadersThatItsAddressNames() {
        String[] sent = {
            "X-GitHub-Event: delete", "X-Hub-Signature-256: sha256=00", "Authorization: a", "Cookie: c", "User-Agent: u"
        };

        ask(POST + "?attempt=1&ref=main", "{}", sent);
        assertThat(lastHeaders()).isEmpty();
        ask(POST + "?header=a=b&keep_header=X-GitHub-*,x-hub-signature-256&keep_header=absent", "{}", sent);
        assertThat(lastHeaders()).containsExactly("a=b", "x-github-event=delete", "x-hub-signature-256=sha256=00");
        ask(POST + "?keep_header=User-Agent&header=User-Agent=mine", "{}", sent);
        assertThat(lastHeaders()).containsExactly("User-Agent=mine");
        ask(POST + "?keep_header=*", "{}", sent);
        assertThat(lastHeaders())
                .containsExactly("user-agent=u", "x-github-event=delete", "x-hub-signature-256=sha256=00");
    }

    @Test
    void anUnpackedBodyLosesTheHeadersThatDescribeItAsCompressed() throws IOException {
        ByteString.Output packed = ByteString.newOutput();
        try (var gzip = new GZIPOutputStream(packed)) {
            gzip.write('x');
        }

        ask(
                POST + "?keep_header=*",
                packed.toByteString(),
                "Content-Encoding: gzip",
                "Content-Length: " + packed.size(),
                "Content-Type: text/plain");

        assertThat(values()).containsExactly("x");
        assertThat(lastHeaders()).containsExactly("content-type=text/plain");
    }

    @Test
    void aCloudEventIsStoredAsItsBindingForKafkaSays() {
        ask(
                POST + "?keep_header=ce-id,content-type",
                "{}",
                "Content-Type: application/json",
                "ce-specversion: 1.0",
                "ce-id: \"7\"",
                "CE-Subject: Euro%20%E2%82%AC+");
        assertThat(lastHeaders())
                .containsExactly(
                        "ce_id=7", "ce_specversion=1.0", "ce_subject=Euro €+", "content-type=application/json");

        ask(POST, "{}", "Content-Type: application/cloudevents+json; charset=utf-8");
        assertThat(lastHeaders()).containsExactly("content-type=application/cloudevents+json; charset=utf-8");

        ask(POST + "?split=auto", "[{},{}]", "Content-Type: application/cloudevents-batch+json");
        assertThat(lastHeaders()).containsExactly("content-type=application/cloudevents+json");
        assertThat(values()).hasSize(4);
    }

    @Test
    void anAttributeThatTheAddressGivesIsNotAddedAgain() {
        ask(POST + "?header=ce_type=own", "{}", "ce-specversion: 1.0", "ce-type: sent");

        assertThat(lastHeaders()).containsExactly("ce_type=own", "ce_specversion=1.0");
    }

    @ParameterizedTest
    @CsvSource({"s, 1700000000", "ms, 1700000000000", "us, 1700000000000999", "ns, 1700000000000999999"})
    void timesAreInTheUnitThatTheAddressNames(String unit, long time) {
        String option = "?timestamp_unit=" + unit;

        ask(POST + option + "&split=lines&timestamp=" + time, "a\nb");
        ask("POST /topics/t" + option, "{'records':[{'value':1,'timestamp':" + time + "}]}", JSON);
        ask(POST + option + "&deliver_at=" + time, "c");

        assertThat(log.records)
                .map(record -> record.getTimestampMs())
                .containsExactly(1_700_000_000_000L, 1_700_000_000_000L, 1_700_000_000_000L, 0L);
        assertThat(((PublishBatchRequest) log.requests.getLast())
                        .getRecords(0)
                        .getRecord()
                        .getDeliverAtMs())
                .isEqualTo(1_700_000_000_000L);
    }

    @Test
    void aTimeThatLooksLikeSecondsIsStoredAsItIsWithAWarning() {
        assertThat(ask(POST + "?timestamp=1700000000", "a").body()).contains("warning", "timestamp_unit=s");
        assertThat(log.records.getFirst().getTimestampMs()).isEqualTo(1_700_000_000L);
        assertThat(ask("POST /topics/t", "{'records':[{'value':1},{'deliver_at':1700000000}]}", JSON)
                        .body())
                .contains("record 1", "timestamp_unit=s");

        assertThat(ask(POST + "?timestamp=1700000000&timestamp_unit=ms", "a").body())
                .doesNotContain("warning");
        assertThat(ask(POST + "?timestamp=1700000000000", "a").body()).doesNotContain("warning");
    }

    private List<String> lastHeaders() {
        return log.records.getLast().getHeadersList().stream()
                .map(header -> header.getKey() + "=" + header.getValue().toStringUtf8())
                .toList();
    }
}
