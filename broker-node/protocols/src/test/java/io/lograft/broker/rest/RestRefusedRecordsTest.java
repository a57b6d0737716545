package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.cluster.TopicWriteRules;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.validation.CompressionRules;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.broker.validation.TimestampRules;
import io.lograft.broker.validation.TopicReadOnlyReason;
import io.lograft.model.InternalTopic;
import io.lograft.proto.v1.PublishBatchRequest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A record that can never be written fails its request before anything is written, or is skipped and counted. */
final class RestRefusedRecordsTest extends RestApiRig {
    private static final String SKIPPING = "POST /topics/t/records?split=lines&on_error=skip";
    private static final ProduceRules SMALL =
            ProduceRules.writable(1_000, CompressionRules.DEFAULTS, TimestampRules.DEFAULTS);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'key':1,'value':'LARGE'}             | 413 | RECORD_TOO_LARGE  | max.message.bytes is 1000
            {'value':2}                           | 400 | INVALID_REQUEST   | has no key
            {'key':1,'partition':2}               | 404 | UNKNOWN_PARTITION | partitions 0 to 1, not 2
            {'key':1,'timestamp':99999999999999}  | 400 | INVALID_TIMESTAMP | timestamp is not between
            {'key':1,'deliver_at':99999999999999} | 400 | INVALID_REQUEST   | deleted before it is due
            {'timestamp':-1,'key':1}              | 400 | INVALID_REQUEST   | timestamp is not in 0..
            {'timestamp':1.5,'key':1}             | 400 | INVALID_REQUEST   | timestamp is not a whole number
            {'key':1,'deliver_at':-1}             | 400 | INVALID_REQUEST   | deliver_at is not in 0..
            """)
    void aFaultyRecordFailsItsRequestOrIsSkipped(String faulty, int status, String error, String cause) {
        topic = topicWith(SMALL.requiringKeys());
        String body = "{'records':[{'key':1,'value':1}," + faulty.replace("LARGE", "x".repeat(1_000))
                + ",{'key':1,'value':3}]}";

        WebResponse refused = ask("POST /topics/t", body, JSON);
        assertRefused(refused, status, cause);
        assertThat(refused.body()).contains(quoted("'record':1"), "nothing was written");

        WebResponse accepted = ask("POST /topics/t?on_error=skip", body, JSON);
        assertThat(accepted.status()).isEqualTo(200);
        assertThat(accepted.body())
                .startsWith(quoted("{'skipped':1,'skip_reason':'record 1: "))
                .contains(cause);
        assertThat(values()).containsExactly("1", "3");
        assertThat(skipped.metrics(name -> true)).contains("{topic=\"t\",error=\"" + error + "\"} 1");
        assertThat(skipped.metrics(name -> false)).doesNotContain("topic=");
    }

    /** A question mark stands for text in Latin-1, a cut character, a stray byte, or an encoded surrogate. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /records?split=elements& | ['ü',{'m':'?'},'😀']                                                  | e920
            /records?split=elements& | ['ü','?','😀']                                                        | f09f
            /records?split=elements& | 'ü' {'?':1} '😀'                                                      | 80
            ?                        | {'records':[{'value':'ü'},{'value':['?']},{'value':'😀'}]}            | eda080
            ?                        | {'records':[{'value':'ü'},{'key':'?'},{'value':'😀'}]}                | ff
            ?                        | {'records':[{'value':'ü'},{'headers':[{'key':'?'}]},{'value':'😀'}]}  | e282
            """)
    void aRecordOfAJsonBodyThatIsNotUtf8FailsItsRequestOrIsSkipped(String address, String text, String hex) {
        String[] parts = quoted(text).split("\\?", -1);
        ByteString body = ByteString.copyFromUtf8(parts[0])
                .concat(ByteString.fromHex(hex))
                .concat(ByteString.copyFromUtf8(parts[1]));

        assertRefused(ask("POST /topics/t" + address + "on_error=fail", body, JSON), 400, "record 1: it is not UTF-8");

        assertThat(ask("POST /topics/t" + address + "on_error=skip", body, JSON).body())
                .startsWith(quoted("{'skipped':1,"));
        assertThat(values()).containsExactly("'ü'", "'😀'");
    }

    @Test
    void theLimitOfARecordIsExactlyThatOfTheLeader() {
        topic = topicWith(SMALL);

        // A batch has a header of 61 bytes, and this record takes 9 besides its value.
        assertRefused(ask("POST /topics/t/records", "x".repeat(931)), 413, "1001 bytes");
        assertThat(ask("POST /topics/t/records", "x".repeat(930)).status()).isEqualTo(200);
    }

    @Test
    void aRecordThatTheEmbeddedProducerWouldRefuseWritesNothing() {
        topic = topicWith(ProduceRules.of(16 << 20));

        assertRefused(
                ask("POST /topics/t/records?split=lines", "a\n" + "x".repeat(RestRecordCheck.RECORD_BYTES_MAX)),
                413,
                "this API takes 8388608");
    }

    @Test
    void aSkippedRecordKeepsItsSequence() {
        topic = topicWith(SMALL);

        assertThat(ask(SKIPPING + "&producer=p&sequence=1", "a\nb\n" + "x".repeat(1_000) + "\nd")
                        .body())
                .startsWith(quoted("{'next_sequence':5,'duplicates':0,'skipped':1,"));
        assertThat(log.requests)
                .map(request -> ((PublishBatchRequest) request).getFirstSequence())
                .containsExactly(1L, 4L);
    }

    @Test
    void aShipperMovesOnIfNothingIsLeftToWriteOrOnlyTheLeaderObjects() {
        topic = topicWith(SMALL);

        assertThat(ask(SKIPPING, "").body()).isEqualTo(quoted("{'skipped':0,'offsets':[]}\n"));
        assertThat(ask(SKIPPING, "x".repeat(1_000)).status()).isEqualTo(200);
        assertThat(ask(SKIPPING, "a\nrefused by the leader").status()).isEqualTo(200);

        assertThat(values()).containsExactly("a");
        assertThat(skipped.metrics(name -> true)).contains("RECORD_TOO_LARGE\"} 2");
    }

    @Test
    void nothingIsSkippedForAFaultOfTheAddressTheTopicOrTheCluster() {
        assertRefused(ask(SKIPPING + "&partition=2", "a"), 404, "UNKNOWN_PARTITION");
        assertRefused(ask(SKIPPING + "&key=1&key_schema=k", "a"), 400, "its key does not fit");
        topic = topicWith(SMALL.withWriteBan(Optional.of(new TopicReadOnlyReason("planted", false))));
        assertRefused(ask(SKIPPING, "a"), 409, "TOPIC_READ_ONLY");
        topic = Optional.of(new TopicWriteRules(1, Optional.of(InternalTopic.OFFSETS), SMALL, -1, false));
        assertRefused(ask(SKIPPING, "a"), 400, "written by the coordinators of consumer groups only");
        topic = Optional.empty();
        assertRefused(ask(SKIPPING, "a"), 404, "UNKNOWN_TOPIC");
        barrier = () -> CompletableFuture.failedFuture(new IllegalStateException("planted"));
        assertRefused(ask(SKIPPING, "a"), 503, "no controller");

        topic = topicWith(SMALL);
        assertThat(ask(SKIPPING + "&key=DISK_FULL", "a\n" + "x".repeat(1_000)).status())
                .isEqualTo(503);
        assertThat(skipped.metrics(name -> true)).doesNotContain("topic=");
    }

    @Test
    void nothingIsSkippedForATimestampOfThisBrokersClock() {
        assertThat(ask(SKIPPING, "ahead of the leader").status()).isEqualTo(503);
        assertThat(ask(SKIPPING, "a\nahead of the leader").status()).isEqualTo(503);
        assertThat(skipped.metrics(name -> true)).doesNotContain("topic=");

        assertThat(ask(SKIPPING + "&timestamp=1", "ahead of the leader").body()).contains(quoted("'skipped':1"));
    }

    @Test
    void aLargeKeyOrValueIsNotEncoded() {
        String large = "{" + " ".repeat(512 << 10);

        assertRefused(ask("POST /topics/t/records?schema=s", large), 413, "a schema encodes at most 524288");
        assertRefused(ask("POST /topics/t/records?key_schema=s&key=" + large, "a"), 413, "its key has 524289");
        ask(SKIPPING + "&schema=s", large + "\n{}\n" + large.substring(0, 512 << 10));

        assertThat(values()).hasSize(2);
    }

    @Test
    void aRequestThatNoIdleBrokerHasMemoryForIsNotToBeRepeated() {
        String line = "{" + "x".repeat(99) + "\n";

        assertRefused(ask(SKIPPING + "&schema=s", line.repeat(100_000)), 413, "send fewer or smaller records");
        // The work on the largest value counts too.
        assertRefused(
                ask(SKIPPING + "&schema=s", line.repeat(40_000) + "{" + " ".repeat(500_000)),
                413,
                "send fewer or smaller records");
    }

    @Test
    void nothingIsRefusedByOutdatedMetadata() {
        barrier = () -> {
            topic = topicWith(ProduceRules.of(2_000));
            return CompletableFuture.completedFuture(null);
        };

        topic = Optional.empty();
        ask(SKIPPING, "a");
        topic = topicWith(SMALL);
        ask(SKIPPING, "x".repeat(1_000));

        assertThat(values()).hasSize(2);
    }

    @Test
    void aTopicThatValidatesSchemasTakesJsonThatTheBrokerEncodes() {
        topic = topicWith(SMALL.with(Map.of("value.schema.validation", "id"), false));

        assertRefused(ask("POST /topics/t/records?split=lines", "#a\n{}"), 400, "post JSON with schema=t-value");
        assertRefused(ask("POST /topics/t/records?split=lines&schema=s", "{}\n1"), 400, "its value does not fit");
        ask(SKIPPING + "&schema=s@2&message_type=M&key={}&key_schema=k", "1\n{'a':1}");

        assertThat(values()).containsExactly("#s@2M{'a':1}");
        assertThat(log.records.getFirst().getKey().toStringUtf8()).isEqualTo("#k{}");
        assertThat(countedViolations).isOne();
    }

    @Test
    void everyViolationOfALargeRequestIsFound() {
        topic = topicWith(SMALL.with(Map.of("value.schema.validation", "id"), false));

        assertThat(ask(SKIPPING, "a\nb\n#\n".repeat(4_000)).body()).startsWith(quoted("{'skipped':8000,"));
        assertThat(values()).hasSize(4_000).containsOnly("#");
    }
}
