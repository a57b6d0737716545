package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.grpc.MethodDescriptor;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.api.access.InProcessGrpcInvoker;
import io.lograft.broker.http.WebRequest;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.LogRecord;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * A request to the REST API, with its authenticated caller and the parameters of its matched route.
 *
 * @param variables the values of the route's path variables, in order
 * @param memory reserves heap bytes until the response is built, or throws {@link RequestFailedException}
 */
public record RestRequestContext(
        WebRequest request,
        List<String> variables,
        RestParameters parameters,
        Caller caller,
        InProcessGrpcInvoker services,
        IntConsumer memory) {

    /** A record is on the heap as bytes, as a string and as a part of the response. */
    private static final int COPIES_IN_RESPONSE = 3;

    /** The topic or the queue. */
    public String name() {
        return variables.getFirst();
    }

    /** The partition that the path names, if the route has one. */
    Optional<Integer> partition() {
        return variables.stream().skip(1).findFirst().map(text ->
                (int) RestParameters.number("partition", text, 0, Integer.MAX_VALUE));
    }

    public RestEmbeddedFormat acceptedFormat() {
        return parameters
                .choice("format", RestEmbeddedFormat.class)
                .orElseGet(() -> RestEmbeddedFormat.ofAccepted(String.join(",", request.values("Accept"))));
    }

    /** Writes a record. Compression lets other clients write far larger ones than a response may have. */
    public void render(JsonGenerator json, RestEmbeddedFormat format, LogRecord record) throws IOException {
        if (record.getSerializedSize() > RestApi.RENDERED_BYTES_MAX) {
            throw new RequestFailedException(
                    ErrorCode.RECORD_TOO_LARGE,
                    "the record at offset " + record.getOffset() + " of " + record.getTopic() + "-"
                            + record.getPartition() + " has " + record.getSerializedSize()
                            + " bytes, and a response may have " + RestApi.RENDERED_BYTES_MAX
                            + "; read it with another client");
        }
        memory.accept(COPIES_IN_RESPONSE * record.getSerializedSize());
        format.write(json, record);
    }

    public <Q, R> R invoke(MethodDescriptor<Q, R> method, Q message) {
        return stream(method, List.of(message)).getFirst();
    }

    <Q, R> List<R> stream(MethodDescriptor<Q, R> method, List<Q> requests) {
        return services.call(caller, method, requests, request.link().hasInputEnded());
    }
}
