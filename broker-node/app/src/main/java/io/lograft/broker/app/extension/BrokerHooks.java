package io.lograft.broker.app.extension;

import io.lograft.broker.api.operations.GiveUpRangeHandler;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.broker.gateway.SimpleApiQueues;
import io.lograft.broker.group.Group;
import io.lograft.broker.group.UnservedShareGroup;
import io.lograft.broker.kafka.KafkaHandlerTable;
import io.lograft.broker.monitoring.BacklogSource;
import io.lograft.broker.monitoring.BrokerHealthObserver;
import io.lograft.broker.rest.RestApiRoute;
import io.lograft.broker.rest.RestSchemaEncoders;
import io.lograft.broker.service.ProduceSchemaValidation;
import io.lograft.broker.service.offset.RemoteTimestampLookup;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.client.Lograft;
import io.lograft.proto.v1.BrokerStore;
import io.lograft.proto.v1.DescribeRestListenerResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The places where one broker's core calls an option. A hook is either a list to which any option adds, or a default
 * that one option replaces. A default refuses what it cannot do, and never pretends to have done it.
 *
 * <p>One thread fills the hooks before the broker starts. After that, any thread may read them. What is built before
 * all options are added must keep a method reference, and not the hook's present value.
 */
public final class BrokerHooks {
    private final List<Supplier<DescribeRestListenerResponse>> listeners = new ArrayList<>();
    private final List<BrokerHealthObserver.Source> healthSources = new ArrayList<>();
    private final List<BacklogSource> backlogSources = new ArrayList<>();
    private final List<Consumer<KafkaHandlerTable>> kafkaRequests = new ArrayList<>();
    private final List<RestApiRoute> restRoutes = new ArrayList<>();
    private Function<String, Group> shareGroups = UnservedShareGroup::new;
    private Optional<Function<SimpleApiQueues.Clients, SimpleApiQueues>> simpleApiQueues = Optional.empty();
    private ProduceSchemaValidation produceValidation = MissingSchemaRegistry.INSTANCE;
    private RestSchemaEncoders restEncoders = MissingSchemaRegistry.INSTANCE;
    private Function<Lograft, RecordDecoder> consoleDecoders = cluster -> RecordDecoder.NONE;
    private GiveUpRangeHandler.SchemaIds lostSchemaIds = MissingSchemaRegistry.INSTANCE;
    private FetchBatchSource tieredBatches = MissingRemoteTier.INSTANCE;
    private RemoteTimestampLookup tieredTimes = MissingRemoteTier.INSTANCE;
    private Supplier<BrokerStore> ownStore = BrokerStore::getDefaultInstance;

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

    /** Reads a partition from its local log, and from the tier behind it. */
    public FetchBatchSource tieredBatches() {
        return tieredBatches;
    }

    /** Searches the tier behind the local logs by time. */
    public RemoteTimestampLookup tieredTimes() {
        return tieredTimes;
    }

    /** Describes the store of that tier for the cluster's health. */
    public BrokerStore ownStore() {
        return ownStore.get();
    }

    public boolean hasTier() {
        return tieredBatches != MissingRemoteTier.INSTANCE;
    }

    /** Puts a tier behind the local logs. {@code batches} must serve the local logs too. */
    public void useTier(FetchBatchSource batches, RemoteTimestampLookup times, Supplier<BrokerStore> store) {
        tieredBatches = batches;
        tieredTimes = times;
        ownStore = store;
    }

    /** Creates an empty share group for the group coordinator. */
    public Group shareGroup(String groupId) {
        return shareGroups.apply(groupId);
    }

    public void createShareGroupsWith(Function<String, Group> factory) {
        shareGroups = factory;
    }

    /** Creates what serves the simple API's calls for queues. Empty if no option serves them. */
    public Optional<Function<SimpleApiQueues.Clients, SimpleApiQueues>> simpleApiQueues() {
        return simpleApiQueues;
    }

    public void serveSimpleApiQueuesWith(Function<SimpleApiQueues.Clients, SimpleApiQueues> factory) {
        simpleApiQueues = Optional.of(factory);
    }

    /** Returns the steps that add the options' requests to Kafka's protocol, once the table has those of the core. */
    public List<Consumer<KafkaHandlerTable>> kafkaRequests() {
        return List.copyOf(kafkaRequests);
    }

    public void addKafkaRequests(Consumer<KafkaHandlerTable> requests) {
        kafkaRequests.add(requests);
    }

    /** Returns the options' routes of the {@code rest://} listener. */
    public List<RestApiRoute> restRoutes() {
        return List.copyOf(restRoutes);
    }

    public void addRestRoutes(List<RestApiRoute> routes) {
        restRoutes.addAll(routes);
    }

    /** Returns what the options add to the lag of the consumer groups. */
    public List<BacklogSource> backlogSources() {
        return List.copyOf(backlogSources);
    }

    public void addBacklogSource(BacklogSource source) {
        backlogSources.add(source);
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
