package io.lograft.broker.app.schema.wiring;

import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.schema.registry.SchemaIdJump;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.service.SchemaIdGate;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.OperationsSettingTable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Stops new schema ids while a mirror copies schemas, and while the metadata pause them. Thread-safe. */
record ClusterSchemaIdGate(BrokerSession session, SchemaRegistryStore store) implements SchemaIdGate {
    @Override
    public Optional<SchemaRegistryException> refusal() {
        ClusterImage image = session.image();
        return refusalWhileMirrored(image)
                .or(() -> image.areSchemaIdsPaused() ? Optional.of(paused()) : Optional.empty());
    }

    /** While a mirror copies schemas, its source could assign the same id to another schema. */
    private static Optional<SchemaRegistryException> refusalWhileMirrored(ClusterImage image) {
        return image.mirrors().all().stream()
                .filter(mirror -> mirror.state() != Mirror.State.ENDED
                        && !mirror.source().registryUrl().isEmpty())
                .findFirst()
                .map(mirror -> SchemaRegistryException.whileMirrored(
                        mirror.name(), mirror.source().registryUrl()));
    }

    private static SchemaRegistryException paused() {
        return SchemaRegistryErrorCode.NOT_PERMITTED.because(
                "the registry gives no ids, because mirrored or restored records"
                        + " may name ids that it lacks; bring those schemas with \"lograft schema"
                        + " import\" if there are any, and then run \"lograft schema config --mode READWRITE\"");
    }

    /** The ids jump first, because the operator may have found only some of the schemas, or none. */
    @Override
    public void resume() {
        ClusterImage image = session.image();
        if (!image.areSchemaIdsPaused()) {
            return;
        }
        var unused = store.change(SchemaIdJump.after(
                store.current(), image.dueSchemaIdJumps().orElseThrow(), Clock.SYSTEM.wallMs())::decide);
        MetadataCommandReply reply = session.submit(endOfPause(image)).join();
        if (!reply.isOk()) {
            throw SchemaRegistryErrorCode.STORE.because("the ids are still paused: " + reply.message());
        }
    }

    /** A mirror that has not ended would pause the ids again if the setting were removed. */
    private static MetadataCommand endOfPause(ClusterImage image) {
        String key = OperationsSettingTable.SCHEMA_IDS_PAUSED.key();
        boolean staysAsZero = image.supports(Feature.PAUSED_SCHEMA_IDS)
                && image.mirrors().all().stream().anyMatch(mirror -> mirror.state() != Mirror.State.ENDED);
        return new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS,
                new TreeMap<>(staysAsZero ? Map.of(key, "0") : Map.of()),
                new TreeSet<>(staysAsZero ? Set.of() : Set.of(key)),
                false);
    }
}
