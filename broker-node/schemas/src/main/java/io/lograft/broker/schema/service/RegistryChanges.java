package io.lograft.broker.schema.service;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Audit;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.schema.registry.ConfigChange;
import io.lograft.broker.schema.registry.Registration;
import io.lograft.broker.schema.registry.RegistryDecision;
import io.lograft.broker.schema.registry.RegistryException;
import io.lograft.broker.schema.registry.RegistryFault;
import io.lograft.broker.schema.registry.RegistryImage;
import io.lograft.broker.schema.registry.RegistryMerge;
import io.lograft.broker.schema.registry.RegistryRecord;
import io.lograft.broker.schema.registry.SchemaDeletion;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.store.SchemaStore;
import io.lograft.broker.text.TerminalText;
import io.lograft.model.SchemaTransfer;
import io.lograft.model.SchemaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes, applies and audits clients' changes to the schema registry: registrations, deletions, settings and
 * imports. Thread-safe.
 */
public final class RegistryChanges {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryChanges.class);

    private final SchemaStore store;
    private final SchemaWork work;
    private final RecordGuards guards;
    private final Supplier<Optional<String>> idBan;
    private final LongAdder changeCount = new LongAdder();
    private final LongAdder refusedSchemaCount = new LongAdder();

    /** {@code idBan} says why no new id may be given now, if that is so. */
    public RegistryChanges(SchemaStore store, SchemaWork work, RecordGuards guards, Supplier<Optional<String>> idBan) {
        this.store = store;
        this.work = work;
        this.guards = guards;
        this.idBan = idBan;
    }

    /** A producer whose schema is registered already can start even if the log has no leader. */
    public SchemaVersion register(Caller caller, Registration asked) {
        SubjectRights rights = new SubjectRights(caller);
        if (asked.id() != 0) {
            // An id belongs to the whole context, and the highest one would use up all others.
            rights.demand(Operation.ALTER, Resource.CLUSTER);
        }
        Function<RegistryImage, RegistryDecision<SchemaVersion>> rule = image -> {
            SubjectName subject = rights.demandBehindAlias(image, Operation.WRITE, asked.subject());
            rights.demandReferences(image, subject, asked.asked());
            Registration registration = new Registration(subject, asked.asked(), asked.id(), asked.version());
            return unlessBanned(work.run(parsed -> registration.decide(image, parsed)));
        };
        try {
            return RegistryReads.orWithoutLeader(
                    () -> change(
                            caller,
                            rule,
                            added -> "registered version " + added.version() + " of subject '" + added.subject()
                                    + "' with the id " + added.id()),
                    () -> registered(rule));
        } catch (RegistryException refused) {
            if (refused.fault() == RegistryFault.INCOMPATIBLE || refused.fault() == RegistryFault.INVALID_SCHEMA) {
                refusedSchemaCount.increment();
            }
            throw refused;
        }
    }

    private Optional<SchemaVersion> registered(Function<RegistryImage, RegistryDecision<SchemaVersion>> rule) {
        try {
            return Optional.of(rule.apply(store.image()))
                    .filter(decision -> decision.records().isEmpty())
                    .map(RegistryDecision::answer);
        } catch (RegistryException perhapsOutdated) {
            return Optional.empty();
        }
    }

    private <T> RegistryDecision<T> unlessBanned(RegistryDecision<T> decision) {
        Optional<String> ban = idBan.get();
        if (ban.isPresent() && decision.records().stream().anyMatch(RegistryRecord.Schema.class::isInstance)) {
            throw RegistryFault.NOT_PERMITTED.because(ban.get());
        }
        return decision;
    }

    /** Returns the numbers of the deleted versions. */
    public List<Integer> delete(Caller caller, SchemaDeletion deletion) {
        new SubjectRights(caller).demand(Operation.DELETE, deletion.subject());
        return change(
                caller,
                (deletion.isPermanent() && !deletion.isForced()) ? guards.guarded(caller, deletion) : deletion::decide,
                numbers -> "deleted the versions " + numbers + " of "
                        + deletion.subject().title() + (deletion.isPermanent() ? " permanently" : " softly")
                        + (deletion.isForced() ? ", by force" : ""));
    }

    /** Returns the former settings. */
    public Map<String, String> configure(Caller caller, ConfigChange config) {
        new SubjectRights(caller).demand(Operation.ALTER_CONFIGS, config.owner());
        return change(
                caller,
                config::decide,
                former -> "set " + new TreeMap<>(config.changes()) + " for "
                        + config.owner().title());
    }

    public SchemaTransfer.Outcome importAll(Caller caller, SchemaTransfer transfer) {
        new SubjectRights(caller).demand(Operation.ALTER, Resource.CLUSTER);
        RegistryMerge merge = RegistryMerge.of(transfer);
        return change(
                caller,
                image -> work.run(parsed -> merge.decide(image)),
                outcome -> "imported " + outcome.changedCount() + " versions and configs");
    }

    private <T> T change(
            Caller caller, Function<RegistryImage, RegistryDecision<T>> rule, Function<T, String> details) {
        AtomicBoolean isChange = new AtomicBoolean();
        T answer = store.change(image -> {
            RegistryDecision<T> decision = rule.apply(image);
            isChange.set(!decision.records().isEmpty());
            return decision;
        });
        if (isChange.get()) {
            changeCount.increment();
            audit(caller, details.apply(answer));
        }
        return answer;
    }

    /** An open cluster has no audit log. */
    private static void audit(Caller caller, String details) {
        if (caller.gatekeeper().mode() == SecurityMode.OPEN) {
            LOG.info("a client at {} has {}", caller.identity().host(), TerminalText.escapeLine(details));
        } else {
            caller.gatekeeper()
                    .audit()
                    .write(Audit.Event.CHANGE, caller.identity(), "request", caller.request(), "details", details);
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
