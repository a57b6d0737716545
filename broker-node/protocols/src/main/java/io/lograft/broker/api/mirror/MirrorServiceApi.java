package io.lograft.broker.api.mirror;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.mirror.runtime.MirrorRuntime;
import io.lograft.broker.service.AccessChanges;
import io.lograft.broker.transport.Callers;
import io.lograft.broker.transport.Responder;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AlterMirrorRequest;
import io.lograft.proto.v1.AlterMirrorResponse;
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

/** Serves the calls about mirrors. Safe for use by several threads. */
public final class MirrorServiceApi extends MirrorServiceGrpc.MirrorServiceImplBase {

    /** A call blocks its thread, and may hold connections to a source. */
    private static final int CALLS_MAX = 32;

    private final MirrorRuntime mirrors;
    private final AccessChanges access;
    private final Semaphore places = new Semaphore(CALLS_MAX);

    public MirrorServiceApi(MirrorRuntime mirrors, AccessChanges access) {
        this.mirrors = mirrors;
        this.access = access;
    }

    @Override
    public void createMirror(CreateMirrorRequest request, StreamObserver<CreateMirrorResponse> client) {
        Optional<Caller> caller = Callers.current();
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

    /** The brokers later change ACLs and users on this caller's word. */
    private static void checkMayChangeAccess(Caller caller) {
        AccessChanges.refusalOf(caller).ifPresent(refusal -> {
            throw new RefusedException(refusal);
        });
    }

    @Override
    public void describeMirrors(DescribeMirrorsRequest request, StreamObserver<DescribeMirrorsResponse> client) {
        serve(
                client,
                () -> DescribeMirrorsResponse.newBuilder()
                        .addAllMirrors(mirrors.describe(request.getName()))
                        .build());
    }

    @Override
    public void alterMirror(AlterMirrorRequest request, StreamObserver<AlterMirrorResponse> client) {
        Optional<Caller> caller = Callers.current();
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
    public void reportCopies(ReportCopiesRequest request, StreamObserver<ReportCopiesResponse> client) {
        Responder.answer(client, mirrors.report(request.getName()));
    }

    /** The thread has no caller in its context, so its calls to other brokers are made as this broker. */
    <R> void serve(StreamObserver<R> client, Supplier<R> work) {
        if (!places.tryAcquire()) {
            Responder.refuse(client, ErrorCode.BUSY, CALLS_MAX + " calls about mirrors are in progress at this broker");
            return;
        }
        Executor thread =
                task -> Thread.ofPlatform().name("mirror-call").daemon().start(task);
        // The future catches an Error too, such as that of a class which the source's way to sign in needs.
        Responder.answerLater(
                client,
                CompletableFuture.supplyAsync(work, thread).whenComplete((response, failure) -> places.release()));
    }
}
