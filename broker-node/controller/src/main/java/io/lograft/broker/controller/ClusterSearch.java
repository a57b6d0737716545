package io.lograft.broker.controller;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.FindControllerRequest;
import io.lograft.proto.v1.FindControllerResponse;
import io.lograft.proto.v1.ProbeRequest;
import io.lograft.proto.v1.ProbeResponse;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Searches the addresses of {@code metadata.bootstrap.servers} for a running cluster, when a broker starts without
 * metadata. Only a refused connection or an unknown host proves that no broker is there, since a silent address may
 * just be slow. Only another new broker proves that the cluster is new, since all brokers of an existing one may be
 * down. Blocks its thread.
 */
final class ClusterSearch {
    private static final int ANSWER_MS = 3_000;

    /** The result of asking all addresses once. */
    sealed interface Finding {
        /** A broker knows the voters of the cluster. */
        record Found(VoterSet voters) implements Finding {}

        /** No broker told of a cluster, but one may run at these addresses. */
        record Unsure(SortedSet<String> addresses) implements Finding {}

        /** The cluster is new: another broker has never been in one, or there is no other address. */
        record Fresh() implements Finding {}

        /** No other broker runs at any address. */
        record None() implements Finding {}
    }

    /** Probes one address. */
    interface Questions {
        /** What a broker at the gRPC port knows; {@code Unsure} if it is silent, or has a cluster but knows no voters. */
        Finding askBroker(VoterAddress place);

        /** False only if the Raft port is certainly closed. It opens when a quorum has formed. */
        boolean mayHaveVoter(VoterAddress place);
    }

    private final VoterAddress self;
    private final List<VoterAddress> places;
    private final Questions questions;

    ClusterSearch(VoterAddress self, List<VoterAddress> places, Questions questions) {
        this.self = self;
        this.places = places;
        this.questions = questions;
    }

    Finding look() {
        Set<Integer> raftPorts = places.stream().map(VoterAddress::raftPort).collect(Collectors.toSet());
        SortedSet<String> unsure = new TreeSet<>();
        Set<String> asked = new TreeSet<>(Set.of(grpc(self), raft(self)));
        boolean isFresh = places.stream().allMatch(place -> raft(place).equals(raft(self)));
        for (VoterAddress place : places) {
            if (asked.add(grpc(place))) {
                Finding answer = questions.askBroker(place);
                // A gRPC port may be a guess, so the broker there may belong to another cluster on the same host.
                if (answer instanceof Finding.Found found
                        && found.voters().addresses().stream()
                                .anyMatch(voter -> raftPorts.contains(voter.raftPort()))) {
                    return found;
                }
                isFresh |= answer instanceof Finding.Fresh;
                if (answer instanceof Finding.Unsure silent) {
                    unsure.addAll(silent.addresses());
                }
            }
            if (asked.add(raft(place)) && questions.mayHaveVoter(place)) {
                unsure.add(raft(place));
            }
        }
        if (!unsure.isEmpty()) {
            return new Finding.Unsure(unsure);
        }
        return isFresh ? new Finding.Fresh() : new Finding.None();
    }

    private static String grpc(VoterAddress place) {
        return AddressText.of(place.host(), place.grpcPort());
    }

    private static String raft(VoterAddress place) {
        return AddressText.of(place.host(), place.raftPort());
    }

    /** Asks over the network. */
    record OverNetwork(GrpcTransport transport, BrokerId self) implements Questions {
        @Override
        public Finding askBroker(VoterAddress place) {
            ManagedChannel channel = transport.channel(place.host(), place.grpcPort());
            try {
                FindControllerResponse answer = ControllerServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(ANSWER_MS, TimeUnit.MILLISECONDS)
                        .findController(FindControllerRequest.getDefaultInstance());
                if (answer.getVoters().getVotersCount() == 0) {
                    return withoutVoters(place, channel);
                }
                return new Finding.Found(VoterSet.parse(
                        answer.getVoters().getIndex(), answer.getVoters().getVotersList()));
            } catch (StatusRuntimeException failed) {
                return failed.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
                        ? unsure(place)
                        : new Finding.None();
            } catch (IllegalArgumentException malformed) {
                return unsure(place);
            } finally {
                channel.shutdownNow();
            }
        }

        /**
         * Classifies a broker that knows no voters. It may be new, a restarted non-voter, or this broker under another
         * name.
         */
        private Finding withoutVoters(VoterAddress place, ManagedChannel channel) {
            ProbeResponse other = ControllerServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(ANSWER_MS, TimeUnit.MILLISECONDS)
                    .probe(ProbeRequest.getDefaultInstance());
            if (other.getBrokerId() == self.value()) {
                return new Finding.None();
            }
            return other.getClusterId().isEmpty() ? new Finding.Fresh() : unsure(place);
        }

        private static Finding unsure(VoterAddress place) {
            return new Finding.Unsure(new TreeSet<>(Set.of(grpc(place))));
        }

        @Override
        public boolean mayHaveVoter(VoterAddress place) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(AddressText.bare(place.host()), place.raftPort()), ANSWER_MS);
                return true;
            } catch (ConnectException | UnknownHostException closed) {
                return false;
            } catch (IOException unreachable) {
                return true;
            }
        }
    }
}
