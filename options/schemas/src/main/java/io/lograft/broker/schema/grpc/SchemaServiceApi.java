package io.lograft.broker.schema.grpc;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.Caller;
import io.lograft.broker.schema.registry.SchemaDeletionRequest;
import io.lograft.broker.schema.registry.SchemaRegistrationRequest;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaSearch.VersionFilter;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectConfigChange;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.service.SchemaInUseGuard;
import io.lograft.broker.schema.service.SchemaRegistryReadService;
import io.lograft.broker.schema.service.SchemaRegistryWriteService;
import io.lograft.broker.schema.store.SchemaRegistryGrpcCallRunner;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaTransfer;
import io.lograft.model.SchemaVersion;
import io.lograft.proto.v1.AlterSchemaConfigRequest;
import io.lograft.proto.v1.AlterSchemaConfigResponse;
import io.lograft.proto.v1.CheckSchemaRequest;
import io.lograft.proto.v1.CheckSchemaResponse;
import io.lograft.proto.v1.DeleteSchemaRequest;
import io.lograft.proto.v1.DeleteSchemaResponse;
import io.lograft.proto.v1.DescribeSchemaConfigRequest;
import io.lograft.proto.v1.DescribeSchemaConfigResponse;
import io.lograft.proto.v1.FindSchemaRequest;
import io.lograft.proto.v1.FindSchemaResponse;
import io.lograft.proto.v1.ImportSchemasRequest;
import io.lograft.proto.v1.ImportSchemasResponse;
import io.lograft.proto.v1.ListSchemasRequest;
import io.lograft.proto.v1.ListSchemasResponse;
import io.lograft.proto.v1.RegisterSchemaRequest;
import io.lograft.proto.v1.RegisterSchemaResponse;
import io.lograft.proto.v1.SchemaServiceGrpc;
import io.lograft.proto.v1.SubjectConfig;
import io.lograft.proto.v1.SubjectVersion;
import io.lograft.wire.WireSchemas;
import java.util.List;
import java.util.function.Function;

/** Serves the schema registry over gRPC. Safe for use by several threads. */
public final class SchemaServiceApi extends SchemaServiceGrpc.SchemaServiceImplBase {
    private final SchemaRegistryReadService reads;
    private final SchemaRegistryWriteService changes;
    private final SchemaInUseGuard guards;
    private final SchemaRegistryGrpcCallRunner calls;

    public SchemaServiceApi(
            SchemaRegistryReadService reads,
            SchemaRegistryWriteService changes,
            SchemaInUseGuard guards,
            SchemaRegistryGrpcCallRunner calls) {
        this.reads = reads;
        this.changes = changes;
        this.guards = guards;
        this.calls = calls;
    }

    @Override
    public void registerSchema(RegisterSchemaRequest request, StreamObserver<RegisterSchemaResponse> client) {
        SchemaRegistrationRequest registration = SchemaRegistrationRequest.of(
                SubjectName.parse(request.getSubject()), WireSchemas.definition(request.getContent()));
        serve(
                client,
                caller -> RegisterSchemaResponse.newBuilder()
                        .setVersion(WireSchemas.message(changes.register(caller, registration)))
                        .build());
    }

    @Override
    public void findSchema(FindSchemaRequest request, StreamObserver<FindSchemaResponse> client) {
        serve(
                client,
                caller -> FindSchemaResponse.newBuilder()
                        .setVersion(WireSchemas.message(find(caller, request)))
                        .build());
    }

    private SchemaVersion find(Caller caller, FindSchemaRequest request) {
        SubjectName subject = SubjectName.parse(request.getSubject());
        return switch (request.getByCase()) {
            case ID -> reads.byId(caller, request.getId(), subject);
            case GUID -> reads.byGuid(caller, request.getGuid());
            case VERSION ->
                reads.version(
                        caller,
                        new SubjectAndVersion(subject, request.getVersion()),
                        request.getVersion() == SchemaVersion.LATEST ? VersionFilter.LIVE : VersionFilter.WITH_DELETED);
            case CONTENT ->
                reads.lookUp(caller, subject, WireSchemas.definition(request.getContent()), VersionFilter.LIVE);
            case BY_NOT_SET ->
                throw SchemaRegistryErrorCode.BAD_REQUEST.because("give an id, a GUID, a version or a content");
        };
    }

