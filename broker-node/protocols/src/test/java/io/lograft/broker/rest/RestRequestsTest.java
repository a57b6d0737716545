package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.http.WebResponse;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishBatchResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the routes of the REST API. */
final class RestRequestsTest extends RestApiRig {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ 'a' : [1.10, 1e400, null] }",
                "12345678901234567890123",
                "-0.50",
                "'ü\\n😀'",
                "{'a': '\\ud83d', '\\ud83d\\ude00': ['\\uDC00\\ud83d\\ud83d\\ude00', '\\\\ud83d\\ude00']}",
                "true",
                "[]",
                "''"
            })
    void aValueIsStoredByteForByte(String value) {
        // The parser reads the body in pieces, so the value is also tried across the end of the first.
        for (int padding : new int[] {0, 7_960, 7_970, 7_972, 7_975}) {
            String body = "\uFEFF{'records':[" + " ".repeat(padding) + "{'key': " + value + ",'value':" + value + "}]}";

            assertThat(ask("POST /topics/t", body, JSON).status()).isEqualTo(200);
            assertThat(log.records.getLast().getValue().toStringUtf8()).isEqualTo(quoted(value));
        }
        assertThat(ask(READ, "").body()).contains(quoted("'value':" + value + ",'headers'"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            { 'shop': 'north', 'id': [1, null] } | {'shop':'north','id':[1,null]}
            '\\u00fc\\/'                          | 'ü/'
            '\\ud83d\\ude00'                      | '\\uD83D\\uDE00'
            '😀'                                 | '\\uD83D\\uDE00'
            ['\\ud83d', '\\udc00']               | ['\\uD83D','\\uDC00']
            [1.10, 1e2, 1e-07, 0.1]              | [1.1,100.0,1.0E-7,0.1]
            12345678901234567890123              | 12345678901234567890123
            [12345678901234567890.10, 1e400]     | [12345678901234567890.10,1e400]
            """)
    void aJsonKeyDoesNotDependOnHowItsSenderSpellsIt(String sent, String stored) {
        ask("POST /topics/t", "{'records':[{'key': " + sent + " ,'value':1}]}", JSON);

        assertThat(log.records.getFirst().getKey().toStringUtf8()).isEqualTo(quoted(stored));
        assertThat(values()).containsExactly("1");
    }

    @Test
    void theAddressesOfConfluentsProxyWork() {
        String one = "{'records':[{'value':'eA=='}]}";

        assertThat(ask("POST /topics/t/", one, "Content-Type: application/vnd.kafka.v2+json; charset=utf-8")
                        .status())
                .isEqualTo(200);
        assertThat(ask("POST /topics/t/partitions/1", one, BINARY).status()).isEqualTo(200);
        assertThat(ask("POST /topics/t/partitions/1", "{'records':[{'partition':0}]}", JSON)
                        .body())
                .contains("/records/0 names another partition");

        assertThat(values()).containsExactly("x", "x");
        assertThat(((PublishBatchRequest) log.requests.getLast()).getRecords(0).getPartition())
                .isOne();
        assertThat(ask("GET /", "").body()).isEqualTo("{}\n");
    }

    @Test
    void aTopicIsDescribed() {
        String first = quoted("{'partition':0,'leader':1,'replicas':[{'broker':1,'leader':true,'in_sync':true},"
                + "{'broker':2,'leader':false,'in_sync':false}]}");

        assertThat(ask("GET /topics/t", "").body())
                .startsWith(quoted("{'name':'t','configs':{'flush.mode':'async'},'partitions':[") + first + ",");
        assertThat(ask("GET /topics/t/partitions", "").body()).startsWith("[" + first + ",");
        assertThat(ask("GET /topics/t/partitions/0", "").body()).isEqualTo(first + "\n");
        assertThat(ask("GET /topics/t/partitions/0/offsets", "").body())
                .isEqualTo(quoted("{'beginning_offset':3,'end_offset':8}\n"));
    }

    @Test
    void aReaderFindsWhereToBeginAfterRetention() {
        String read = "GET /topics/t/partitions/0/records?offset=";
        ask("POST /topics/t/records?split=lines", "x\n".repeat(10));
        log.logStartOffset = 5;

        WebResponse gone = ask(read + "0", "");
        assertThat(gone.status()).isEqualTo(400);
        assertThat(gone.body()).contains(quoted("'log_start_offset':5,'end_offset':10"));
        assertThat(gone.headers())
                .containsEntry("Lograft-Log-Start-Offset", "5")
                .containsEntry("Lograft-High-Watermark", "10");
        WebResponse earliest = ask(read + "earliest&max_bytes=1", "");
        assertThat(earliest.body()).contains(quoted("'offset':5"));
        assertThat(earliest.headers()).containsEntry("Lograft-Next-Offset", "6");
        WebResponse latest = ask(read + "latest", "");
        assertThat(latest.body()).isEqualTo("[]\n");
        assertThat(latest.headers()).containsEntry("Lograft-Next-Offset", "10");
    }

    @Test
    void aReadThatFindsOnlyAbortedRecordsContinuesAfterThem() {
        ask("POST /topics/t/records?split=lines", "x\n".repeat(10));
        log.abortedEndOffset = 7;

        WebResponse skipped = ask(READ, "");

        assertThat(skipped.body()).isEqualTo("[]\n");
        assertThat(skipped.headers()).containsEntry("Lograft-Next-Offset", "7");
    }

    @Test
    void theTextFormatReturnsWhatLooksLikeJsonAsAString() {
        ask("POST /topics/t/records?key=1234567890123456789&header=raw=%FE", "null");
        String fields = quoted("'key':'1234567890123456789','value':'null','headers':"
                + "[{'key':'raw','value':'/g==','value_format':'binary'}]");

        assertThat(ask(READ + "&format=text", "").body()).contains(fields);
    }

    @Test
    void nullIsATombstoneAndSchemasMayBeNull() {
        ask("POST /topics/t", "{'value_schema':null,'records':[{'key':'k','value':null,'partition':null}]}", JSON);

        assertThat(log.records).singleElement().matches(record -> record.hasKey() && !record.hasValue());
    }

    @Test
    void bytesThatAreNotJsonComeBackAsTextOrBase64() {
        ask("POST /topics/t/records?key=%FF&header=a=b+c&header=raw=%FE&timestamp=5", "1 2");

        assertThat(ask(READ, "").body())
                .isEqualTo(quoted(
                        "[{'topic':'t','partition':0,'offset':0,'timestamp':5,'key':'/w==','key_format':'binary',"
                                + "'value':'1 2','value_format':'text','headers':[{'key':'a','value':'b c'},"
                                + "{'key':'raw','value':'/g==','value_format':'binary'}]}]\n"));
        assertThat(ask(READ, "", "Accept: " + RestEmbeddedFormat.BINARY.mediaType())
                        .body())
                .contains(quoted("'key':'/w==','value':'MSAy'"));
    }

    @Test
    void eachLineIsARecordWhateverItsEnding() {
        ask("POST /topics/t/records?split=lines", "\uFEFFa\r\n\nb\nlast");

        assertThat(log.records).map(record -> record.getValue().toStringUtf8()).containsExactly("a", "", "b", "last");
    }

    @Test
    void aDuplicateThatIsTooOldToTellIsMarked() {
        assertThat(ask("POST /topics/t/records?producer=p&sequence=7&key=old", "x")
                        .body())
                .startsWith(quoted("{'next_sequence':8,'duplicates':1,'unverified':1,"))
                .contains(quoted("{'partition':0,'offset':-1,'duplicate':true,'unverified':true}"));
        assertThat(ask("POST /topics/t/records?producer=p&sequence=7&key=again", "x")
                        .body())
                .doesNotContain("unverified");
    }

    @Test
    void sequencesContinueAcrossTheMessagesOfALargeRequest() {
        WebResponse response =
                ask("POST /topics/t/records?split=lines&producer=p&sequence=7&key=again", "x\n".repeat(2_500));

        assertThat(response.body())
                .startsWith(quoted("{'next_sequence':2507,'duplicates':2500,"))
                .contains(quoted("'duplicate':true"));
        assertThat(log.requests)
                .map(request -> ((PublishBatchRequest) request).getFirstSequence())
                .containsExactly(7L, 1_007L, 2_007L);
    }

    @ParameterizedTest
    @CsvSource({
        "fine, RECORD_TOO_LARGE, 413",
        "fine, UNKNOWN_PARTITION, 404",
        "RECORD_TOO_LARGE, NOT_ENOUGH_REPLICAS, 503",
        "REQUEST_TIMED_OUT, INVALID_REQUEST, 503",
        "TOPIC_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED, 403"
    })
    void oneFailedRecordFailsTheRequest(String first, String second, int status) {
        WebResponse response =
                ask("POST /topics/t", "{'records':[{'key':'" + first + "'},{'key':'" + second + "'}]}", JSON);

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body().contains(quoted("'offset':0"))).isEqualTo(first.equals("fine"));
        assertThat(response.body())
                .contains(
                        "planted; all records of t-0 from sequence 1 on have failed: repeat the same request",
                        quoted("'reason':'planted','remedy':'RESEND_RECORDS'"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                           | not a JSON object
            [{'value':1}]                                | not a JSON object
            {}                                           | no records
            {'records':[]}                               | no records
            {'records':{}}                               | /records is not an array
            {'records':[{'value':1},2]}                  | /records/1 is not an object
            {'records':[{'value':1},{'vaule':1}]}        | /records/1/vaule is an unknown field
            {'records':[{'value':1}],'value_schema':'x'} | /value_schema is an unknown field
            {'records':[{'value':1},{'partition':-1}]}   | /records/1/partition is not in 0..
            {'records':[{'timestamp':99999999999999999999}]} | /records/0/timestamp is not in 0..
            {'records':[{'partition':'0'}]}              | /records/0/partition is not a whole number
            {'records':[{'headers':[{'value':'v'}]}]}    | /records/0/headers/0 has no key
            {'records':[{'value':1},{'value':{'a':}}]}   | malformed at line 1, column
            {'records':[{'value':1}                      | malformed at line 1, column
            {'records':[{'value':1}]}{}                  | more than one JSON value
            """)
    void aMalformedBodyNamesItsMistakeAndWritesNothing(String body, String cause) {
        assertRefused(ask("POST /topics/t", body, JSON), 400, cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST /topics/t/records?kye=1                            | 400 | unknown parameter
            POST /topics/t/records?key=1&key=2                      | 400 | more than once
            POST /topics/t/records?producer=p                       | 400 | together
            POST /topics/t/records?sequence=1                       | 400 | together
            POST /topics/t/records?producer=p&sequence=0            | 400 | from 1
            POST /topics/t/records?header=a                         | 400 | KEY=VALUE
            POST /topics/t/records?split=words                      | 400 | one of none, lines, elements, auto
            POST /topics/t                                          | 415 | Content-Type must be
            GET /topics/t/partitions/0/records                      | 400 | offset is missing
            GET /topics/t/partitions/x/records?offset=0             | 400 | partition is
            GET /topics/t/partitions/0/records?offset=0&timeout=1h  | 400 | from 0 to 30000
            GET /topics/t/partitions/0/records?offset=-1            | 400 | earliest, latest or
            GET /topics/t/partitions/0/records?offset=0&attempt=1   | 400 | unknown parameter
            POST /topics/t/records?Sequense=1                       | 400 | unknown parameter
            POST /topics/t/records?headers=a=b                      | 400 | unknown parameter
            POST /topics/t/records?on-error=skip                    | 400 | unknown parameter
            POST /topics/t/records?keep_header=a,Authorization      | 400 | must not name authorization
            POST /topics/t/records?message_type=A                   | 400 | only used with schema
            POST /topics//records                                   | 404 | no such route
            GET /topics/absent                                      | 404 | 40401
            GET /topics/t/partitions/2                              | 404 | 40402
            GET /topics/t/partitions/1/offsets                      | 503 | no leader of t-1
            POST /consumers/g                                       | 404 | no such route
            """)
    void aWrongRequestNamesItsMistake(String line, int status, String cause) {
        assertRefused(ask(line, ""), status, cause);
    }

    @Test
    void aBodyBeyondALimitOrInAnInvalidEncodingIsRefused() {
        String headers = "{'key':'k'},".repeat(RestProduceRecords.HEADERS_MAX) + "{'key':'k'}";
        String lines = "POST /topics/t/records?split=lines";

        assertRefused(
                ask("POST /topics/t", "{'records':[{'value':'@'}]}", BINARY), 400, "/records/0/value is not Base64");
        assertRefused(ask("POST /topics/t", "{'records':[{'headers':[" + headers + "]}]}", JSON), 400, "1000 headers");
        assertRefused(ask("POST /topics/t", "{'records':[{'value':" + "[".repeat(5_000), JSON), 400, "nesting depth");
        assertRefused(ask(lines, "\n".repeat(RestProduceRecords.ITEMS_MAX + 1)), 413, "100000 records");
        assertRefused(ask(lines + "&key=" + "k".repeat(10_000), "\n".repeat(2_000)), 413, "keys and headers");
        assertRefused(ask(lines, "x", "Content-Encoding: br"), 415, "Content-Encoding");
    }

    @Test
    void aDamagedBodyIsWrittenWholeOrRefused() {
        byte[] good = quoted(
                        "{'records':[{'key':'ü','value':{'a':[1,2]},'headers':[{'key':'h','value':'v'}]},{'value':2}]}")
                .getBytes(StandardCharsets.UTF_8);
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            byte[] body = good.clone();
            body[random.nextInt(body.length)] = (byte) random.nextInt();
            log.records.clear();

            int status = ask("POST /topics/t", ByteString.copyFrom(body), JSON).status();

            assertThat(status + " " + log.records.size()).as("round %d", round).isIn("200 2", "400 0");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Origin: https://example.com",
                "Origin: null",
                "Sec-Fetch-Site: cross-site",
                "Sec-Fetch-Site: same-site"
            })
    void aWebPageReachesNoRoute(String header) {
        assertPagesAreRefused(header);
    }

    @Test
    void nothingIsReadUnderANameThatAPageMayOwn() {
        assertRefused(ask(READ, "", "Host: example.com"), 403, "console.allowed.hosts");
    }

    @Test
    void aBrokerThatIsCutOffSendsItsClientsAway() {
        isCutOff = true;

        assertRefused(ask("POST /topics/t/records", "x"), 503, "use another broker");
    }

    @Test
    void aReadHasAtLeastOneRecordAndKeepsToItsBytes() {
        ask("POST /topics/t/records?split=lines", ("x".repeat(100) + "\n").repeat(5));

        assertThat(ask(READ + "&max_bytes=1", "").body()).containsOnlyOnce("offset");
        assertThat(ask(READ + "&max_bytes=250", "").body())
                .contains("\"offset\":1")
                .doesNotContain("\"offset\":2");
        assertThat(ask(READ, "").headers()).containsEntry("Lograft-High-Watermark", "5");
    }

    @Test
    void zerosComeAsBase64AndARecordBeyondTheLimitIsNamed() {
        log.records.add(LogRecord.newBuilder()
                .setValue(ByteString.copyFrom(new byte[RestRecordCheck.RECORD_BYTES_MAX]))
                .build());
        WebResponse largest = ask(READ, "");
        assertThat(largest.status()).isEqualTo(200);
        assertThat(largest.body().length()).isLessThan(2 * RestRecordCheck.RECORD_BYTES_MAX);

        log.records.set(
                0,
                LogRecord.newBuilder()
                        .setValue(ByteString.copyFrom(new byte[RestApi.RENDERED_BYTES_MAX]))
                        .build());
        WebResponse refused = ask(READ, "");
        assertThat(refused.status()).isEqualTo(413);
        assertThat(refused.body()).contains("the record at offset 0");
    }

    @Test
    void aWriteThatTheClusterDoesNotTakeIsCancelled() {
        AtomicBoolean isCancelled = new AtomicBoolean();
        BindableService stalled = new LogServiceGrpc.LogServiceImplBase() {
            @Override
            public StreamObserver<PublishBatchRequest> publishBatch(StreamObserver<PublishBatchResponse> responses) {
                ServerCallStreamObserver<PublishBatchResponse> call =
                        (ServerCallStreamObserver<PublishBatchResponse>) responses;
                call.disableAutoRequest();
                return new StreamObserver<>() {
                    @Override
                    public void onNext(PublishBatchRequest request) {
                        throw new AssertionError("no request was asked for");
                    }

                    @Override
                    public void onError(Throwable cancelled) {
                        isCancelled.set(true);
                    }

                    @Override
                    public void onCompleted() {
                        throw new AssertionError("the stream has not been read");
                    }
                };
            }
        };
        router = routerOf(stalled, Duration.ZERO);

        assertRefused(ask("POST /topics/t/records", "x"), 503, "some may have been written");
        assertThat(isCancelled).isTrue();
    }

    @Test
    void requestsAndTheirFailuresAreCounted() {
        ask("POST /topics/t/records", "x");
        ask("POST /topics/t/records?key=DISK_FULL", "x");

        assertThat(authorizer.requests().metrics())
                .contains(
                        "{protocol=\"rest\",request=\"WriteBody\"} 2", "request=\"WriteBody\",error=\"DISK_FULL\"} 1");
    }

    @Test
    void theOpenApiFileIsServedAndHasTheRoutesAndLimits() {
        assertThat(ask("GET /openapi.json", "").body())
                .contains(RestApi.BODY_BYTES_MAX + " bytes", RestProduceRecords.ITEMS_MAX + " records");
        assertThat(OpenApiFile.operations().filter(operation -> !operation.contains(" /queues/")))
                .containsExactlyElementsOf(routes.stream()
                        .map(route -> route.method() + " " + route.path())
                        .toList());
    }

    @Test
    void theOpenApiFileHasTheParametersOfEachRoute() {
        routes.forEach(OpenApiFile::assertHasParametersOf);
    }

    @ParameterizedTest
    @EnumSource(names = {"JSON", "BINARY"})
    void theExamplesOfTheOpenApiFileAreWritten(RestEmbeddedFormat format) {
        JsonNode content = OpenApiFile.child(
                OpenApiFile.child(OpenApiFile.ROOT, "paths", "/topics/{topic}", "post"),
                "requestBody",
                "content",
                format.mediaType());

        OpenApiFile.assertFits(OpenApiFile.child(content, "schema"), content.get("example"));
        assertThat(ask("POST /topics/t", content.get("example").toString(), "Content-Type: " + format.mediaType())
                        .status())
                .isEqualTo(200);
    }
}
