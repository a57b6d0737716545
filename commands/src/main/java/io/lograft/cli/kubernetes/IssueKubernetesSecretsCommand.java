package io.lograft.cli.kubernetes;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.security.CertificateCommands;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code kubernetes certificates}: issues and renews the TLS certificates of brokers and users, and stores them with
 * their CA in Kubernetes secrets.
 *
 * <p>The chart runs this as a job, because Helm cannot put a broker's id into a certificate. If each pod signed its
 * own, all pods would hold the key of the CA.
 */
@Command(
        name = "certificates",
        description = {
            "Keep a CA and the certificates of brokers and users in secrets.",
            "A certificate is issued if it is missing, lacks a host, is from another CA, or expires within 120 days."
        },
        footer = {
            "",
            "Example:",
            "  lograft kubernetes certificates shop --brokers 0@shop-0 --users admin --account /account"
        })
final class IssueKubernetesSecretsCommand extends KubernetesSubcommand {
    @Parameters(paramLabel = "NAME", description = "The secrets are NAME-ca, NAME-brokers and NAME-user-USER.")
    private String name;

    @Option(
            names = "--brokers",
            paramLabel = "ID@HOST",
            split = ",",
            required = true,
            description = "Each name or address that a broker is reached by; an id may be repeated.")
    private List<String> brokers;

    @Option(names = "--users", paramLabel = "USER", split = ",", description = "The users who get a certificate.")
    private List<String> users;

    @Override
    CliCommandResult run(CliContext context, KubernetesApi api) throws IOException {
        Map<Integer, List<String>> hosts = hosts();
        Path scratch = Files.createTempDirectory("lograft-certificates");
        try {
            List<String> written = new CertificateSecrets(api, name, scratch, Instant.now())
                    .update(hosts, users == null ? List.of() : users);
            record Issued(List<String> written) {}
            return CliCommandResult.of(
                    new Issued(written),
                    written.isEmpty() ? "all certificates are current" : "written: " + String.join(", ", written));
        } finally {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(scratch)) {
                for (Path file : files) {
                    Files.delete(file);
                }
            }
            Files.delete(scratch);
        }
    }

    private Map<Integer, List<String>> hosts() {
        try {
            return CertificateCommands.hostsByBroker(brokers);
        } catch (IllegalArgumentException wrong) {
            throw new CliFailure(CliFailure.USAGE, wrong.getMessage());
        }
    }
}
