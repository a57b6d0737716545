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
 * metadata. The search blocks.
 *
 * <p>An address counts as having no broker only if the connection is refused or the host is unknown, since a silent
 * broker may just be slow. Finding no broker does not prove that the cluster is new, since all brokers of an existing
 * cluster may be down. Only a response from another new broker proves that.
 */
final class BootstrapClusterFinder {
    private static final int TIMEOUT_MS = 3_000;

    /** The result of asking all addresses once. */
    sealed interface Result {
        /** A broker knows the voters of the cluster. */
        record Found(VoterSet voters) implements Result {}

        /** No broker told of a cluster, but one may run at these addresses. */
        record Unsure(SortedSet<String> addresses) implements Result {}

        /** The cluster is new: another broker has never been in one, or there is no other address. */
        record Fresh() implements Result {}

        /** No other broker runs at any address. */
        record None() implements Result {}
    }

    /** Probes one address. */
    interface Prober {
        /**
         * Queries the broker at this address's gRPC port for its cluster. Returns {@code Unsure} if it does not
         * respond, or has a cluster but knows no voters.
         */
        Result queryBroker(VoterAddress address);

        /**
         * Returns whether a voter may run at this address: false only if its Raft port is certainly closed. That port
         * opens when a quorum has formed.
         */
        boolean mayHaveVoter(VoterAddress address);
    }

    private final VoterAddress self;
    private final List<VoterAddress> addresses;
    private final Prober prober;

    BootstrapClusterFinder(VoterAddress self, List<VoterAddress> addresses, Prober prober) {
        this.self = self;
        this.addresses = addresses;
        this.prober = prober;
    }

    Result search() {
        Set<Integer> raftPorts = addresses.stream().map(VoterAddress::raftPort).collect(Collectors.toSet());
        SortedSet<String> unsure = new TreeSet<>();
        Set<String> requested = new TreeSet<>(Set.of(grpc(self), raft(self)));
        boolean isFresh = addresses.stream().allMatch(address -> raft(address).equals(raft(self)));
        for (VoterAddress address : addresses) {
            if (requested.add(grpc(address))) {
                Result response = prober.queryBroker(address);
                // A gRPC port may be a guess, so the broker there may belong to another cluster on the same host.
                if (response instanceof Result.Found found
                        && found.voters().addresses().stream()
                                .anyMatch(voter -> raftPorts.contains(voter.raftPort()))) {
                    return found;
                }
                isFresh |= response instanceof Result.Fresh;
                if (response instanceof Result.Unsure silent) {
                    unsure.addAll(silent.addresses());
                }
            }
            if (requested.add(raft(address)) && prober.mayHaveVoter(address)) {
                unsure.add(raft(address));
            }
        }
        if (!unsure.isEmpty()) {
            return new Result.Unsure(unsure);
        }
        return isFresh ? new Result.Fresh() : new Result.None();
    }

    private static String grpc(VoterAddress address) {
        return AddressText.of(address.host(), address.grpcPort());
    }

    private static String raft(VoterAddress address) {
        return AddressText.of(address.host(), address.raftPort());
    }

    /** Asks over the network. */
    record OverNetwork(GrpcTransport transport, BrokerId self) implements Prober {
        @Override
        public Result queryBroker(VoterAddress address) {
            ManagedChannel channel = transport.channel(address.host(), address.grpcPort());
            try {
                FindControllerResponse response = ControllerServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .findController(FindControllerRequest.getDefaultInstance());
                if (response.getVoters().getVotersCount() == 0) {
                    return withoutVoters(address, channel);
                }
                return new Result.Found(VoterSet.parse(
                        response.getVoters().getIndex(), response.getVoters().getVotersList()));
            } catch (StatusRuntimeException failed) {
                return failed.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
                        ? unsure(address)
                        : new Result.None();
            } catch (IllegalArgumentException malformed) {
                return unsure(address);
            } finally {
                channel.shutdownNow();
            }
        }

        /**
         * Classifies a broker that knows no voters. It may be new, a restarted non-voter, or this broker under another
         * name.
         */
        private Result withoutVoters(VoterAddress address, ManagedChannel channel) {
            ProbeResponse other = ControllerServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .probe(ProbeRequest.getDefaultInstance());
            if (other.getBrokerId() == self.value()) {
                return new Result.None();
            }
            return other.getClusterId().isEmpty() ? new Result.Fresh() : unsure(address);
        }

        private static Result unsure(VoterAddress address) {
            return new Result.Unsure(new TreeSet<>(Set.of(grpc(address))));
        }

        @Override
        public boolean mayHaveVoter(VoterAddress address) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(AddressText.bare(address.host()), address.raftPort()), TIMEOUT_MS);
                return true;
            } catch (ConnectException | UnknownHostException closed) {
                return false;
            } catch (IOException unreachable) {
                return true;
            }
        }
    }
}
