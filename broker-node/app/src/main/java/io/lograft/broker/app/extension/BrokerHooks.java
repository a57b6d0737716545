package io.lograft.broker.app.extension;

import io.lograft.broker.api.operations.GiveUpRangeHandler;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.broker.monitoring.BrokerHealthObserver;
import io.lograft.broker.rest.RestSchemaEncoders;
import io.lograft.broker.service.ProduceSchemaValidation;
import io.lograft.client.Lograft;
import io.lograft.proto.v1.DescribeRestListenerResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The places where one broker's core calls an option. A hook that no option fills refuses what it cannot do, and never
 * pretends to have done it.
 *
 * <p>One thread fills the hooks before the broker starts. After that, any thread may read them.
 */
public final class BrokerHooks {
    private final List<Supplier<DescribeRestListenerResponse>> listeners = new ArrayList<>();
    private final List<BrokerHealthObserver.Source> healthSources = new ArrayList<>();
    private ProduceSchemaValidation produceValidation = MissingSchemaRegistry.INSTANCE;
    private RestSchemaEncoders restEncoders = MissingSchemaRegistry.INSTANCE;
    private Function<Lograft, RecordDecoder> consoleDecoders = cluster -> RecordDecoder.NONE;
    private GiveUpRangeHandler.SchemaIds lostSchemaIds = MissingSchemaRegistry.INSTANCE;
    private SchemaBackups schemaBackups = MissingSchemaRegistry.INSTANCE;

    /** Checks the records of topics whose settings ask for it. */
    public ProduceSchemaValidation produceValidation() {
        return produceValidation;
    }

    public void validateRecordsWith(ProduceSchemaValidation validation) {
        produceValidation = validation;
    }

    /** Encodes the JSON of REST requests that name a schema. */
    public RestSchemaEncoders restEncoders() {
        return restEncoders;
    }

    public void encodeRestRecordsWith(RestSchemaEncoders encoders) {
        restEncoders = encoders;
    }

    /** Returns the decoder for the console's user whose client this is. */
    public RecordDecoder consoleDecoder(Lograft cluster) {
        return consoleDecoders.apply(cluster);
    }

    public void decodeConsoleRecordsWith(Function<Lograft, RecordDecoder> decoders) {
        consoleDecoders = decoders;
    }

    /** Runs before damaged records of {@code __schemas} are given up. */
    public GiveUpRangeHandler.SchemaIds lostSchemaIds() {
        return lostSchemaIds;
    }

    public void skipLostSchemaIdsWith(GiveUpRangeHandler.SchemaIds ids) {
        lostSchemaIds = ids;
    }

    public SchemaBackups schemaBackups() {
        return schemaBackups;
    }

    public void backUpSchemasWith(SchemaBackups backups) {
        schemaBackups = backups;
    }

    /** Returns what the options add to the broker's observations of its health. */
    public List<BrokerHealthObserver.Source> healthSources() {
        return List.copyOf(healthSources);
    }

    public void addHealthSource(BrokerHealthObserver.Source source) {
        healthSources.add(source);
    }

    /** Returns where the options' HTTP listeners are open. */
    public DescribeRestListenerResponse describeListeners() {
        DescribeRestListenerResponse.Builder all = DescribeRestListenerResponse.newBuilder();
        listeners.forEach(listener -> all.mergeFrom(listener.get()));
        return all.build();
    }

    /** Adds a listener that {@code cluster health --probe} tries. Its description sets only its own fields. */
    public void addListener(Supplier<DescribeRestListenerResponse> description) {
        listeners.add(description);
    }
}
