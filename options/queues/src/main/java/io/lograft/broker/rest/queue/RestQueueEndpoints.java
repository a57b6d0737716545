package io.lograft.broker.rest.queue;

import io.lograft.broker.http.WebResponse;
import io.lograft.broker.rest.JsonBodies;
import io.lograft.broker.rest.RestApiRoute;
import io.lograft.broker.rest.RestEmbeddedFormat;
import io.lograft.broker.rest.RestErrorException;
import io.lograft.broker.rest.RestParameters;
import io.lograft.broker.rest.RestRecordReader;
import io.lograft.broker.rest.RestRequestContext;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.ReceiveOneRequest;
import io.lograft.proto.v1.ReceiveOneResponse;
import io.lograft.proto.v1.SettleOneRequest;
import io.lograft.proto.v1.WorkAction;
import java.util.List;

/**
 * The REST endpoints through which consumers of a queue receive records, and then acknowledge, retry, reject or release
 * them, or renew their acquisition locks. The endpoints keep no state. Each record comes with a receipt that identifies
 * its delivery, so the consumer may report the outcome to any broker.
 */
public final class RestQueueEndpoints {
    public static final List<RestApiRoute> ROUTES = List.of(
            RestApiRoute.post(
                    "Receive", "/queues/{queue}/receive", "topic timeout format", RestQueueEndpoints::receive),
            RestApiRoute.post(
                    "Settle", "/queues/{queue}/settle", "receipt action pause_ms reason", RestQueueEndpoints::settle));

    private static final WebResponse NO_CONTENT = WebResponse.of(204, "application/json", "");

    private RestQueueEndpoints() {}

    private static WebResponse receive(RestRequestContext call) {
        RestParameters given = call.parameters();
        given.addFieldsOf(call.request().content());
        RestEmbeddedFormat format = call.acceptedFormat();
        ReceiveOneRequest.Builder request = ReceiveOneRequest.newBuilder().setQueue(call.name());
        // In the simple API, 0 stands for the default wait. The shortest wait still asks each leader once.
        given.number("timeout", 0, RestRecordReader.WAIT_MS_MAX)
                .ifPresent(waitMs -> request.setMaxWaitMs(Math.max(1, waitMs.intValue())));
        given.all("topic").forEach(topic -> request.addTopics(topic.toStringUtf8()));
        ReceiveOneResponse received = call.invoke(LogServiceGrpc.getReceiveOneMethod(), request.build());
        if (!received.hasRecord()) {
            // The warning names the queue, and a header takes only printable ASCII.
            String warning = received.getWarning().replaceAll("[^ -~]", "?");
            return warning.isEmpty() ? NO_CONTENT : NO_CONTENT.with("Lograft-Warning", warning);
        }
        return JsonBodies.response(200, json -> {
            json.writeStartObject();
            json.writeStringField("receipt", received.getReceipt());
            json.writeNumberField("attempt", received.getAttempt());
            json.writeFieldName("record");
            call.render(json, format, received.getRecord());
            json.writeEndObject();
        });
    }

    private static WebResponse settle(RestRequestContext call) {
        RestParameters given = call.parameters();
        given.addFieldsOf(call.request().content());
        SettleOneRequest.Builder request = SettleOneRequest.newBuilder()
                .setQueue(call.name())
                .setReceipt(given.text("receipt").orElseThrow(() -> RestParameters.missing("receipt")))
                .setAction(action(given.text("action").orElse("")))
                .setReason(given.text("reason").orElse(""));
        given.number("pause_ms", 0, Long.MAX_VALUE).ifPresent(request::setPauseMs);
        call.invoke(LogServiceGrpc.getSettleOneMethod(), request.build());
        return WebResponse.of(200, "application/json", "{}\n");
    }

    private static WorkAction action(String word) {
        return switch (word) {
            case "ack" -> WorkAction.WORK_ACTION_ACK;
            case "retry" -> WorkAction.WORK_ACTION_RETRY;
            case "reject" -> WorkAction.WORK_ACTION_REJECT;
            case "renew" -> WorkAction.WORK_ACTION_RENEW;
            case "release" -> WorkAction.WORK_ACTION_UNTRIED;
            default -> throw RestErrorException.invalid("action must be ack, retry, reject, renew or release");
        };
    }
}
