package io.lograft.broker.sim.combined;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.app.remote.wiring.SchemaRegistryBackupAdapter;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.SchemaBackupWriter;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaRegistrationRequest;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryWriteResult;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.model.Failure;
import io.lograft.model.InternalTopic;
import io.lograft.model.SchemaDefinition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Registers schemas, with the product's decisions, backups and restores. A broker's store of schemas blocks, so one image for
 * each cluster stands in for the log. It can be reached while its topic has a leader, and each broker's copy lags behind it.
 */
final class SchemaUsers implements CombinedPart {
    private final CombinedRun run;
    private final CachingSchemaParser parsed = new CachingSchemaParser();
    /** By the number of the cluster. */
    private final Map<Integer, SchemaRegistryImage> logs = new HashMap<>();

    private final Set<Integer> givenIds = new HashSet<>();
    private SchemaRegistryImage promised = SchemaRegistryImage.EMPTY;
    private CombinedCluster cluster;

    SchemaUsers(CombinedRun run) {
        this.run = run;
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
        SchemaRegistryImage restored = log(cluster);
        promised.allVersions()
                .filter(version ->
                        !restored.has(version) || !restored.describe(version).equals(promised.describe(version)))
                .forEach(lost -> run.fail(Invariant.POINT_RESTORED, lost + " is lost"));
        if (restored.schemaCount() < givenIds.size()) {
            run.tally().count(Tally.Event.SCHEMA_LOST);
        }
        next();
    }

    private void next() {
        cluster.after(run.world().between(200, 3_000), () -> {
            if (!cluster.isHealed()) {
                new CombinedClient(cluster)
                        .<Boolean>toCoordinator(
                                InternalTopic.SCHEMAS, "", (broker, at) -> completedFuture(true), reached -> {
                                    reached.ifPresent(leader -> register());
                                    next();
                                });
            }
        });
    }

    private void register() {
        String name = "s" + givenIds.size();
        String text = "{\"type\":\"fixed\",\"name\":\"" + name + "\",\"size\":1}";
        SchemaRegistrationRequest registration = new SchemaRegistrationRequest(
                SubjectName.parse(name), new SchemaDefinition("AVRO", text, List.of(), "", ""), 0, 0);
        int id = change(cluster, image -> registration.decide(image, parsed)).id();
        run.tally().count(Tally.Event.SCHEMA_REGISTERED);
        if (!givenIds.add(id)) {
            run.fail(Invariant.SCHEMA_IDS_UNIQUE, "the id " + id + " is given again");
        }
    }

    private SchemaRegistryImage log(CombinedCluster of) {
        return logs.getOrDefault(of.number(), SchemaRegistryImage.EMPTY);
    }

    private <T> T change(CombinedCluster in, Function<SchemaRegistryImage, SchemaRegistryWriteResult<T>> rule) {
        SchemaRegistryWriteResult<T> decision = rule.apply(log(in));
        logs.put(in.number(), log(in).apply(decision.records()));
        return decision.response();
    }

    /** The result makes the schemas so far a promise. */
    Runnable promise() {
        SchemaRegistryImage then = log(cluster);
        return () -> promised = then;
    }

    /** The backups of one broker. */
    SchemaBackupWriter<SchemaRegistryImage> series(CombinedCluster in, BackupContext context) {
        AtomicReference<SchemaRegistryImage> copy = new AtomicReference<>(SchemaRegistryImage.EMPTY);
        Runnable read = () -> copy.set(log(in));
        context.loop().scheduleEvery(1_000, read);
        return SchemaRegistryBackupAdapter.series(
                context, copy::get, () -> CompletableFuture.runAsync(read, context.loop()));
    }

    /** As in a broker, the first change creates the registry's topic. */
    CompletableFuture<Void> restore(
            CombinedCluster in, CombinedBroker broker, SchemaRegistryBackupFile saved, int jumpCount) {
        return broker.topic(InternalTopic.SCHEMAS).find("").thenAccept(leader -> {
            if (leader instanceof LeaderLookupResult.Missing(Failure failure)) {
                throw new RequestFailedException(failure);
            }
            // With a clock that stands still, the count of jumps alone must keep the ids apart.
            SchemaRegistryBackupAdapter.restore(saved, jumpCount, 0, rule -> change(in, rule));
        });
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        return Optional.empty();
    }
}
