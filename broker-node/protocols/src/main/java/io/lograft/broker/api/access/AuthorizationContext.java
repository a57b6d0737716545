package io.lograft.broker.api.access;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.Failure;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The authorization state of one gRPC call on the broker. The called method's {@link RpcAccessRule} uses this context
 * to check the caller's permissions. If only some items of a request are denied, the context returns an error to the
 * client for each of them.
 *
 * <p>Owned by: the call's network, authentication and timer callbacks, which run one at a time. In addition, the thread
 * that sends a response may call {@link #transformResponse}.
 */
public final class AuthorizationContext<R> {
    private final RenewableCaller sender;
    private final Consumer<R> client;
    private final Set<Resource> read = new HashSet<>();
    private Optional<String> producerName = Optional.empty();
    private AclEvaluator lastCheckedAcls;
    private volatile UnaryOperator<R> responseTransform = UnaryOperator.identity();

    AuthorizationContext(Caller caller, Consumer<R> client) {
        this(RenewableCaller.of(caller), client);
    }

    AuthorizationContext(RenewableCaller sender, Consumer<R> client) {
        this.sender = sender;
        this.client = client;
        sender.onRightsChanged(() -> lastCheckedAcls = null);
    }

    public Caller caller() {
        return sender.current();
    }

    RenewableCaller sender() {
        return sender;
    }

    /** Ends the call unless the caller has this permission. */
    public void require(Operation operation, Resource resource) {
        caller().authorize(operation, resource).ifPresent(RequestFailedException::raise);
    }

    /** Ends the call unless the caller has this permission. For changes: the audit log includes the request. */
    public void require(Operation operation, Resource resource, Object request) {
        caller().authorize(operation, resource, () -> GrpcAuditFormatter.of(request))
                .ifPresent(RequestFailedException::raise);
    }

    /**
     * Records that the call keeps reading this resource without further requests, so that it ends if the permission is
     * revoked.
     */
    public void trackRead(Resource resource) {
        if (caller().authorizer().isEnforcing()) {
            read.add(resource);
        }
    }

    /**
     * Authorizes a producer name, which only the first request of a stream carries. The call ends if that permission is
     * revoked.
     */
    void writesAs(String name) {
        caller().authorizeProducer(name).ifPresent(RequestFailedException::raise);
        producerName = producerName.or(() -> Optional.of(name));
    }

    /** Sends a response without involving the service. This ends a call that has a single response. */
    void respond(R response) {
        client.accept(response);
    }

    /**
     * Authorizes the items of a request one by one. The response must have one result for each item, in order.
     *
     * @param refused gives the result of a denied item, which the service will not see
     * @return the allowed items; if all are denied, the response is sent at once
     */
    <I, O> List<I> authorizeEach(
            List<I> items,
            Function<I, Optional<O>> refused,
            Function<R, List<O>> results,
            Function<List<O>, R> response) {
        List<Optional<O>> denials = items.stream().map(refused).toList();
        List<I> allowed = IntStream.range(0, items.size())
                .filter(at -> denials.get(at).isEmpty())
                .mapToObj(items::get)
                .toList();
        if (allowed.size() < items.size()) {
            responseTransform = served -> {
                Iterator<O> rest = results.apply(served).iterator();
                return response.apply(denials.stream()
                        .map(result -> result.orElseGet(rest::next))
                        .toList());
            };
            if (allowed.isEmpty()) {
                respond(response.apply(List.of()));
            }
        }
        return allowed;
    }

    void setResponseTransform(UnaryOperator<R> change) {
        responseTransform = change;
    }

    /** Applies to the service's response the changes that authorization requires, such as adding the denied items. */
    R transformResponse(R served) {
        return responseTransform.apply(served);
    }

    /** Checks the credentials and permissions again, and returns a failure if the call must end. */
    Optional<Failure> recheck() {
        AclEvaluator now = caller().authorizer().acls();
        boolean haveAclsChanged = !now.equals(lastCheckedAcls);
        lastCheckedAcls = now;
        return caller().authorizer()
                .checkCredentials(caller().identity())
                .or(() -> haveAclsChanged ? revokedPermission() : Optional.empty());
    }

    private Optional<Failure> revokedPermission() {
        return read.stream()
                .flatMap(resource -> caller().authorize(Operation.READ, resource).stream())
                .findFirst()
                .or(() -> producerName.flatMap(caller()::authorizeProducer));
    }
}
