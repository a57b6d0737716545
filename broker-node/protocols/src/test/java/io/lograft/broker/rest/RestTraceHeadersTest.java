package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.validation.ProduceRules;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RestTraceHeadersTest extends RestApiRig {
    private static final String POST = "POST /topics/t/records";
    private static final String CONTEXT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    private static final String PARENT = "traceparent: " + CONTEXT;
    private static final String KEPT = "traceparent=" + CONTEXT;

    @Test
    void everyRouteKeepsTheContextWithoutAParameter() {
        ask(POST + "?split=lines", "a\nb", PARENT, "TraceState: a=1", "tracestate: b=2");
        ask("POST /topics/t", "{'records':[{'value':1}]}", JSON, PARENT, "tracestate: a=1,b=2");
        ask("POST /topics/t/partitions/1", "{'records':[{}]}", BINARY, PARENT, "tracestate: a=1,b=2");

        assertThat(headers()).hasSize(4).containsOnly(KEPT + " tracestate=a=1,b=2");
    }

    @Test
    void aRecordsOwnParentStaysAndGetsNoForeignState() {
        String batch = "{'records':[{'headers':[{'key':'traceparent','value':'own'}]},{'value':2}]}";

        ask("POST /topics/t", batch, JSON, PARENT, "tracestate: a=1");
        ask(POST + "?header=TraceParent=own", "x", PARENT, "tracestate: a=1");

        assertThat(headers()).containsExactly("traceparent=own", KEPT + " tracestate=a=1", "TraceParent=own");
    }

    @Test
    void headersThatTheAddressNamesAreKeptOnceAndAsTheyCame() {
        ask(POST + "?keep_header=trace*", "x", PARENT, "tracestate: a=1");
        ask(POST + "?keep_header=tracestate", "x", PARENT, "tracestate: a=1");
        ask(POST + "?keep_header=*", "x", "traceparent: odd");

        assertThat(headers()).containsExactly(KEPT + " tracestate=a=1", "tracestate=a=1 " + KEPT, "traceparent=odd");
    }

    @Test
    void theAddressCanDropTheContext() {
        assertRefused(ask(POST + "?trace_headers=no", "x"), 400, "keep, drop");
        ask(POST + "?trace_headers=drop", "x", PARENT);

        assertThat(headers()).containsExactly("");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ä",
                CONTEXT + "-more",
                CONTEXT + "," + CONTEXT,
                "ff-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
                "00-0AF7651916CD43DD8448EB211C80319C-b7ad6b7169203331-01",
                "00-00000000000000000000000000000000-b7ad6b7169203331-01",
                "00-0af7651916cd43dd8448eb211c80319c-0000000000000000-01"
            })
    void aMalformedParentIsIgnoredWithItsState(String parent) {
        ask(POST, "x", "traceparent: " + parent, "tracestate: a=1");

        assertThat(headers()).containsExactly("");
    }

    @Test
    void aRepeatedParentIsIgnoredAndALaterVersionIsKept() {
        String later = "01" + CONTEXT.substring(2) + "-more";

        ask(POST, "x", PARENT, PARENT);
        ask(POST, "x", "traceparent: " + later);

        assertThat(headers()).containsExactly("", "traceparent=" + later);
    }

    @Test
    void aStateThatIsTooLongOrNoTextIsLeftOut() {
        ask(POST, "x", PARENT, "tracestate: a=" + "1".repeat(511));
        ask(POST, "x", PARENT, "tracestate: a=ä");

        assertThat(headers()).containsExactly(KEPT, KEPT);
    }

    @Test
    void aRecordAtALimitIsWrittenWithoutTheContext() {
        topic = topicWith(ProduceRules.of(1_000));
        ask(POST + "?split=lines", "x".repeat(900) + "\n" + "x".repeat(800), PARENT);
        assertThat(headers()).containsExactly("", KEPT);

        topic = topicWith(ProduceRules.of(1 << 20));
        String full = String.join(",", Collections.nCopies(RestProduceRecords.HEADERS_MAX, "{'key':'a'}"));
        ask("POST /topics/t", "{'records':[{'headers':[" + full + "]}]}", JSON, PARENT);
        assertThat(log.records.getLast().getHeadersCount()).isEqualTo(RestProduceRecords.HEADERS_MAX);
    }

    @Test
    void aShippersLargeBatchDoesNotGrow() {
        ask(POST + "?split=lines", "x\n".repeat(RestTraceHeaders.RECORDS_MAX), PARENT);
        ask(POST + "?split=lines", "x\n".repeat(RestTraceHeaders.RECORDS_MAX + 1), PARENT);

        assertThat(Collections.frequency(headers(), KEPT)).isEqualTo(RestTraceHeaders.RECORDS_MAX);
        assertThat(Collections.frequency(headers(), "")).isEqualTo(RestTraceHeaders.RECORDS_MAX + 1);
    }

    /** Returns the headers of each written record, separated by spaces. */
    private List<String> headers() {
        return log.records.stream()
                .map(record -> record.getHeadersList().stream()
                        .map(header -> header.getKey() + "=" + header.getValue().toStringUtf8())
                        .toList())
                .map(pairs -> String.join(" ", pairs))
                .toList();
    }
}