    @Override
    public void listSchemas(ListSchemasRequest request, StreamObserver<ListSchemasResponse> client) {
        VersionFilter versionFilter = request.getWithDeleted() ? VersionFilter.WITH_DELETED : VersionFilter.LIVE;
        serve(client, caller -> {
            List<SchemaVersion> versions = request.getSubject().isEmpty()
                    ? reads.latestOfEach(caller, versionFilter)
                    : reads.versions(caller, SubjectName.parse(request.getSubject()), versionFilter);
            return ListSchemasResponse.newBuilder()
                    .addAllVersions(
                            versions.stream().map(SchemaServiceApi::outline).toList())
                    .build();
        });
    }

    private static SubjectVersion outline(SchemaVersion version) {
        SchemaDefinition whole = version.definition();
        return WireSchemas.message(
                version.withDefinition(SchemaDefinition.of(whole.type(), "").withReferences(whole.references())));
    }

    @Override
    public void checkSchema(CheckSchemaRequest request, StreamObserver<CheckSchemaResponse> client) {
        SubjectAndVersion against =
                new SubjectAndVersion(SubjectName.parse(request.getSubject()), request.getVersion());
        serve(client, caller -> {
            SchemaDefinition definition = WireSchemas.definition(request.getContent());
            SchemaInUseGuard.TopicCheckResult found = request.getTopic().isEmpty()
                    ? new SchemaInUseGuard.TopicCheckResult(reads.check(caller, against, definition), 0)
                    : guards.checkAgainstTopic(caller, against.subject(), definition, request.getTopic());
            return CheckSchemaResponse.newBuilder()
                    .addAllReasons(found.compatibility().refusals())
                    .addAllWarnings(found.compatibility().warnings())
                    .setUnreadCount(found.unreadCount())
                    .build();
        });
    }

    @Override
    public void describeSchemaConfig(
            DescribeSchemaConfigRequest request, StreamObserver<DescribeSchemaConfigResponse> client) {
        serve(client, caller -> {
            SchemaRegistryReadService.Settings settings =
                    reads.settings(caller, SubjectName.parse(request.getSubject()));
            return DescribeSchemaConfigResponse.newBuilder()
                    .putAllOwn(settings.own())
                    .putAllEffective(settings.effective())
                    .setNewIdRefusal(changes.newIdRefusal().orElse(""))
                    .build();
        });
    }

    @Override
    public void alterSchemaConfig(AlterSchemaConfigRequest request, StreamObserver<AlterSchemaConfigResponse> client) {
        SubjectConfig config = request.getConfig();
        serve(client, caller -> {
            var unused = changes.configure(
                    caller,
                    new SubjectConfigChange(
                            SubjectName.parse(config.getSubject()), config.getSettingsMap(), request.getForce()));
            return AlterSchemaConfigResponse.getDefaultInstance();
        });
    }

    @Override
    public void deleteSchema(DeleteSchemaRequest request, StreamObserver<DeleteSchemaResponse> client) {
        SchemaDeletionRequest deletion = new SchemaDeletionRequest(
                SubjectName.parse(request.getSubject()),
                request.getVersion(),
                request.getPermanent(),
                request.getForce());
        serve(client, caller -> {
            DeleteSchemaResponse.Builder response = DeleteSchemaResponse.newBuilder();
            try {
                return response.addAllVersions(changes.delete(caller, deletion)).build();
            } catch (SchemaRegistryException refused) {
                if (!request.getMayContinue() || refused.unreadCount() == 0) {
                    throw refused;
                }
                return response.setUnreadCount(refused.unreadCount()).build();
            }
        });
    }

    @Override
    public void importSchemas(ImportSchemasRequest request, StreamObserver<ImportSchemasResponse> client) {
        serve(client, caller -> {
            if (request.getSerializedSize() > SchemaTransfer.BYTES_MAX) {
                throw SchemaRegistryErrorCode.TOO_LARGE.because(
                        "one call imports " + SchemaTransfer.BYTES_MAX + " bytes at most");
            }
            SchemaTransfer.Outcome outcome = changes.importAll(caller, WireSchemas.transfer(request));
            return ImportSchemasResponse.newBuilder()
                    .setChangedCount(outcome.changedCount())
                    .addAllNotes(outcome.notes())
                    .build();
        });
    }

    private <R> void serve(StreamObserver<R> client, Function<Caller, R> work) {
        Caller caller = GrpcCallerContext.current().orElseThrow();
        calls.serve(client, () -> work.apply(caller));
    }
}
