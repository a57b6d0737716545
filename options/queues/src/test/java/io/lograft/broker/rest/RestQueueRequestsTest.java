package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.api.access.RpcAccessRules;
import io.lograft.broker.api.queue.QueueAccessRules;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.rest.queue.RestQueueEndpoints;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.ReceiveOneRequest;
import io.lograft.proto.v1.SettleOneRequest;
import io.lograft.proto.v1.WorkAction;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The routes for queues, before a scripted simple API. */
final class RestQueueRequestsTest extends RestApiRig {
    @Override
    List<RestApiRoute> addedRoutes() {
        return RestQueueEndpoints.ROUTES;
    }

    @Override
    RpcAccessRules accessRules() {
        RpcAccessRules rules = new RpcAccessRules();
        QueueAccessRules.addTo(rules);
        return rules;
    }

    @Test
    void aQueueTakesItsParametersFromTheQueryOrTheBody() {
        assertThat(ask("POST /queues/a%2Fb+c/receive?timeout=9", "{'topic':['t','u']}")
                        .status())
                .isEqualTo(204);
        log.records.add(LogRecord.getDefaultInstance());
        assertThat(ask("POST /queues/q/receive", "").body()).startsWith(quoted("{'receipt':'held','attempt':1,"));
        assertThat(ask("POST /queues/q/settle?action=retry", "{'receipt':'held','pause_ms':5}")
                        .status())
                .isEqualTo(200);
        assertThat(ask("POST /queues/q/settle?action=ack&receipt=old", "").status())
                .isEqualTo(409);

        assertThat(log.requests)
                .contains(
                        ReceiveOneRequest.newBuilder()
                                .setQueue("a/b+c")
                                .addTopics("t")
                                .addTopics("u")
                                .setMaxWaitMs(9)
                                .build(),
                        SettleOneRequest.newBuilder()
                                .setQueue("q")
                                .setReceipt("held")
                                .setAction(WorkAction.WORK_ACTION_RETRY)
                                .setPauseMs(5)
                                .build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Größe 😀", "Gr\\u00f6ße \\ud83d\\ude00"})
    void aReasonInTheBodyKeepsItsCharacters(String sent) {
        ask("POST /queues/q/settle", "{'receipt':'held','action':'reject','reason':'" + sent + "'}");

        assertThat(log.requests)
                .singleElement()
                .extracting(request -> ((SettleOneRequest) request).getReason())
                .isEqualTo("Größe 😀");
    }

    /** The simple API then releases the record, which would otherwise wait for its lease to end. */
    @Test
    @Timeout(60)
    void aWorkerThatLeavesCancelsItsCall() {
        hasLeft = true;

        assertThat(ask("POST /queues/endless/receive", "").status()).isEqualTo(204);
    }

    @Test
    void aWorkerMayAskWithoutWaiting() {
        assertThat(ask("POST /queues/q/receive?timeout=0", "").status()).isEqualTo(204);
        assertThat(((ReceiveOneRequest) log.requests.getFirst()).getMaxWaitMs()).isOne();
    }

    @Test
    void theTextFormatReturnsWhatLooksLikeJsonAsAString() {
        ask("POST /topics/t/records?key=1234567890123456789&header=raw=%FE", "null");

        assertThat(ask("POST /queues/q/receive?format=text", "").body())
                .contains(quoted("'key':'1234567890123456789','value':'null','headers':"
                        + "[{'key':'raw','value':'/g==','value_format':'binary'}]"));
    }

    @Test
    void aRecordThatIsTooLargeForAResponseIsNamed() {
        log.records.add(LogRecord.newBuilder()
                .setValue(ByteString.copyFrom(new byte[RestApi.RENDERED_BYTES_MAX]))
                .build());

        WebResponse refused = ask("POST /queues/q/receive", "");

        assertThat(refused.status()).isEqualTo(413);
        assertThat(refused.body()).contains("the record at offset 0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST /queues/q/settle?action=ack    | 400 | receipt is missing
            POST /queues/q/settle?receipt=r     | 400 | action must be
            GET /queues/q/receive               | 405 | only POST
            """)
    void aWrongRequestNamesItsMistake(String line, int status, String cause) {
        assertRefused(ask(line, ""), status, cause);
    }

    @Test
    void aMessageQuotesTheBodyInItsOwnCharacters() {
        assertRefused(ask("POST /queues/q/settle", "{'größe':1}"), 400, "unknown parameter 'größe'");
        assertRefused(ask("POST /queues/q/settle", "{'gr\\u00f6\\u00dfe':1}"), 400, "unknown parameter 'größe'");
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
    void theOpenApiFileHasAllRoutesWithTheirParameters() {
        assertThat(OpenApiFile.operations())
                .containsExactlyElementsOf(routes.stream()
                        .map(route -> route.method() + " " + route.path())
                        .toList());
        RestQueueEndpoints.ROUTES.forEach(OpenApiFile::assertHasParametersOf);
    }
}
