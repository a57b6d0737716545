package io.lograft.broker.api.access;

import io.grpc.stub.StreamObserver;
import io.lograft.access.AccessEntry;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.access.AclNearMissFinder;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.TokenGroups;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.metadata.access.Subnet;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AlterAccessRequest;
import io.lograft.proto.v1.AlterAccessResponse;
import io.lograft.proto.v1.BrokerProtection;
import io.lograft.proto.v1.DescribeAccessRequest;
import io.lograft.proto.v1.DescribeAccessResponse;
import io.lograft.proto.v1.DescribeSecurityRequest;
import io.lograft.proto.v1.DescribeSecurityResponse;
import io.lograft.proto.v1.ExplainAccessRequest;
import io.lograft.proto.v1.ExplainAccessResponse;
import io.lograft.proto.v1.SecurityServiceGrpc;
import io.lograft.proto.v1.UseConsoleSessionRequest;
import io.lograft.proto.v1.UseConsoleSessionResponse;
import io.lograft.wire.AccessItems;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves the gRPC {@code SecurityService}, which manages users, ACLs and quotas. Requires {@link GrpcAuthInterceptor}
 * in front of it. Thread-safe.
 */
public final class SecurityServiceApi extends SecurityServiceGrpc.SecurityServiceImplBase {
    private static final String FREE_NAME = "no ACL guards this name, so a named producer may use it";

    private final BrokerAuthorizer authorizer;
    private final UserAclQuotaChangeService changes;
    private final FreshMetadataBarrier barrier;
    private final Supplier<CompletableFuture<List<BrokerProtection>>> brokerProtections;
    private final Function<UseConsoleSessionRequest, UseConsoleSessionResponse> consoleSessions;

    /** Creates the service. The supplier queries each live broker for its security settings. */
    public SecurityServiceApi(
            BrokerAuthorizer authorizer,
            UserAclQuotaChangeService changes,
            FreshMetadataBarrier barrier,
            Supplier<CompletableFuture<List<BrokerProtection>>> brokerProtections,
            Function<UseConsoleSessionRequest, UseConsoleSessionResponse> consoleSessions) {
        this.consoleSessions = consoleSessions;
        this.authorizer = authorizer;
        this.changes = changes;
        this.barrier = barrier;
        this.brokerProtections = brokerProtections;
    }

    @Override
    public void alterAccess(AlterAccessRequest request, StreamObserver<AlterAccessResponse> client) {
        List<AccessEntry> put = valid(() -> AccessItems.entries(request.getPutList()));
        List<AccessEntry> remove = valid(() -> AccessItems.entries(request.getRemoveList()));
        if (put.isEmpty() && remove.isEmpty()) {
            GrpcUnaryResponder.respond(client, AlterAccessResponse.getDefaultInstance());
            return;
        }
        GrpcUnaryResponder.respondLater(
                client,
                changes.alter(GrpcCallerContext.current().orElseThrow(), put, remove)
                        .thenApply(reply ->
                                GrpcUnaryResponder.unlessRefused(reply, AlterAccessResponse.getDefaultInstance())));
    }

    @Override
    public void describeAccess(DescribeAccessRequest request, StreamObserver<DescribeAccessResponse> client) {
        authorizer.lackOfMetadata().ifPresent(RequestFailedException::raise);
        if (!request.getRequireCurrent()) {
            GrpcUnaryResponder.respond(client, entries());
            return;
        }
        GrpcUnaryResponder.respondLater(client, barrier.pass().handle((passed, failure) -> {
            if (failure != null) {
                throw new RequestFailedException(
                        ErrorCode.CONTROLLER_UNAVAILABLE,
                        "no controller confirmed that this broker's metadata is current");
            }
            return entries();
        }));
    }

    private DescribeAccessResponse entries() {
        DescribeAccessResponse.Builder response = DescribeAccessResponse.newBuilder();
        for (AccessEntry entry : authorizer.image().access().values()) {
            response.addItems(
                    AccessItems.item(entry instanceof StoredPassword password ? password.withoutSecrets() : entry));
        }
        return response.build();
    }

