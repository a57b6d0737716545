package io.lograft.client.transport;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverRegistry;
import io.grpc.internal.DnsNameResolverProvider;
import io.grpc.internal.PickFirstLoadBalancerProvider;

/**
 * Registers gRPC's default load balancer and name resolver if their service files are lost. Several jars of gRPC have
 * service files of the same name, and Maven's {@code jar-with-dependencies} keeps only one of each.
 */
final class GrpcCoreProviders {
    private GrpcCoreProviders() {}

    static void registerMissing() {
        LoadBalancerRegistry balancers = LoadBalancerRegistry.getDefaultRegistry();
        if (balancers.getProvider("pick_first") == null) {
            balancers.register(new PickFirstLoadBalancerProvider());
        }
        NameResolverRegistry resolvers = NameResolverRegistry.getDefaultRegistry();
        if (resolvers.getProviderForScheme("dns") == null) {
            resolvers.register(new DnsNameResolverProvider());
        }
    }
}
