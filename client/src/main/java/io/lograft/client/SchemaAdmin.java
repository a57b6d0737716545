package io.lograft.client;

import io.grpc.MethodDescriptor;
import io.lograft.model.ErrorCode;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaTransfer;
import io.lograft.model.SchemaVersion;
import io.lograft.proto.v1.AlterSchemaConfigRequest;
import io.lograft.proto.v1.CheckSchemaRequest;
import io.lograft.proto.v1.CheckSchemaResponse;
import io.lograft.proto.v1.DeleteSchemaRequest;
import io.lograft.proto.v1.DeleteSchemaResponse;
import io.lograft.proto.v1.DescribeSchemaConfigRequest;
import io.lograft.proto.v1.DescribeSchemaConfigResponse;
import io.lograft.proto.v1.FindSchemaRequest;
import io.lograft.proto.v1.ImportSchemasResponse;
import io.lograft.proto.v1.ListSchemasRequest;
import io.lograft.proto.v1.RegisterSchemaRequest;
import io.lograft.proto.v1.SchemaServiceGrpc;
import io.lograft.wire.WireSchemas;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Admin API for the cluster's schema registry.
 *
 * <pre>{@code
 * SchemaAdmin schemas = cluster.admin().schemas();
 * SchemaVersion added = schemas.register("orders-value", SchemaDefinition.of("AVRO", text));
 * String same = schemas.byId(added.id()).definition().text();
 * }</pre>
 *
 * <p>A subject in a context is written {@code :.CONTEXT:NAME}. Thread-safe. All methods block, and throw
 * {@link LograftException}. A subject, version or id that does not exist gives UNKNOWN_SCHEMA.
 */
public final class SchemaAdmin {
    /** A broker waits this long for the leader of the registry's topic. */
    private static final Duration BROKER_TIME = Duration.ofSeconds(25);

    private static final int STALLS_MAX = 3;

    private final AdminCalls calls;

    /**
     * The result of a compatibility check.
     *
     * @param reasons why the schema is incompatible; empty if it is compatible
     * @param warnings changes that are compatible, but give old records another meaning
     */
    public record Compatibility(List<String> reasons, List<String> warnings) {
        public boolean isCompatible() {
            return reasons.isEmpty();
        }
    }

    /**
     * The settings of a subject or a context, such as {@code compatibility} and {@code mode}.
     *
     * @param effective its own settings, merged with those of its context and the defaults
     * @param newIdRefusal why the registry gives no new ids, whatever the mode is
     */
    public record Config(Map<String, String> own, Map<String, String> effective, Optional<String> newIdRefusal) {
        public Config(Map<String, String> own, Map<String, String> effective) {
            this(own, effective, Optional.empty());
        }
    }

    /** Whether a listing includes soft-deleted versions. */
    public enum Listing {
        LIVE,
        WITH_DELETED
    }

    /**
     * The kinds of deletion. A version must be soft-deleted first. It can then still be fetched by id, until it is
     * deleted permanently.
     */
    public enum Deletion {
        SOFT,
        /** Refused with UNSAFE_CHANGE while retained records may use the schema. Waits while the topics are searched. */
        PERMANENT,
        /** Permanent, even if records can then no longer be decoded. */
        FORCED
    }

    SchemaAdmin(AdminCalls calls) {
        this.calls = calls;
    }

    /** Adds a version, or returns the one that has this schema. Throws with INVALID_SCHEMA or INCOMPATIBLE_SCHEMA. */
    public SchemaVersion register(String subject, SchemaDefinition schema) {
        RegisterSchemaRequest request = RegisterSchemaRequest.newBuilder()
                .setSubject(subject)
                .setContent(WireSchemas.message(schema))
                .build();
        return WireSchemas.version(callAndWait(SchemaServiceGrpc.getRegisterSchemaMethod(), request)
                .getVersion());
    }

    /** Returns the schema with this id in the default context. */
    public SchemaVersion byId(int id) {
        return byId(id, "");
    }

    /** Returns the schema with this id in the subject's context. The subject only selects the context. */
    public SchemaVersion byId(int id, String subject) {
        return find(FindSchemaRequest.newBuilder().setSubject(subject).setId(id));
    }

