package io.lograft.broker.api.access;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.broker.access.AuditLogger;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.transport.SerializedGrpcResponse;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;

/**
 * Specifies the required permissions, the response filter and the quota of one gRPC method. Built once in
 * {@link RpcAccessRules}, and read-only afterwards.
 */
public final class RpcAccessRule<Q, R> {
    /** The callers that may begin a call. */
    enum Audience {
        ANYBODY,
        SIGNED_IN,
        BROKERS,
        NOBODY
    }

    /** The most items in a repeated field. No service accepts more, and denying an item costs more than sending it. */
    private static final int ITEMS_MAX = 100_000;

    private final Audience audience;
    private final List<BiFunction<AuthorizationContext<R>, Q, Q>> steps = new ArrayList<>();
    private BiFunction<Caller, R, R> visible = (caller, response) -> response;
    private Optional<R> throttleNotice = Optional.empty();
    private boolean isExemptFromConnectionLimits;
    private Quota.Kind quota = Quota.Kind.REQUEST_PERCENTAGE;
    private ToIntBiFunction<ClusterImage, Q> cost = (image, request) -> 0;

    RpcAccessRule(Audience audience) {
        this.audience = audience;
    }

    /** Adds a step that returns the allowed part of a request, or throws {@link RequestFailedException}. */
    RpcAccessRule<Q, R> filtersRequest(BiFunction<AuthorizationContext<R>, Q, Q> step) {
        steps.add(step);
        return this;
    }

    public RpcAccessRule<Q, R> checks(BiConsumer<AuthorizationContext<R>, Q> check) {
        return filtersRequest((call, request) -> {
            check.accept(call, request);
            return request;
        });
    }

    public RpcAccessRule<Q, R> onCluster(Operation operation) {
        return checks((call, request) -> call.require(operation, Resource.CLUSTER, request));
    }

    RpcAccessRule<Q, R> onTopic(Operation operation, Function<Q, String> topic) {
        return checks((call, request) -> call.require(operation, Resource.topic(topic.apply(request)), request));
    }

    public RpcAccessRule<Q, R> onGroup(Operation operation, Function<Q, String> group) {
        return checks((call, request) -> call.require(operation, Resource.group(group.apply(request))));
    }

    RpcAccessRule<Q, R> onTransactionalId(Operation operation, Function<Q, String> id) {
        return checks((call, request) -> call.require(operation, Resource.transactionalId(id.apply(request))));
    }

    /** Sets the filter that removes from each response what the caller may not see. */
    public RpcAccessRule<Q, R> filtersResponse(BiFunction<Caller, R, R> part) {
        visible = part;
        return this;
    }

    /** Sets the response that notifies a streaming client that it is being throttled. */
    RpcAccessRule<Q, R> sendsWhileThrottled(R response) {
        throttleNotice = Optional.of(response);
        return this;
    }

    Optional<R> throttleNotice() {
        return throttleNotice;
    }

    /** Marks a call by which an operator finds a limit on connections or lifts it. That limit does not refuse it. */
    RpcAccessRule<Q, R> exemptFromConnectionLimits() {
        isExemptFromConnectionLimits = true;
        return this;
    }

    boolean isExemptFromConnectionLimits() {
        return isExemptFromConnectionLimits;
    }

    RpcAccessRule<Q, R> writesRecords() {
        quota = Quota.Kind.PRODUCER_BYTE_RATE;
        cost = (image, request) -> ((Message) request).getSerializedSize();
        return this;
    }

    public RpcAccessRule<Q, R> readsRecords() {
        quota = Quota.Kind.CONSUMER_BYTE_RATE;
        return this;
    }

    public RpcAccessRule<Q, R> changesMetadata() {
        return changesMetadata((image, request) -> 1);
    }

    RpcAccessRule<Q, R> changesMetadata(ToIntBiFunction<ClusterImage, Q> mutations) {
        quota = Quota.Kind.CONTROLLER_MUTATION_RATE;
        cost = mutations;
        return this;
    }

    Audience audience() {
        return audience;
    }

    boolean returnsRecords() {
        return quota == Quota.Kind.CONSUMER_BYTE_RATE;
    }

    /**
     * Returns the quota that throttles requests. A consumer's stream is throttled on its responses instead, because its
     * commits and releases must not wait.
     */
    Quota.Kind quotaOfRequests(MethodDescriptor<Q, R> method) {
        return returnsRecords() && !method.getType().serverSendsOneMessage() ? Quota.Kind.REQUEST_PERCENTAGE : quota;
    }

    /** Throws {@link RequestFailedException} if the caller is not in the method's audience. */
    void admit(Caller caller) {
        if (audience == Audience.NOBODY) {
            refuse(caller, "has no rule that says who may call it");
        }
        if (audience == Audience.BROKERS && !caller.identity().isBroker()) {
            refuse(caller, "is only for brokers, and " + caller.identity().principal() + " has no broker certificate");
        }
    }

    static void refuse(Caller caller, String why) {
        String reason = caller.request() + " " + why;
        caller.authorizer()
                .audit()
                .write(AuditLogger.Event.DENIED, caller.identity(), "request", caller.request(), "reason", reason);
        throw new RequestFailedException(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, reason);
    }

    /**
     * Authorizes a request, charges the quota, and returns the allowed part. An undecoded request is returned
     * unchanged: relayed bytes are authorized by their target broker, and a malformed request ends its call.
     */
    Q authorize(AuthorizationContext<R> call, Q request) {
        if (!(request instanceof Message message)) {
            return request;
        }
        Caller caller = call.caller();
        Q passed = request;
        if (caller.authorizer().mode() != SecurityMode.OPEN) {
            if (audience != Audience.BROKERS) {
                checkCounts(message);
            }
            for (BiFunction<AuthorizationContext<R>, Q, Q> step : steps) {
                passed = step.apply(call, passed);
            }
        }
        if (caller.quota(quota).isPresent()) {
            caller.charge(quota, cost.applyAsInt(caller.authorizer().image(), passed));
        }
        return passed;
    }

    private static void checkCounts(Message request) {
        for (Descriptors.FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (field.isRepeated() && request.getRepeatedFieldCount(field) > ITEMS_MAX) {
                throw new RequestFailedException(
                        ErrorCode.INVALID_REQUEST, field.getName() + " has more than " + ITEMS_MAX + " items");
            }
        }
    }

    R prepareResponse(AuthorizationContext<R> call, R served) {
        Caller caller = call.caller();
        if (returnsRecords()) {
            caller.charge(quota, SerializedGrpcResponse.sizeOf(served));
        }
        R response = call.transformResponse(served);
        return caller.authorizer().isEnforcing() && !caller.identity().isBroker()
                ? visible.apply(caller, response)
                : response;
    }
}
