package io.lograft.broker.rest;

import io.grpc.MethodDescriptor;
import io.lograft.broker.access.Caller;
import io.lograft.broker.api.access.LocalCalls;
import io.lograft.broker.http.WebRequest;
import java.util.List;

/**
 * A request whose sender and route are known.
 *
 * @param variables the parts of the path that the route leaves open, in their order
 */
record RoutedRequest(
        WebRequest request, List<String> variables, RestParameters parameters, Caller caller, LocalCalls services) {

    /** The topic or the queue. */
    String name() {
        return variables.getFirst();
    }

    EmbeddedFormat acceptedFormat() {
        return EmbeddedFormat.ofAccepted(String.join(",", request.values("Accept")));
    }

    <Q, R> R ask(MethodDescriptor<Q, R> method, Q question) {
        return stream(method, List.of(question)).getFirst();
    }

    <Q, R> List<R> stream(MethodDescriptor<Q, R> method, List<Q> requests) {
        return services.call(caller, method, requests, request.link().hasInputEnded());
    }
}
