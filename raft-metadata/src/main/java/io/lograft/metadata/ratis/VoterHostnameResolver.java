package io.lograft.metadata.ratis;

import io.lograft.model.HostAlias;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.apache.ratis.thirdparty.io.grpc.internal.DnsNameResolverProvider;

/**
 * A gRPC name resolver for voters whose host names contain an underscore, which gRPC's own resolver rejects. All other
 * names are delegated to that one. Ratis shades gRPC, so the SDK's resolver cannot be used.
 */
final class VoterHostnameResolver extends NameResolverProvider {
    private static final VoterHostnameResolver INSTANCE = new VoterHostnameResolver();

    private final DnsNameResolverProvider usual = new DnsNameResolverProvider();

    private VoterHostnameResolver() {}

    /** To be called before Ratis opens a channel; may be repeated. */
    static void register() {
        NameResolverRegistry.getDefaultRegistry().register(INSTANCE);
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return usual.priority() + 1;
    }

    @Override
    public String getDefaultScheme() {
        return usual.getDefaultScheme();
    }

    /** The target is {@code dns:///HOST:PORT}. */
    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        String path = String.valueOf(target.getPath());
        int colon = path.lastIndexOf(':');
        return path.contains("_") && colon > 0
                ? new VoterLookup(path.substring(1, colon), Integer.parseInt(path.substring(colon + 1)), args)
                : usual.newNameResolver(target, args);
    }

    private static final class VoterLookup extends NameResolver {
        private final String host;
        private final int port;
        private final Args args;
        private Listener2 listener;

        private VoterLookup(String host, int port, Args args) {
            this.host = host;
            this.port = port;
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return HostAlias.of(host) + ":" + port;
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
