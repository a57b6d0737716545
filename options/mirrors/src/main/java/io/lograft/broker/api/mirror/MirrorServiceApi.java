package io.lograft.broker.api.mirror;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.runtime.MirrorRuntime;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AlterMirrorRequest;
import io.lograft.proto.v1.AlterMirrorResponse;
import io.lograft.proto.v1.CheckMirrorRequest;
import io.lograft.proto.v1.CheckMirrorResponse;
import io.lograft.proto.v1.CreateMirrorRequest;
import io.lograft.proto.v1.CreateMirrorResponse;
import io.lograft.proto.v1.DescribeMirrorsRequest;
import io.lograft.proto.v1.DescribeMirrorsResponse;
import io.lograft.proto.v1.EndMirrorRequest;
import io.lograft.proto.v1.EndMirrorResponse;
import io.lograft.proto.v1.MirrorServiceGrpc;
import io.lograft.proto.v1.ReportCopiesRequest;
import io.lograft.proto.v1.ReportCopiesResponse;
import io.lograft.proto.v1.VerifyMirrorRequest;
import io.lograft.proto.v1.VerifyMirrorResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Serves the gRPC {@code MirrorService}, which manages the mirroring of other clusters. Thread-safe. */
public final class MirrorServiceApi extends MirrorServiceGrpc.MirrorServiceImplBase {

    /** A call blocks its thread, and may hold connections to a source. */
    private static final int CALLS_MAX = 32;

    private final MirrorRuntime mirrors;
    private final UserAclQuotaChangeService access;
    private final Semaphore slots = new Semaphore(CALLS_MAX);

    public MirrorServiceApi(MirrorRuntime mirrors, UserAclQuotaChangeService access) {
        this.mirrors = mirrors;
        this.access = access;
    }

    @Override
    public void createMirror(CreateMirrorRequest request, StreamObserver<CreateMirrorResponse> client) {
        Optional<Caller> caller = GrpcCallerContext.current();
        serve(client, () -> {
            if ((request.getAcls() || request.getUsers()) && !request.getValidateOnly()) {
                checkMayChangeAccess(caller.orElseThrow());
            }
            return mirrors.create(
                    request,
                    change -> access.copy(caller.orElseThrow(), change.put(), change.remove())
                            .join());
        });
    }

    /** Throws unless the caller may change ACLs and users, because the mirror will do so later on its authority. */
    private static void checkMayChangeAccess(Caller caller) {
        UserAclQuotaChangeService.refusalOf(caller).ifPresent(refusal -> {
            throw new RequestFailedException(refusal);
        });
    }

    @Override
    public void describeMirrors(DescribeMirrorsRequest request, StreamObserver<DescribeMirrorsResponse> client) {
        serve(client, () -> {
            DescribeMirrorsResponse.Builder response =
                    DescribeMirrorsResponse.newBuilder().addAllMirrors(mirrors.describe(request.getName()));
            if (request.hasPlannedEnd()) {
                response.setPlannedEnd(mirrors.planEnd(request.getPlannedEnd()));
            }
            return response.build();
        });
    }

    @Override
    public void alterMirror(AlterMirrorRequest request, StreamObserver<AlterMirrorResponse> client) {
        Optional<Caller> caller = GrpcCallerContext.current();
        serve(client, () -> {
            if (request.hasAccess()) {
                checkMayChangeAccess(caller.orElseThrow());
            }
            mirrors.alter(request);
            return AlterMirrorResponse.getDefaultInstance();
        });
    }

    @Override
    public void endMirror(EndMirrorRequest request, StreamObserver<EndMirrorResponse> client) {
        serve(client, () -> mirrors.end(request));
    }

    @Override
    public void verifyMirror(VerifyMirrorRequest request, StreamObserver<VerifyMirrorResponse> client) {
        serve(client, () -> mirrors.verify(request));
    }

    @Override
    public void checkMirror(CheckMirrorRequest request, StreamObserver<CheckMirrorResponse> client) {
        serve(client, () -> mirrors.check(request));
    }

    @Override
    public void reportCopies(ReportCopiesRequest request, StreamObserver<ReportCopiesResponse> client) {
        GrpcUnaryResponder.respond(client, mirrors.report(request.getName()));
    }

    /**
     * Runs the work on a new thread. That thread has no caller in its context, so it calls other brokers with this
     * broker's identity.
     */
    <R> void serve(StreamObserver<R> client, Supplier<R> work) {
        if (!slots.tryAcquire()) {
            GrpcUnaryResponder.refuse(
                    client, ErrorCode.BUSY, CALLS_MAX + " calls about mirrors are in progress at this broker");
            return;
        }
        Executor thread =
                task -> Thread.ofPlatform().name("mirror-call").daemon().start(task);
        // The future also catches an Error, such as a missing class that the source's authentication needs.
        GrpcUnaryResponder.respondLater(
                client,
                CompletableFuture.supplyAsync(work, thread).whenComplete((response, failure) -> slots.release()));
    }
}
