package io.lograft.broker.api.access;

import io.grpc.stub.StreamObserver;
import io.lograft.access.AccessEntry;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.NearMisses;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.access.Rights;
import io.lograft.broker.service.AccessChanges;
import io.lograft.broker.transport.Callers;
import io.lograft.broker.transport.Responder;
import io.lograft.metadata.access.Subnet;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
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
import io.lograft.wire.AccessItems;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Serves the gRPC {@code SecurityService}, which manages users, ACLs and quotas. Requires {@link GrpcGate} in front of
 * it. Thread-safe.
 */
public final class SecurityServiceApi extends SecurityServiceGrpc.SecurityServiceImplBase {
    private static final String FREE_NAME = "no ACL guards this name, so a named producer may use it";

    private final Gatekeeper gatekeeper;
    private final AccessChanges changes;
    private final Supplier<CompletableFuture<List<BrokerProtection>>> survey;

    /** Creates the service. The supplier queries each live broker for its security settings. */
    public SecurityServiceApi(
            Gatekeeper gatekeeper, AccessChanges changes, Supplier<CompletableFuture<List<BrokerProtection>>> survey) {
        this.gatekeeper = gatekeeper;
        this.changes = changes;
        this.survey = survey;
    }

    @Override
    public void alterAccess(AlterAccessRequest request, StreamObserver<AlterAccessResponse> client) {
        List<AccessEntry> put = valid(() -> AccessItems.entries(request.getPutList()));
        List<AccessEntry> remove = valid(() -> AccessItems.entries(request.getRemoveList()));
        if (put.isEmpty() && remove.isEmpty()) {
            Responder.answer(client, AlterAccessResponse.getDefaultInstance());
            return;
        }
        Responder.answerLater(
                client,
                changes.alter(Callers.current().orElseThrow(), put, remove)
                        .thenApply(reply -> Responder.unlessRefused(reply, AlterAccessResponse.getDefaultInstance())));
    }

    @Override
    public void describeAccess(DescribeAccessRequest request, StreamObserver<DescribeAccessResponse> client) {
        gatekeeper.lackOfMetadata().ifPresent(RefusedException::raise);
        DescribeAccessResponse.Builder response = DescribeAccessResponse.newBuilder();
        for (AccessEntry entry : gatekeeper.image().access().values()) {
            response.addItems(
                    AccessItems.item(entry instanceof StoredPassword password ? password.withoutSecrets() : entry));
        }
        Responder.answer(client, response.build());
    }

    @Override
    public void explainAccess(ExplainAccessRequest request, StreamObserver<ExplainAccessResponse> client) {
        gatekeeper.lackOfMetadata().ifPresent(RefusedException::raise);
        String host = request.getHost().isEmpty()
                ? Callers.current().orElseThrow().identity().host()
                : address(request.getHost());
        Identity who = new Identity(valid(() -> Names.checkUser(request.getUser())), Identity.Proof.CERTIFICATE, host);
        Operation operation = valid(() -> Operation.parse(request.getOperation()));
        Resource resource = valid(() -> Resource.parse(request.getResource()));
        Rights rights = gatekeeper.rights();
        Rights.Verdict verdict = rights.decide(who, operation, resource);
        int version = gatekeeper.image().metadataVersion();
        boolean isFreeName = resource.type() == Resource.Type.TRANSACTIONAL_ID
                && operation == Operation.WRITE
                && verdict.ground() == Rights.Ground.RULES
                && rights.producerNames()
                        .guarding(who, resource.name(), version)
                        .isEmpty();
        // A name that is free for named producers is still denied as a transactional id, once there are transactions.
        boolean isAllowedAsName = isFreeName && !InternalTopic.TRANSACTIONS.isReservedIn(version);
        String reason = verdict.reason();
        if (isAllowedAsName) {
            reason = FREE_NAME;
        } else if (isFreeName && !verdict.isAllowed()) {
            reason = "no ACL allows transactions with this id; but " + FREE_NAME;
        }
        Responder.answer(
                client,
                ExplainAccessResponse.newBuilder()
                        .setAllowed(verdict.isAllowed() || isAllowedAsName)
                        .setEnforced(gatekeeper.isEnforcing())
                        .setReason(reason)
                        .setSuperUser(verdict.ground() == Rights.Ground.SUPER_USER)
                        .addAllNearMisses(new NearMisses(rights, who, operation, resource).find())
                        .build());
    }

    @Override
    public void describeSecurity(DescribeSecurityRequest request, StreamObserver<DescribeSecurityResponse> client) {
        Responder.answerLater(
                client,
                survey.get()
                        .thenApply(brokers -> DescribeSecurityResponse.newBuilder()
                                .addAllBrokers(brokers)
                                .build()));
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
    private static RefusedException invalid(String why) {
        return new RefusedException(ErrorCode.INVALID_REQUEST, why);
    }
}
