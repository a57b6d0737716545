package io.lograft.broker.schema.service;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.AuditLogger;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.schema.registry.SchemaDeletionRequest;
import io.lograft.broker.schema.registry.SchemaRegistrationRequest;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryMerge;
import io.lograft.broker.schema.registry.SchemaRegistryRecord;
import io.lograft.broker.schema.registry.SchemaRegistryWriteResult;
import io.lograft.broker.schema.registry.SubjectConfigChange;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.model.SchemaTransfer;
import io.lograft.model.SchemaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes, applies and audits clients' changes to the schema registry: registrations, deletions, settings and
 * imports. Thread-safe.
 */
public final class SchemaRegistryWriteService {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaRegistryWriteService.class);

    private final SchemaRegistryStore store;
    private final SchemaTaskExecutor work;
    private final SchemaInUseGuard guards;
    private final SchemaIdGate newIds;
    private final LongAdder changeCount = new LongAdder();
    private final LongAdder refusedSchemaCount = new LongAdder();

    public SchemaRegistryWriteService(
            SchemaRegistryStore store, SchemaTaskExecutor work, SchemaInUseGuard guards, SchemaIdGate newIds) {
        this.store = store;
        this.work = work;
        this.guards = guards;
        this.newIds = newIds;
    }

    /** Returns why no new id is given now, whatever the mode is. */
    public Optional<String> newIdRefusal() {
        return newIds.refusal().map(SchemaRegistryException::getMessage);
    }

    /** A producer whose schema is registered already can start even if the log has no leader. */
    public SchemaVersion register(Caller caller, SchemaRegistrationRequest request) {
        SubjectAuthorizer authorizer = new SubjectAuthorizer(caller);
        if (request.id() != 0) {
            // An id belongs to the whole context, and the highest one would use up all others.
            authorizer.authorize(Operation.ALTER, Resource.CLUSTER);
        }
        Function<SchemaRegistryImage, SchemaRegistryWriteResult<SchemaVersion>> rule = image -> {
            SubjectName subject = authorizer.resolveAliasAndAuthorize(image, Operation.WRITE, request.subject());
            authorizer.authorizeReferences(image, subject, request.requested());
            SchemaRegistrationRequest registration =
                    new SchemaRegistrationRequest(subject, request.requested(), request.id(), request.version());
            return unlessBanned(work.run(parsed -> registration.decide(image, parsed)));
        };
        try {
            return SchemaRegistryReadService.freshOrCached(
                    () -> change(
                            caller,
                            rule,
                            added -> "registered version " + added.version() + " of subject '" + added.subject()
                                    + "' with the id " + added.id()),
                    () -> registered(rule));
        } catch (SchemaRegistryException refused) {
            if (refused.fault() == SchemaRegistryErrorCode.INCOMPATIBLE
                    || refused.fault() == SchemaRegistryErrorCode.INVALID_SCHEMA) {
                refusedSchemaCount.increment();
            }
            throw refused;
        }
    }

    private Optional<SchemaVersion> registered(
            Function<SchemaRegistryImage, SchemaRegistryWriteResult<SchemaVersion>> rule) {
        try {
            return Optional.of(rule.apply(store.image()))
                    .filter(decision -> decision.records().isEmpty())
                    .map(SchemaRegistryWriteResult::response);
        } catch (SchemaRegistryException perhapsOutdated) {
            return Optional.empty();
        }
    }

    private <T> SchemaRegistryWriteResult<T> unlessBanned(SchemaRegistryWriteResult<T> decision) {
        Optional<SchemaRegistryException> ban = newIds.refusal();
        if (ban.isPresent() && decision.records().stream().anyMatch(SchemaRegistryRecord.Schema.class::isInstance)) {
            throw ban.get();
        }
        return decision;
    }

    /** Returns the numbers of the deleted versions. */
    public List<Integer> delete(Caller caller, SchemaDeletionRequest deletion) {
        new SubjectAuthorizer(caller).authorize(Operation.DELETE, deletion.subject());
        return change(
                caller,
                (deletion.isPermanent() && !deletion.isForced()) ? guards.guarded(caller, deletion) : deletion::decide,
                numbers -> "deleted the versions " + numbers + " of "
                        + deletion.subject().title() + (deletion.isPermanent() ? " permanently" : " softly")
                        + (deletion.isForced() ? ", by force" : ""));
    }

    /** Returns the former settings. */
    public Map<String, String> configure(Caller caller, SubjectConfigChange config) {
        new SubjectAuthorizer(caller).authorize(Operation.ALTER_CONFIGS, config.owner());
        Map<String, String> previous = change(
                caller,
                config::decide,
                former -> "set " + new TreeMap<>(config.changes()) + " for "
                        + config.owner().title());
        if (config.allowsAllWrites()) {
            newIds.resume();
        }
        return previous;
    }

    public SchemaTransfer.Outcome importAll(Caller caller, SchemaTransfer transfer) {
        new SubjectAuthorizer(caller).authorize(Operation.ALTER, Resource.CLUSTER);
        SchemaRegistryMerge merge = SchemaRegistryMerge.of(transfer);
        return change(
                caller,
                image -> work.run(parsed -> merge.decide(image)),
                outcome -> "imported " + outcome.changedCount() + " versions and configs");
    }

    private <T> T change(
            Caller caller,
            Function<SchemaRegistryImage, SchemaRegistryWriteResult<T>> rule,
            Function<T, String> details) {
        AtomicBoolean isChange = new AtomicBoolean();
        T response = store.change(image -> {
            SchemaRegistryWriteResult<T> decision = rule.apply(image);
            isChange.set(!decision.records().isEmpty());
            return decision;
        });
        if (isChange.get()) {
            changeCount.increment();
            audit(caller, details.apply(response));
        }
        return response;
    }

    /** An open cluster has no audit log. */
    private static void audit(Caller caller, String details) {
        if (caller.authorizer().mode() == SecurityMode.OPEN) {
            LOG.info("a client at {} has {}", caller.identity().host(), TerminalEscaper.escapeLine(details));
        } else {
            caller.authorizer()
                    .audit()
                    .write(
                            AuditLogger.Event.CHANGE,
                            caller.identity(),
                            "request",
                            caller.request(),
                            "details",
                            details);
        }
    }

    public long changeCount() {
        return changeCount.sum();
    }

    /** The registrations that were refused as invalid or incompatible. */
    public long refusedSchemaCount() {
        return refusedSchemaCount.sum();
    }
}
