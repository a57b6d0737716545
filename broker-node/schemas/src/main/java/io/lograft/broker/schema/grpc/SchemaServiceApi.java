package io.lograft.broker.schema.grpc;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.Caller;
import io.lograft.broker.schema.registry.ConfigChange;
import io.lograft.broker.schema.registry.Registration;
import io.lograft.broker.schema.registry.RegistryException;
import io.lograft.broker.schema.registry.RegistryFault;
import io.lograft.broker.schema.registry.SchemaDeletion;
import io.lograft.broker.schema.registry.SchemaSearch.Sight;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.VersionName;
import io.lograft.broker.schema.service.RecordGuards;
import io.lograft.broker.schema.service.RegistryChanges;
import io.lograft.broker.schema.service.RegistryReads;
import io.lograft.broker.schema.store.BlockingCalls;
import io.lograft.broker.transport.Callers;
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
    private final RegistryReads reads;
    private final RegistryChanges changes;
    private final RecordGuards guards;
    private final BlockingCalls calls;

    public SchemaServiceApi(RegistryReads reads, RegistryChanges changes, RecordGuards guards, BlockingCalls calls) {
        this.reads = reads;
        this.changes = changes;
        this.guards = guards;
        this.calls = calls;
    }

    @Override
    public void registerSchema(RegisterSchemaRequest request, StreamObserver<RegisterSchemaResponse> client) {
        Registration registration =
                new Registration(SubjectName.parse(request.getSubject()), WireSchemas.definition(request.getContent()));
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
                        new VersionName(subject, request.getVersion()),
                        request.getVersion() == SchemaVersion.LATEST ? Sight.LIVE : Sight.WITH_DELETED);
            case CONTENT -> reads.lookUp(caller, subject, WireSchemas.definition(request.getContent()), Sight.LIVE);
            case BY_NOT_SET -> throw RegistryFault.BAD_REQUEST.because("give an id, a GUID, a version or a content");
        };
    }

    @Override
    public void listSchemas(ListSchemasRequest request, StreamObserver<ListSchemasResponse> client) {
        Sight sight = request.getWithDeleted() ? Sight.WITH_DELETED : Sight.LIVE;
        serve(client, caller -> {
            List<SchemaVersion> versions = request.getSubject().isEmpty()
                    ? reads.latestOfEach(caller, sight)
                    : reads.versions(caller, SubjectName.parse(request.getSubject()), sight);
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
        VersionName against = new VersionName(SubjectName.parse(request.getSubject()), request.getVersion());
        serve(client, caller -> {
            SchemaDefinition definition = WireSchemas.definition(request.getContent());
            RecordGuards.TopicVerdict found = request.getTopic().isEmpty()
                    ? new RecordGuards.TopicVerdict(reads.check(caller, against, definition), 0)
                    : guards.checkAgainstTopic(caller, against.subject(), definition, request.getTopic());
            return CheckSchemaResponse.newBuilder()
                    .addAllReasons(found.verdict().refusals())
                    .addAllWarnings(found.verdict().warnings())
                    .setUnreadCount(found.unreadCount())
                    .build();
        });
    }

    @Override
    public void describeSchemaConfig(
            DescribeSchemaConfigRequest request, StreamObserver<DescribeSchemaConfigResponse> client) {
        serve(client, caller -> {
            RegistryReads.Settings settings = reads.settings(caller, SubjectName.parse(request.getSubject()));
            return DescribeSchemaConfigResponse.newBuilder()
                    .putAllOwn(settings.own())
                    .putAllEffective(settings.effective())
                    .build();
        });
    }

    @Override
    public void alterSchemaConfig(AlterSchemaConfigRequest request, StreamObserver<AlterSchemaConfigResponse> client) {
        SubjectConfig config = request.getConfig();
        serve(client, caller -> {
            var unused = changes.configure(
                    caller,
                    new ConfigChange(
                            SubjectName.parse(config.getSubject()), config.getSettingsMap(), request.getForce()));
            return AlterSchemaConfigResponse.getDefaultInstance();
        });
    }

    @Override
    public void deleteSchema(DeleteSchemaRequest request, StreamObserver<DeleteSchemaResponse> client) {
        SchemaDeletion deletion = new SchemaDeletion(
                SubjectName.parse(request.getSubject()),
                request.getVersion(),
                request.getPermanent(),
                request.getForce());
        serve(client, caller -> {
            DeleteSchemaResponse.Builder answer = DeleteSchemaResponse.newBuilder();
            try {
                return answer.addAllVersions(changes.delete(caller, deletion)).build();
            } catch (RegistryException refused) {
                if (!request.getMayContinue() || refused.unreadCount() == 0) {
                    throw refused;
                }
                return answer.setUnreadCount(refused.unreadCount()).build();
            }
        });
    }

    @Override
    public void importSchemas(ImportSchemasRequest request, StreamObserver<ImportSchemasResponse> client) {
        serve(client, caller -> {
            if (request.getSerializedSize() > SchemaTransfer.BYTES_MAX) {
                throw RegistryFault.TOO_LARGE.because(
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
        Caller caller = Callers.current().orElseThrow();
        calls.serve(client, () -> work.apply(caller));
    }
}
