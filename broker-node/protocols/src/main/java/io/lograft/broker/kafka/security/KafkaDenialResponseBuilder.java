package io.lograft.broker.kafka.security;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * Builds the error responses for denied Kafka requests, or for their denied items. Kafka's library provides the layout
 * for each request type.
 */
public final class KafkaDenialResponseBuilder {
    private KafkaDenialResponseBuilder() {}

    /** Converts the request to the class of Kafka's library that can validate it and build its error response. */
    static AbstractRequest parsed(KafkaRequestContext call, ApiMessage request) {
        return AbstractRequest.parseRequest(
                        call.api(), call.version(), MessageUtil.toByteBufferAccessor(request, call.version()))
                .request;
    }

    /** Returns a response that fails every item of the request. */
    public static ApiMessage of(KafkaRequestContext call, ApiMessage request, Failure why) {
        Errors error = why.code() == ErrorCode.UNKNOWN_TOPIC
                ? KafkaErrors.ofUnknownTopicId(request)
                : KafkaErrors.of(call.api(), why.code());
        ApiMessage denial = parsed(call, request)
                .getErrorResponse(0, error.exception(why.message()))
                .data();
        // The library leaves the message out of these two.
        if (denial instanceof DeleteTopicsResponseData deletions) {
            deletions.responses().forEach(each -> each.setErrorMessage(why.message()));
        } else if (denial instanceof DeleteGroupsResponseData deletions) {
            deletions.results().forEach(each -> each.setErrorMessage(why.message()));
        }
        return denial;
    }

    /** Removes the denied items from the request, and adds their errors to its response. */
    @SuppressWarnings("unchecked") // A copy has the class of its original, and an answer that of its request.
    public static <Q extends ApiMessage, I, R extends ApiMessage, O extends Message> void authorizeEach(
            KafkaRequestContext call,
            Function<Q, Collection<I>> items,
            Function<I, Optional<Failure>> authorize,
            Function<R, Collection<O>> results) {
        Q request = call.request();
        List<I> requested = List.copyOf(items.apply(request));
        List<Optional<Failure>> decisions = requested.stream().map(authorize).toList();
        if (decisions.stream().allMatch(Optional::isEmpty)) {
            return;
        }
        items.apply(request).clear();
        Q empty = (Q) request.duplicate();
        List<O> denials = new ArrayList<>();
        for (int at = 0; at < requested.size(); at++) {
            Q holder = decisions.get(at).isEmpty() ? request : (Q) empty.duplicate();
            // Kafka's collections take no item that another one has held.
            items.apply(holder)
                    .add(requested.get(at) instanceof Message item ? (I) item.duplicate() : requested.get(at));
            decisions
                    .get(at)
                    .ifPresent(why -> results.apply((R) of(call, holder, why))
                            .forEach(denial -> denials.add((O) denial.duplicate())));
        }
        call.amend((R response) -> results.apply(response).addAll(denials));
    }
}
