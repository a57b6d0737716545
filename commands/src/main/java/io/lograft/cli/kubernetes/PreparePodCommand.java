package io.lograft.cli.kubernetes;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import io.lograft.client.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code kubernetes prepare-pod}: writes a broker's configuration and security directory before it starts. All pods of
 * a StatefulSet mount the same volumes, so each has to pick its own files.
 */
@Command(
        name = "prepare-pod",
        description = "Write a broker's own broker.properties and security directory, before it starts in its pod.",
        footer = {
            "",
            "Example:",
            "  lograft kubernetes prepare-pod 0 --settings /settings --out /pod --account /account"
        })
final class PreparePodCommand extends KubernetesSubcommand {
    /** Kubernetes updates mounted files about once a minute. */
    private static final Duration FILE_WAIT_MAX = Duration.ofMinutes(3);

    private static final long POLL_MS = 500;

    @Parameters(paramLabel = "ID", description = "Id of the broker.")
    private int id;

    @Option(
            names = "--settings",
            paramLabel = "DIR",
            required = true,
            description = "The mounted ConfigMap, with broker-ID.properties.")
    private Path settings;

    @Option(
            names = "--certificates",
            paramLabel = "DIR",
            description = "The mounted secret, with ca.crt, broker-ID.crt and broker-ID.key.")
    private Path certificates;

    @Option(names = "--node", paramLabel = "NAME", description = "The pod's node. Default: the broker gets no rack.")
    private String node;

    @Option(
            names = "--rack-label",
            paramLabel = "LABEL",
            defaultValue = "topology.kubernetes.io/zone",
            description = "The label of the node that becomes broker.rack. Default: topology.kubernetes.io/zone.")
    private String rackLabel;

    @Option(names = "--out", paramLabel = "DIR", required = true, description = "Where to write.")
    private Path out;

    @Override
    CliCommandResult run(CliContext context, KubernetesApi api) throws IOException, InterruptedException {
        Optional<String> rack =
                node == null ? Optional.empty() : api.nodeLabel(node, rackLabel).filter(value -> !value.isEmpty());
        if (node != null && rack.isEmpty()) {
            context.err().println("note: node " + node + " has no label " + rackLabel + ", so the broker has no rack");
        }
        String own = Files.readString(await(context, settings.resolve("broker-" + id + ".properties")));
        Files.writeString(
                out.resolve("broker.properties"),
                own + rack.map(value -> "\nbroker.rack=" + value + "\n").orElse(""));
        if (certificates != null) {
            linkCertificates(context, Files.createDirectories(out.resolve("security")));
        }
        record Prepared(int brokerId, Optional<String> rack) {}
        return CliCommandResult.of(
                new Prepared(id, rack),
                "prepared broker " + id + rack.map(value -> " in rack " + value).orElse(""));
    }

    /** Through links the broker sees renewed files, and optional ones that are added to the secret later. */
    private void linkCertificates(CliContext context, Path security) throws IOException, InterruptedException {
        for (String ending : List.of(".crt", ".key")) {
            Path own = await(context, certificates.resolve(CertificateSecrets.brokerFiles(id) + ending));
            link(security.resolve(TlsFiles.OWN + ending), own);
        }
        for (String shared : List.of(TlsFiles.AUTHORITIES, TlsFiles.CLIENT_AUTHORITIES, "public.crt", "public.key")) {
            link(security.resolve(shared), certificates.resolve(shared));
        }
    }

    /** An init container may run again, and then finds its links. */
    private static void link(Path link, Path target) throws IOException {
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, target.toAbsolutePath());
    }

    /** The pod of an added broker may start before its certificate has been issued. */
    private static Path await(CliContext context, Path file) throws InterruptedException {
        if (!Files.exists(file)) {
            context.err().println("waiting for " + file);
        }
        if (!new Deadline(FILE_WAIT_MAX).until(() -> Files.exists(file), POLL_MS)) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "there is no " + file + "; add brokers with \"helm upgrade\", not with \"kubectl scale\", and"
                            + " check that the job for the certificates has succeeded");
        }

        return file;
    }
}
