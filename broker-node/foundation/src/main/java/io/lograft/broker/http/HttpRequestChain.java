package io.lograft.broker.http;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.QuotaUsedUpException;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.broker.usage.RequestMeters;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps that the requests of every {@link HttpApi} pass: the check of the origin, the sign-in, the memory
 * budgets, the metrics, and the translation of failures into responses. Thread-safe.
 */
final class HttpRequestChain {
    private static final Logger LOG = LoggerFactory.getLogger(HttpRequestChain.class);
    private static final int LOGGED_CHARS_MAX = 500;

    private record RefusalKind(String routeName, ErrorCode code, int status) {}

    private final RequestMeters meters;
    private final BrokerResourcePools budgets;
    private final Map<RefusalKind, Long> refusalCounts = new ConcurrentHashMap<>();

    HttpRequestChain(RequestMeters meters, BrokerResourcePools budgets) {
        this.meters = meters;
        this.budgets = budgets;
    }

    LimitRejectionCounter limitRefusals() {
        return budgets.refusals();
    }

    /** Runs the steps that need no caller around the handler. Throws only for a bug. */
    WebResponse serve(HttpApi api, String routeName, WebRequest request, HttpRouter.Handler handler) {
        long startNs = System.nanoTime();
        RequestMeters.Kind kind = meters.ofHttp(api.protocol(), routeName);
        kind.arrived();
        try {
            WebResponse response = respond(api, request, handler);
            response.failure().ifPresent(failure -> kind.failed(failure.code().name()));
            if (api.carriesRecords()) {
                response.failure().ifPresentOrElse(kind::refused, kind::served);
                response.failure().ifPresent(failure -> log(routeName, request.link(), response.status(), failure));
            }
            return response.with(api.headers()).with("X-Content-Type-Options", "nosniff");
        } catch (RuntimeException bug) {
            kind.failed(ErrorCode.INTERNAL.name());
            throw bug;
        } finally {
            kind.took(System.nanoTime() - startNs);
        }
    }

    private static WebResponse respond(HttpApi api, WebRequest request, HttpRouter.Handler handler) {
        Failure failure;
        try {
            api.checkOrigin(request);
            return handler.serve(request);
        } catch (RequestFailedException refused) {
            failure = refused.refusal();
        } catch (QuotaUsedUpException usedUp) {
            failure = HttpFailures.withHeader(
                    HttpFailures.withStatus(new Failure(ErrorCode.BUSY, usedUp.getMessage()), 429),
                    "Retry-After",
                    Math.ceilDiv(usedUp.delayMs(), 1_000));
        } catch (RuntimeException thrown) {
            failure = api.failureOf(thrown).orElseThrow(() -> thrown);
        }
        return api.errorResponse(failure).reporting(failure);
    }

    /** Authenticates the sender, and runs the endpoint within the budgets. Only then is a body decompressed. */
    WebResponse signInAndServe(
            HttpApi api,
            String routeName,
            WebRequest request,
            List<String> variables,
            HttpBodyMemoryBudget bodies,
            HttpRouter.Endpoint endpoint) {
        Caller caller = api.signIn(request, routeName);
        Tenant tenant = Tenant.of(caller.identity());
        HttpResponseMemoryLimiter unread = new HttpResponseMemoryLimiter(budgets, api, tenant);
        // This comes before the work, so that no change is made without a response.
        unread.checkRoom();
        try (TenantFairSharePool.Lease memory = bodies.largeBytes().lease(tenant);
                HttpWorkTimer timer = new HttpWorkTimer(caller)) {
            WebRequest plain = new HttpBodyDecompressor(bodies, memory, budgets.refusals()).decompress(request, timer);
            return unread.count(request, endpoint.serve(new HttpCall(plain, variables, caller, unread::checkRoom)));
        }
    }

    /** Counts and logs a request that was refused before its body had arrived. In every API it gets a line of text. */
    WebResponse refuseUnread(HttpApi api, String routeName, WebRequest.Link link, Failure failure) {
        RequestMeters.Kind kind = meters.ofHttp(api.protocol(), routeName);
        kind.arrived();
        kind.failed(failure.code().name());
        WebResponse response = WebResponse.refusal(failure).reporting(failure);
        log(routeName, link, response.status(), failure);
        return response.with("X-Content-Type-Options", "nosniff");
    }

    /** Logs the 1st, 2nd, 4th refusal of a kind and so on, because shippers repeat a request without end. */
    private void log(String routeName, WebRequest.Link link, int status, Failure failure) {
        long count = refusalCounts.merge(new RefusalKind(routeName, failure.code(), status), 1L, Long::sum);
        if (Long.bitCount(count) == 1) {
            String message = HttpFailures.message(failure);
            LOG.info(
                    "the HTTP request {} from {} got status {}: {}; such refusals so far: {}",
                    routeName,
                    link.host(),
                    status,
                    TerminalEscaper.escapeLine(message.substring(0, Math.min(message.length(), LOGGED_CHARS_MAX))),
                    count);
        }
    }
}