    public SchemaVersion byGuid(String guid) {
        return find(FindSchemaRequest.newBuilder().setGuid(guid));
    }

    /**
     * Returns a version of a subject. The number may be that of a soft-deleted version, or
     * {@link SchemaVersion#LATEST}.
     */
    public SchemaVersion version(String subject, int version) {
        return find(FindSchemaRequest.newBuilder().setSubject(subject).setVersion(version));
    }

    /** Returns the subject's version that has this schema or an equivalent one. */
    public SchemaVersion lookUp(String subject, SchemaDefinition schema) {
        return find(FindSchemaRequest.newBuilder().setSubject(subject).setContent(WireSchemas.message(schema)));
    }

    private SchemaVersion find(FindSchemaRequest.Builder request) {
        return WireSchemas.version(callAndWait(SchemaServiceGrpc.getFindSchemaMethod(), request.build())
                .getVersion());
    }

    /**
     * Returns the newest version of each subject that you may see. Their definitions have only the type and the
     * references.
     */
    public List<SchemaVersion> subjects(Listing listing) {
        return list("", listing);
    }

    /** Returns a subject's versions in ascending order. Their definitions have only the type and the references. */
    public List<SchemaVersion> versions(String subject, Listing listing) {
        if (subject.isEmpty()) {
            throw new LograftException(ErrorCode.UNKNOWN_SCHEMA, "no subject has an empty name");
        }
        return list(subject, listing);
    }

    private List<SchemaVersion> list(String subject, Listing listing) {
        ListSchemasRequest request = ListSchemasRequest.newBuilder()
                .setSubject(subject)
                .setWithDeleted(listing == Listing.WITH_DELETED)
                .build();
        return callAndWait(SchemaServiceGrpc.getListSchemasMethod(), request).getVersionsList().stream()
                .map(WireSchemas::version)
                .toList();
    }

    /** Checks whether {@link #register} would find the schema compatible, and changes nothing. */
    public Compatibility check(String subject, SchemaDefinition schema) {
        return check(subject, schema, 0);
    }

    /** Compares the schema with one version, in the direction of the subject's compatibility level. */
    public Compatibility check(String subject, SchemaDefinition schema, int version) {
        return check(CheckSchemaRequest.newBuilder().setVersion(version), subject, schema);
    }

    /**
     * Checks whether the schema can read every record that a topic retains. Blocks while the broker reads the topic.
     */
    public Compatibility checkAgainstTopic(String subject, SchemaDefinition schema, String topic) {
        if (topic.isEmpty()) {
            throw new LograftException(ErrorCode.INVALID_REQUEST, "no topic has an empty name");
        }
        return check(CheckSchemaRequest.newBuilder().setTopic(topic), subject, schema);
    }

    private Compatibility check(CheckSchemaRequest.Builder request, String subject, SchemaDefinition schema) {
        CheckSchemaRequest whole = request.setSubject(subject)
                .setContent(WireSchemas.message(schema))
                .build();
        CheckSchemaResponse response = repeatUntilSearched(
                () -> callAndWait(SchemaServiceGrpc.getCheckSchemaMethod(), whole),
                CheckSchemaResponse::getUnreadCount);
        return new Compatibility(response.getReasonsList(), response.getWarningsList());
    }

    /**
     * Returns the settings of a subject. The empty subject stands for the default context, and {@code :.CONTEXT:} for
     * another.
     */
    public Config config(String subject) {
        DescribeSchemaConfigResponse response = callAndWait(
                SchemaServiceGrpc.getDescribeSchemaConfigMethod(),
                DescribeSchemaConfigRequest.newBuilder().setSubject(subject).build());
        return new Config(
                response.getOwnMap(),
                response.getEffectiveMap(),
                Optional.of(response.getNewIdRefusal()).filter(reason -> !reason.isEmpty()));
    }

    /** Changes the named settings. One with an empty value is removed. */
    public void configure(String subject, Map<String, String> settings) {
        configure(AlterSchemaConfigRequest.newBuilder(), subject, settings);
    }

    /**
     * Changes settings like {@link #configure(String, Map)}, but allows the mode IMPORT even if versions already exist.
     */
    public void forceConfig(String subject, Map<String, String> settings) {
        configure(AlterSchemaConfigRequest.newBuilder().setForce(true), subject, settings);
    }

