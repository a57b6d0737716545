package io.lograft.client.transport;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.lograft.model.HostAlias;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/** Begins the channels of clients and brokers, also to hosts with an underscore, which gRPC's resolver refuses. */
public final class HostChannels {
    private static final String SCHEME = "lograft-alias";

    private HostChannels() {}

    /** Throws IllegalArgumentException for a text that is no host. */
    public static NettyChannelBuilder to(String host, int port) {
        return host.contains("_")
                ? NettyChannelBuilder.forTarget(Aliases.target(host, port))
                : NettyChannelBuilder.forAddress(host, port);
    }

    /** Registers itself with gRPC when the first such host is used. */
    private static final class Aliases extends NameResolverProvider {
        static {
            NameResolverRegistry.getDefaultRegistry().register(new Aliases());
        }

        private static String target(String host, int port) {
            return SCHEME + "://" + HostAlias.of(host) + ":" + port + "/";
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /** The lowest, so that an application's other channels keep their default. */
        @Override
        protected int priority() {
            return 0;
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args args) {
            return SCHEME.equals(target.getScheme()) ? new Lookup(target, args) : null;
        }
    }

    /** Looks the name up again after each lost connection, since a container may come back at another address. */
    private static final class Lookup extends NameResolver {
        private final URI target;
        private final Args args;
        private Listener2 listener;

        private Lookup(URI target, Args args) {
            this.target = target;
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return target.getAuthority();
        }

        @Override
        public void start(Listener2 channel) {
            listener = channel;
            refresh();
        }

        @Override
        public void refresh() {
            args.getOffloadExecutor().execute(() -> {
                ResolutionResult result = ResolutionResult.newBuilder()
                        .setAddressesOrError(addresses())
                        .build();
                args.getSynchronizationContext().execute(() -> listener.onResult2(result));
            });
        }

        private StatusOr<List<EquivalentAddressGroup>> addresses() {
            String authority = target.getAuthority();
            int colon = authority.lastIndexOf(':');
            String host = HostAlias.host(authority.substring(0, colon));
            int port = Integer.parseInt(authority.substring(colon + 1));
            try {
                return StatusOr.fromValue(Stream.of(InetAddress.getAllByName(host))
                        .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
                        .toList());
            } catch (UnknownHostException e) {
                return StatusOr.fromStatus(Status.UNAVAILABLE
                        .withDescription("Unable to resolve host " + host)
                        .withCause(e));
            }
        }

        @Override
        public void shutdown() {}
    }
}
