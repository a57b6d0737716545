package io.lograft.broker.cluster;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.FindControllerRequest;
import io.lograft.proto.v1.FindControllerResponse;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the active controller for this broker, by querying all configured and discovered voters of the metadata quorum
 * in parallel, in repeated rounds. A broker is accepted as the controller only if it says so itself, because other
 * brokers may be out of date. A voter that is not the controller delays its response briefly, and responds at once if
 * it is elected meanwhile. An unresponsive voter does not delay the next round, and its late response is still used.
 *
 * <p>The queries use gRPC, whereas elections use a separate Raft port. So a voter whose gRPC port has changed can still
 * become the controller. Each voter is therefore queried at all its known addresses: from the configuration, the quorum
 * and its last registration. The local broker is queried too, since no other may know its address yet. If a response
 * contains the controller's address, that address is queried in the same round.
 *
 * <p>A controller of another cluster is accepted only if no broker of this cluster responds. Otherwise one voter
 * restarted with an old configuration could draw the brokers away from a running cluster.
 *
 * <p>Owned by: metadata loop.
 */
final class ControllerFinder {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerFinder.class);
    private static final long RESPONSE_TIMEOUT_MS = 1_000;
    private static final long ROUND_MS = 150;
    /** Longer than a round plus the backoff after it, so that a request is always waiting at each voter. */
    private static final int WAIT_MS = 300;

    private final EventLoop loop;
    private final ControllerChannels channels;
    private final List<VoterAddress> configured;
    private final Supplier<ControllerEndpoint> self;
    private volatile VoterSet learned = VoterSet.UNKNOWN;
    /** The controller's address, from the last response that contained one. */
    private Optional<ControllerEndpoint> hint = Optional.empty();

    /**
     * Creates an idle finder.
     *
     * @param self supplies the local gRPC endpoint
     */
    ControllerFinder(
            EventLoop loop,
            ControllerChannels channels,
            List<VoterAddress> configured,
            Supplier<ControllerEndpoint> self) {
        this.loop = loop;
        this.channels = channels;
        this.configured = configured;
        this.self = self;
    }

    /** Returns the last known voters. May be called by any thread. */
    VoterSet learned() {
        return learned;
    }

    /** Records a voter set reported by a broker, unless it is empty or out of date. */
    void learn(VoterSet voters) {
        if (!voters.voters().isEmpty() && voters.index() >= learned.index()) {
            learned = voters;
        }
    }

    /**
     * Starts one round of queries. The callback runs on the loop, and receives the controller at most once. Before that
     * it may receive one empty result, when all queries have ended or the round times out.
     *
     * @param image the newest metadata that this broker has
     */
    void find(String clusterId, ClusterImage image, Consumer<Optional<ControllerEndpoint>> callback) {
        Collection<ControllerEndpoint> endpoints = endpoints(image);
        channels.keepOnly(endpoints);
        Round round = new Round(clusterId, callback);
        loop.schedule(ROUND_MS, round::timeOver);
        endpoints.forEach(round::query);
    }

    /** Returns the endpoints to query, without duplicates. */
    private Collection<ControllerEndpoint> endpoints(ClusterImage image) {
        List<VoterAddress> voters =
                Stream.concat(learned.addresses().stream(), configured.stream()).toList();
        Stream<ControllerEndpoint> registered = voters.stream()
                .map(VoterAddress::broker)
                .distinct()
                .flatMap(id -> image.broker(id).stream())
                .map(broker -> ControllerEndpoint.of(broker.id(), broker.address()));
        Map<String, ControllerEndpoint> endpoints = new LinkedHashMap<>();
        Stream.of(hint.stream(), voters.stream().map(ControllerEndpoint::of), registered, Stream.of(self.get()))
                .flatMap(stream -> stream)
                .filter(ControllerEndpoint::isValid)
                .forEach(place -> endpoints.putIfAbsent(place.address(), place));
        return endpoints.values();
    }

    private final class Round {
        private final String clusterId;
        private final Consumer<Optional<ControllerEndpoint>> callback;
        private final Set<String> asked = new HashSet<>();
        private Optional<ControllerEndpoint> foreignController = Optional.empty();
        private boolean isOwnClusterUp;
        private int missing;
        private boolean isFound;
        private boolean isFailureReported;

        Round(String clusterId, Consumer<Optional<ControllerEndpoint>> callback) {
            this.clusterId = clusterId;
            this.callback = callback;
        }

        void query(ControllerEndpoint place) {
            if (!asked.add(place.address())) {
                return;
            }
            missing++;
            ControllerServiceGrpc.newStub(channels.to(place))
                    .withDeadlineAfter(RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .findController(
                            FindControllerRequest.newBuilder()
                                    .setWaitMs(WAIT_MS)
                                    .build(),
                            new StreamObserver<>() {
                                @Override
                                public void onNext(FindControllerResponse response) {
                                    loop.execute(() -> onResponse(place, response));
                                }

                                @Override
                                public void onError(Throwable failure) {
                                    loop.execute(Round.this::queryEnded);
                                }

                                @Override
                                public void onCompleted() {
                                    // onNext has already handled the response.
                                }
                            });
        }

        private void onResponse(ControllerEndpoint requested, FindControllerResponse response) {
            try {
                evaluate(requested, response);
            } catch (IllegalArgumentException malformed) {
                LOG.warn("{} sent an invalid response: {}", requested, malformed.getMessage());
            }
            queryEnded();
        }

        private void evaluate(ControllerEndpoint requested, FindControllerResponse response) {
            ControllerEndpoint place =
                    new ControllerEndpoint(new BrokerId(response.getBrokerId()), requested.host(), requested.port());
            boolean isController = response.getControllerId() == place.broker().value();
            boolean isOther = !clusterId.isEmpty()
                    && !response.getClusterId().isEmpty()
                    && !response.getClusterId().equals(clusterId);
            if (isOther || (!isController && !place.equals(requested))) {
                // The name may have had an outdated IP address, and the broker that it stands for may be the
                // controller.
                channels.reconnect(requested);
            }
            if (isOther) {
                LOG.warn(
                        "{} belongs to cluster {}, but this broker belongs to {}",
                        place,
                        response.getClusterId(),
                        clusterId);
                foreignController = isController ? Optional.of(place) : foreignController;
                return;
            }
            isOwnClusterUp |= !response.getClusterId().isEmpty();
            if (isController) {
                found(Optional.of(place));
            } else if (response.hasController() && !isFound) {
                follow(response.getController());
            }
            learn(VoterSet.parse(
                    response.getVoters().getIndex(), response.getVoters().getVotersList()));
        }

        private void follow(BrokerEndpoint controller) {
            ControllerEndpoint place = new ControllerEndpoint(
                    new BrokerId(controller.getBrokerId()), controller.getHost(), controller.getPort());
            if (place.isValid()) {
                hint = Optional.of(place);
                query(place);
            }
        }

        /** Counts a query as ended, and finishes the round after the last one. */
        private void queryEnded() {
            missing--;
            if (missing > 0) {
                return;
            }
            if (isOwnClusterUp || foreignController.isEmpty()) {
                timeOver();
            } else {
                found(foreignController);
            }
        }

        private void found(Optional<ControllerEndpoint> controller) {
            if (!isFound) {
                isFound = true;
                callback.accept(controller);
            }
        }

        private void timeOver() {
            if (!isFound && !isFailureReported) {
                isFailureReported = true;
                callback.accept(Optional.empty());
            }
        }
    }
}