    private void configure(AlterSchemaConfigRequest.Builder request, String subject, Map<String, String> settings) {
        request.getConfigBuilder().setSubject(subject).putAllSettings(settings);
        callAndWait(SchemaServiceGrpc.getAlterSchemaConfigMethod(), request.build());
    }

    /**
     * Deletes all versions of a subject, and returns their numbers, or an empty list if that response was lost. Throws
     * with UNSAFE_CHANGE if another schema refers to one.
     */
    public List<Integer> deleteSubject(String subject, Deletion deletion) {
        return delete(subject, 0, deletion);
    }

    /**
     * Deletes one version, which may be {@link SchemaVersion#LATEST}, and returns its number. Throws with UNSAFE_CHANGE
     * if another schema refers to it.
     */
    public int deleteVersion(String subject, int version, Deletion deletion) {
        if (version == 0) {
            throw new LograftException(ErrorCode.INVALID_REQUEST, "versions count from 1");
        }
        // A call that is repeated after a lost answer must not delete the version before it as well.
        int number = version == SchemaVersion.LATEST ? latest(subject, deletion) : version;
        delete(subject, number, deletion);
        return number;
    }

    private int latest(String subject, Deletion deletion) {
        List<SchemaVersion> all = versions(subject, deletion == Deletion.SOFT ? Listing.LIVE : Listing.WITH_DELETED);
        return all.getLast().version();
    }

    private List<Integer> delete(String subject, int version, Deletion deletion) {
        DeleteSchemaRequest request = DeleteSchemaRequest.newBuilder()
                .setSubject(subject)
                .setVersion(version)
                .setPermanent(deletion != Deletion.SOFT)
                .setForce(deletion == Deletion.FORCED)
                .build();

        DeleteSchemaRequest continuing =
                request.toBuilder().setMayContinue(true).build();
        DeleteSchemaResponse response =
                repeatUntilSearched(() -> delete(continuing), DeleteSchemaResponse::getUnreadCount);
        // If the search has stalled, the plain request gets the refusal that names the topics.
        return (response.getUnreadCount() == 0 ? response : delete(request)).getVersionsList();
    }

    private DeleteSchemaResponse delete(DeleteSchemaRequest request) {
        return AdminCalls.join(calls.callLongRunning(
                AdminCalls.nonIdempotent(SchemaServiceGrpc.getDeleteSchemaMethod(), request, ErrorCode.UNKNOWN_SCHEMA),
                BROKER_TIME,
                response -> response == null ? DeleteSchemaResponse.getDefaultInstance() : response));
    }

    /** A broker searches for 10 s in each call. This repeats the call until the search ends, or gets no closer to its end. */
    static <R> R repeatUntilSearched(Supplier<R> call, ToLongFunction<R> unreadCount) {
        long least = Long.MAX_VALUE;
        int stallCount = 0;
        while (true) {
            R response = call.get();
            long unread = unreadCount.applyAsLong(response);
            stallCount = unread < least ? 0 : stallCount + 1;
            least = Math.min(least, unread);
            if (unread == 0 || stallCount == STALLS_MAX) {
                return response;
            }
        }
    }

    /**
     * Stores the content of another registry with its ids. A repeated call changes nothing. Throws with
     * POLICY_VIOLATION if an id has another schema here. Some of the versions before it may be stored then.
     */
    public SchemaTransfer.Outcome importAll(SchemaTransfer transfer) {
        SchemaTransfer.Outcome outcome = SchemaTransfer.Outcome.NOTHING;
        for (SchemaTransfer part : transfer.inParts()) {
            ImportSchemasResponse response =
                    callAndWait(SchemaServiceGrpc.getImportSchemasMethod(), WireSchemas.message(part));
            outcome = outcome.plus(new SchemaTransfer.Outcome(response.getChangedCount(), response.getNotesList()));
        }
        return outcome;
    }

    private <Q, R> R callAndWait(MethodDescriptor<Q, R> method, Q request) {
        return AdminCalls.join(
                calls.callLongRunning(AdminCalls.idempotent(method, request), BROKER_TIME, Function.identity()));
    }
}
