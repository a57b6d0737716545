package io.lograft.broker.http;

import io.lograft.broker.access.Caller;
import java.util.List;

/**
 * A request that has passed the {@link HttpRequestChain}.
 *
 * @param request with its body decompressed
 * @param variables the values of the route's path variables, in order
 * @param checkResponseBudget refuses the request if its caller leaves too many responses unread. The chain has run it
 *     already, so only an endpoint that has waited since then needs it
 */
public record HttpCall(WebRequest request, List<String> variables, Caller caller, Runnable checkResponseBudget) {}
