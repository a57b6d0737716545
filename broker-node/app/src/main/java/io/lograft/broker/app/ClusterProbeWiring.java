package io.lograft.broker.app;

import io.lograft.broker.api.operations.ClusterProbeServiceApi;
import io.lograft.broker.app.extension.BrokerHooks;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.listeners.RestEndpoint;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.ProbeTopicService;

/** Creates the service behind {@code cluster health --probe}, which holds its topics and names the REST listeners. */
record ClusterProbeWiring(GrpcServiceFactory.Parts parts, RestEndpoint rest, BrokerHooks hooks) {
    void addTo(BrokerLifecycle lifecycle, EventLoop metadata) {
        ProbeTopicService topics = new ProbeTopicService(
                parts.config().brokerId(),
                parts.session()::image,
                parts.clientCommands(),
                parts.config().topics(),
                metadata);
        lifecycle.addService(new ClusterProbeServiceApi(
                topics,
                metadata,
                () -> rest.describe().toBuilder()
                        .mergeFrom(hooks.describeListeners())
                        .build()));
        lifecycle.onStart(topics::start);
    }
}
