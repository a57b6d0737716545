package io.lograft.it.kubernetes;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Stands in for DNS, with two hosts files for the JDK: the names inside the cluster, and those outside. There is no proxy.
 * A service's name leads straight to its pods, which works because the chart's services keep the numbers of the ports.
 */
record ServiceNames(Path inside, Path outside) {
    void publish(List<Manifest> services, Collection<PodProcess> pods) throws IOException {
        String machine = "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName() + "\n";
        StringBuilder inner = new StringBuilder(machine);
        StringBuilder outer = new StringBuilder(machine);
        for (Manifest service : services) {
            String name = service.name() + "." + ControlPlane.NAMESPACE + ".svc.cluster.local";
            String external = service.texts("metadata.annotations").get("external-dns.alpha.kubernetes.io/hostname");
            for (PodProcess pod : pods) {
                if (!isBehind(pod, service)) {
                    continue;
                }
                inner.append(pod.address() + " " + name + "\n");
                if (pod.manifest().text("spec.subdomain").equals(service.name())) {
                    inner.append(pod.address() + " " + pod.manifest().text("spec.hostname") + "." + name + "\n");
                }
                if (external != null) {
                    outer.append(pod.address() + " " + external + "\n");
                }
            }
        }
        PodVolumes.replace(inside, inner.toString());
        PodVolumes.replace(outside, outer.toString());
    }

    /** The command that runs a client with one of the files. It needs a process of its own, as a JVM chooses that file at its start. */
    static List<String> javaWith(Path hosts, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "--enable-native-access=ALL-UNNAMED",
                "-Djdk.net.hosts.file=" + hosts,
                "-Dsun.net.inetaddr.ttl=1",
                "-Dnetworkaddress.cache.ttl=1",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }

    private static boolean isBehind(PodProcess pod, Manifest service) {
        return pod.labels()
                        .entrySet()
                        .containsAll(service.texts("spec.selector").entrySet())
                && (pod.isReady() || service.has("spec.publishNotReadyAddresses"));
    }
}
