package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.lograft.model.HostAlias;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates the gRPC channel builders of clients and brokers. It has its own name resolver, because gRPC's rejects hosts
 * with an underscore, and logs a stack trace for a name that does not resolve.
 */
public final class GrpcChannelBuilders {
    private static final String SCHEME = "lograft-alias";

    private GrpcChannelBuilders() {}

    /** Returns a channel builder for this address. Throws IllegalArgumentException for an invalid host. */
    public static NettyChannelBuilder to(String host, int port) {
        return host.contains("_") ? lookedUp(host, port) : NettyChannelBuilder.forAddress(host, port);
    }

    /**
     * Returns a channel builder that logs nothing for an unknown name. That is normal for a client outside the brokers'
     * network, whose calls are relayed.
     */
    static NettyChannelBuilder ofClient(String host, int port) {
        boolean isLiteral = host.contains(":") || host.matches("[0-9.]+");
        return isLiteral ? NettyChannelBuilder.forAddress(host, port) : lookedUp(host, port);
    }

    private static NettyChannelBuilder lookedUp(String host, int port) {
        return NettyChannelBuilder.forTarget(Aliases.target(host, port)).intercept(new UnknownHost(host));
    }

    /** Names the host in the failure that gRPC gives a call when the lookup has found no address. */
    private record UnknownHost(String host) implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(ClientCall.Listener<R> listener, io.grpc.Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                public void onClose(Status status, io.grpc.Metadata trailers) {
                                    super.onClose(explained(status), trailers);
                                }
                            },
                            headers);
                }
            };
        }

        private Status explained(Status status) {
            return String.valueOf(status.getDescription()).startsWith("NameResolver returned no usable address")
                    ? status.withDescription("Unable to resolve host " + host)
                    : status;
        }
    }

    /** Provides the custom name resolver, and registers itself with gRPC on first use. */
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
        private boolean isLooking;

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

        /** gRPC calls this in its synchronization context, which therefore owns {@code isLooking}. */
        @Override
        public void refresh() {
            if (isLooking) {
                return;
            }
            isLooking = true;
            args.getOffloadExecutor().execute(() -> {
                ResolutionResult result = ResolutionResult.newBuilder()
                        .setAddressesOrError(addresses())
                        .build();
                args.getSynchronizationContext().execute(() -> {
                    isLooking = false;
                    listener.onResult2(result);
                });
            });
        }

        private StatusOr<List<EquivalentAddressGroup>> addresses() {
            String authority = target.getAuthority();
            int colon = authority.lastIndexOf(':');
            String host = HostAlias.host(authority.substring(0, colon));
            int port = Integer.parseInt(authority.substring(colon + 1));
            try {
                SocketAddress proxy = args.getProxyDetector().proxyFor(InetSocketAddress.createUnresolved(host, port));
                if (proxy != null) {
                    return StatusOr.fromValue(List.of(new EquivalentAddressGroup(proxy)));
                }
                return StatusOr.fromValue(Stream.of(InetAddress.getAllByName(host))
                        .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
                        .toList());
            } catch (UnknownHostException unknown) {
                // Without an address the calls fail, and gRPC looks again later. It would log an error with its trace.
                return StatusOr.fromValue(List.of());
            } catch (IOException | RuntimeException failed) {
                return StatusOr.fromStatus(Status.UNAVAILABLE
                        .withDescription("Unable to resolve host " + host)
                        .withCause(failed));
            }
        }

        @Override
        public void shutdown() {}
    }
}
