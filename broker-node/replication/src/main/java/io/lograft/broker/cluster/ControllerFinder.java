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
 * Asks all voters at once who the controller is: those that the configuration names and those that a broker has told of
 * since. Only the one that says "I am" counts: what others believe may be stale, and a controller that is up answers
 * for itself. A voter that is none waits a little before it says so, and answers the moment it becomes it. A silent
 * voter delays nothing: after a moment another round may begin, though a late answer is still good.
 *
 * <p>A voter's gRPC port may have changed since the quorum was formed or the configuration written, while its Raft port
 * is still the same and the quorum elects it. So a voter is asked at each address that is known of it: as configured,
 * as the quorum has it, and as it registered last. This broker is asked, too, as no other may know yet where it is; and
 * where an answer says at which address the controller has registered, that one is asked in the same round.
 *
 * <p>A controller of another cluster counts only where no broker of this cluster answers: one voter that was restarted
 * with an old configuration must not draw the brokers of a running cluster away.
 *
 * <p>Owned by: metadata loop.
 */
final class ControllerFinder {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerFinder.class);
    private static final long ANSWER_TIMEOUT_MS = 1_000;
    private static final long ROUND_MS = 150;
    /** Longer than a round and the pause after it, so that a request always waits at each voter. */
    private static final int WAIT_MS = 300;

    private final EventLoop loop;
    private final ControllerChannels channels;
    private final List<VoterAddress> configured;
    private final Supplier<ControllerPlace> self;
    private volatile VoterSet learned = VoterSet.UNKNOWN;
    /** Where the controller is by the last answer that knew it. */
    private Optional<ControllerPlace> hint = Optional.empty();

    /**
     * Sends nothing yet.
     *
     * @param self where this broker's own gRPC port is
     */
    ControllerFinder(
            EventLoop loop,
            ControllerChannels channels,
            List<VoterAddress> configured,
            Supplier<ControllerPlace> self) {
        this.loop = loop;
        this.channels = channels;
        this.configured = configured;
        this.self = self;
    }

    /** The voters as heard of last. Any thread. */
    VoterSet learned() {
        return learned;
    }

    /** A broker told who the voters are. */
    void learn(VoterSet voters) {
        if (!voters.voters().isEmpty() && voters.index() >= learned.index()) {
            learned = voters;
        }
    }

    /**
     * Calls back on the loop: with the controller, at most once; before that, at most once, with nothing, when all
     * that were asked have answered or the time of the round is over.
     *
     * @param image the newest metadata that this broker has
     */
    void find(String clusterId, ClusterImage image, Consumer<Optional<ControllerPlace>> callback) {
        Collection<ControllerPlace> places = places(image);
        channels.keepOnly(places);
        Round round = new Round(clusterId, callback);
        loop.schedule(ROUND_MS, round::timeOver);
        places.forEach(round::ask);
    }

    /** Each address once. */
    private Collection<ControllerPlace> places(ClusterImage image) {
        List<VoterAddress> voters =
                Stream.concat(learned.addresses().stream(), configured.stream()).toList();
        Stream<ControllerPlace> registered = voters.stream()
                .map(VoterAddress::broker)
                .distinct()
                .flatMap(id -> image.broker(id).stream())
                .map(broker -> ControllerPlace.of(broker.id(), broker.address()));
        Map<String, ControllerPlace> places = new LinkedHashMap<>();
        Stream.of(hint.stream(), voters.stream().map(ControllerPlace::of), registered, Stream.of(self.get()))
                .flatMap(stream -> stream)
                .filter(ControllerPlace::isReachable)
                .forEach(place -> places.putIfAbsent(place.address(), place));
        return places.values();
    }

    private final class Round {
        private final String clusterId;
        private final Consumer<Optional<ControllerPlace>> callback;
        private final Set<String> asked = new HashSet<>();
        private Optional<ControllerPlace> stranger = Optional.empty();
        private boolean isOwnClusterUp;
        private int missing;
        private boolean isFound;
        private boolean isVain;

        Round(String clusterId, Consumer<Optional<ControllerPlace>> callback) {
            this.clusterId = clusterId;
            this.callback = callback;
        }

        void ask(ControllerPlace place) {
            if (!asked.add(place.address())) {
                return;
            }
            missing++;
            ControllerServiceGrpc.newStub(channels.to(place))
                    .withDeadlineAfter(ANSWER_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .findController(
                            FindControllerRequest.newBuilder()
                                    .setWaitMs(WAIT_MS)
                                    .build(),
                            new StreamObserver<>() {
                                @Override
                                public void onNext(FindControllerResponse answer) {
                                    loop.execute(() -> answered(place, answer));
                                }

                                @Override
                                public void onError(Throwable failure) {
                                    loop.execute(Round.this::failed);
                                }

                                @Override
                                public void onCompleted() {
                                    // The answer came before.
                                }
                            });
        }

        private void answered(ControllerPlace asked, FindControllerResponse answer) {
            try {
                judge(asked, answer);
            } catch (IllegalArgumentException malformed) {
                LOG.warn("{} sent an invalid response: {}", asked, malformed.getMessage());
            }
            failed();
        }

        private void judge(ControllerPlace asked, FindControllerResponse answer) {
            // A broker of an older build does not say who it is.
            ControllerPlace place = answer.hasBrokerId()
                    ? new ControllerPlace(new BrokerId(answer.getBrokerId()), asked.host(), asked.port())
                    : asked;
            boolean isController = answer.getControllerId() == place.broker().value();
            boolean isOther = !clusterId.isEmpty()
                    && !answer.getClusterId().isEmpty()
                    && !answer.getClusterId().equals(clusterId);
            if (isOther || (!isController && !place.equals(asked))) {
                // The name may have had an outdated IP address, and the broker that it stands for may be the
                // controller.
                channels.reconnect(asked);
            }
            if (isOther) {
                LOG.warn(
                        "{} belongs to cluster {}, but this broker belongs to {}",
                        place,
                        answer.getClusterId(),
                        clusterId);
                stranger = isController ? Optional.of(place) : stranger;
                return;
            }
            isOwnClusterUp |= !answer.getClusterId().isEmpty();
            if (isController) {
                found(Optional.of(place));
            } else if (answer.hasController() && !isFound) {
                follow(answer.getController());
            }
            learn(VoterSet.parse(
                    answer.getVoters().getIndex(), answer.getVoters().getVotersList()));
        }

        private void follow(BrokerEndpoint controller) {
            ControllerPlace place = new ControllerPlace(
                    new BrokerId(controller.getBrokerId()), controller.getHost(), controller.getPort());
            if (place.isReachable()) {
                hint = Optional.of(place);
                ask(place);
            }
        }

        /** One of those that were asked is done with. */
        private void failed() {
            missing--;
            if (missing > 0) {
                return;
            }
            if (isOwnClusterUp || stranger.isEmpty()) {
                timeOver();
            } else {
                found(stranger);
            }
        }

        private void found(Optional<ControllerPlace> controller) {
            if (!isFound) {
                isFound = true;
                callback.accept(controller);
            }
        }

        private void timeOver() {
            if (!isFound && !isVain) {
                isVain = true;
                callback.accept(Optional.empty());
            }
        }
    }
}