    @Override
    public void explainAccess(ExplainAccessRequest request, StreamObserver<ExplainAccessResponse> client) {
        authorizer.lackOfMetadata().ifPresent(RequestFailedException::raise);
        Caller caller = GrpcCallerContext.current().orElseThrow();
        String host = request.getHost().isEmpty() ? caller.identity().host() : address(request.getHost());
        CallerIdentity who =
                isAbout(caller.identity(), request) ? caller.identity() : valid(() -> explainedUser(request, host));
        // The ACLs that nearly apply may be those of others.
        boolean seesAllAcls = caller.may(Operation.DESCRIBE, Resource.CLUSTER);
        Operation operation = valid(() -> Operation.parse(request.getOperation()));
        Resource resource = valid(() -> Resource.parse(request.getResource()));
        AclEvaluator acls = authorizer.acls();
        AclEvaluator.AclDecision decision = acls.decide(who, operation, resource);
        boolean isFreeName = resource.type() == Resource.Type.TRANSACTIONAL_ID
                && operation == Operation.WRITE
                && decision.basis() == AclEvaluator.Basis.RULES
                && acls.producerNames().guarding(who, resource.name()).isEmpty();
        // A name that is free for named producers is still denied as a transactional id.
        String reason = isFreeName && !decision.isAllowed()
                ? "no ACL allows transactions with this id; but " + FREE_NAME
                : decision.reason();
        GrpcUnaryResponder.respond(
                client,
                ExplainAccessResponse.newBuilder()
                        .setAllowed(decision.isAllowed())
                        .setEnforced(authorizer.isEnforcing())
                        .setReason(reason)
                        .setSuperUser(decision.basis() == AclEvaluator.Basis.SUPER_USER)
                        .addAllNearMisses(
                                seesAllAcls ? new AclNearMissFinder(acls, who, operation, resource).find() : List.of())
                        .addAllRoles(acls.roles().describe(who))
                        .setGroupCount(request.getGroupsCount())
                        .build());
    }

    /** Returns true if users ask about themselves as they are signed in, which needs no right. */
    static boolean isAbout(CallerIdentity caller, ExplainAccessRequest request) {
        return !caller.isAnonymous()
                && !caller.isBroker()
                && request.getUser().equals(caller.name())
                && request.getGroupsCount() == 0
                && request.getHost().isEmpty();
    }

    /** A user with groups has signed in with a token, and so is no super user. */
    private static CallerIdentity explainedUser(ExplainAccessRequest request, String host) {
        TokenGroups groups = TokenGroups.of(request.getGroupsList());
        if (groups.isEmpty()) {
            return CallerIdentity.withoutExpiry(
                    Names.checkUser(request.getUser()), CallerIdentity.Proof.CERTIFICATE, host);
        }
        return request.getUser().isEmpty()
                ? CallerIdentity.anyMemberOf(groups, host)
                : CallerIdentity.ofToken(Names.checkUser(request.getUser()), groups, host, CallerIdentity.NEVER);
    }

    @Override
    public void describeSecurity(DescribeSecurityRequest request, StreamObserver<DescribeSecurityResponse> client) {
        GrpcUnaryResponder.respondLater(
                client,
                brokerProtections
                        .get()
                        .thenApply(brokers -> DescribeSecurityResponse.newBuilder()
                                .addAllBrokers(brokers)
                                .build()));
    }

    @Override
    public void useConsoleSession(UseConsoleSessionRequest request, StreamObserver<UseConsoleSessionResponse> client) {
        GrpcUnaryResponder.respond(client, valid(() -> consoleSessions.apply(request)));
    }

    private static String address(String host) {
        if (Subnet.ofAddress(host).isEmpty()) {
            throw invalid("the host '" + host + "' is not an IP address; name the address of one client");
        }
        return host;
    }

    private static <T> T valid(Supplier<T> reading) {
        try {
            return reading.get();
        } catch (IllegalArgumentException wrong) {
            throw invalid(wrong.getMessage());
        }
    }

    /** Returns an exception with which the interceptor ends the call. */
    private static RequestFailedException invalid(String why) {
        return new RequestFailedException(ErrorCode.INVALID_REQUEST, why);
    }
}
