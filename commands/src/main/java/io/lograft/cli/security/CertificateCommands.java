package io.lograft.cli.security;

import io.lograft.cli.CliContext;
import io.lograft.client.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code security} commands that create a CA, issue and renew TLS certificates, and show the brokers' security
 * status.
 */
public final class CertificateCommands {
    /** Ports are ignored, so that the value of metadata.voters can be pasted. */
    private static final Pattern BROKER =
            Pattern.compile("([0-9]{1,9})@(?:\\[([0-9a-fA-F:.]+)]|((?:\\*\\.)?[\\w.-]+))(?::[0-9/]+)?");

    private CertificateCommands() {}

    /** Reads ID@HOST; throws IllegalArgumentException for anything else. */
    public static Map<Integer, List<String>> hostsByBroker(List<String> written) {
        Map<Integer, List<String>> hosts = new TreeMap<>();
        for (String each : written) {
            Matcher broker = BROKER.matcher(each.strip());
            if (!broker.matches()) {
                throw new IllegalArgumentException(
                        "'" + each + "' is not ID@HOST, such as 1@host1, 1@10.0.0.1 or 1@[fd00::1]");
            }
            hosts.computeIfAbsent(Integer.valueOf(broker.group(1)), id -> new ArrayList<>())
                    .add(Objects.requireNonNullElse(broker.group(2), broker.group(3)));
        }
        return hosts;
    }

    @Command(
            name = "init",
            description = "Create a CA, and the certificates and settings of brokers and of the user admin.",
            footer = {"", "Example:", "  lograft security init --brokers 1@host1,2@host2,3@host3"})
    static final class Init extends SecuritySubcommand {
        @Mixin
        private CertificateIssueOptions issue;

        @Option(
                names = "--brokers",
                paramLabel = "ID@HOST",
                split = ",",
                defaultValue = "1@localhost,2@localhost,3@localhost",
                description =
                        "Each name or address that a broker is reached by; an id may be repeated. Default: 1 to 3 on this machine.")
        private List<String> brokers;

        @Override
        void run(CliContext context) throws IOException {
            CertificateAuthorityDirectory directory = issue.directory(context);
            Map<Integer, List<String>> hosts = hostsByBroker(brokers);
            directory.create(hosts, issue.validity().orElse(CertificateAuthorityDirectory.VALIDITY));
            Path root = directory.root().toAbsolutePath().normalize();
            report(
                    "written",
                    Stream.concat(
                                    Stream.of(directory.root()),
                                    hosts.keySet().stream().map(directory::broker))
                            .toList(),
                    "Give each broker its own directory, and set security.dir to it. Do not copy ca.key to the brokers.",
                    "For Kafka clients: " + root.resolve(CredentialFiles.KAFKA_SETTINGS),
                    "For the next commands: export " + Credentials.VARIABLE + "=" + root);
        }
    }

    @Command(
            name = "add-broker",
            description =
                    "Issue a certificate for a new broker, or for an existing broker whose hosts have" + " changed.",
            footer = {"", "Example:", "  lograft security add-broker 4@host4"})
    static final class AddBroker extends SecuritySubcommand {
        @Mixin
        private CertificateIssueOptions issue;

        @Parameters(
                paramLabel = "ID@HOST",
                arity = "1..*",
                split = ",",
                description = "Each name or address that the broker is reached by.")
        private List<String> brokers;

        @Override
        void run(CliContext context) throws IOException {
            CertificateAuthorityDirectory directory = issue.directory(context);
            Map<Integer, List<String>> hosts = hostsByBroker(brokers);
            for (Map.Entry<Integer, List<String>> broker : hosts.entrySet()) {
                directory.addBroker(
                        broker.getKey(),
                        broker.getValue(),
                        issue.validity().orElse(CertificateAuthorityDirectory.VALIDITY));
            }
            report(
                    "written",
                    hosts.keySet().stream().map(directory::broker).toList(),
                    "Give the broker its directory, and set security.dir to it.");
        }
    }

    @Command(
            name = "renew",
            description =
                    "Reissue all certificates in the directory. Brokers and the SDK reload the copied files without a restart.",
            footer = {"", "Examples:", "  lograft security renew", "  lograft security renew --ca begin"})
    static final class Renew extends SecuritySubcommand {
        private static final String COPY = "Copy the directories to their brokers and users";

        enum Step {
            BEGIN,
            SWITCH,
            FINISH
        }

        @Mixin
        private CertificateIssueOptions issue;

        @Option(names = "--keep-keys", description = "Sign the existing keys again.")
        private boolean keepsKeys;

        @Option(
                names = "--ca",
                paramLabel = "begin|switch|finish",
                description = "Rotate the CA in three steps: trust the new CA, sign with it, remove the old CA.")
        private Step step;

        @Override
        void run(CliContext context) throws IOException {
            CertificateAuthorityDirectory directory = issue.directory(context);
            if (step == null) {
                report("written", directory.renew(issue.validity(), keepsKeys), COPY + ".");
                directory.authorityExpiryNotes(Instant.now()).forEach(context.err()::println);
                return;
            }
            switch (step) {
                case BEGIN ->
                    report("written", directory.addAuthority(), COPY + ", then: lograft security renew --ca switch");
                case SWITCH ->
                    report(
                            "written",
                            directory.switchAuthority(issue.validity(), keepsKeys),
                            COPY + ", then: lograft security renew --ca finish");
                case FINISH -> report("written", directory.dropAuthority(), COPY + ".");
            }
        }
    }

    @Command(
            name = "status",
            description =
                    "Show each broker's mode, when its certificate expires, and who still calls it without an identity"
                            + " or without TLS.",
            footer = {"", "Example:", "  lograft security status"})
    static final class Status extends SecuritySubcommand {
        private record Protected(
                int brokerId,
                String mode,
                Optional<String> certificateExpires,
                List<String> anonymousHosts,
                List<WithoutTls> withoutTls,
                String note) {}

        private record WithoutTls(String user, String host, int connections) {
            /** Returns the text of the table cell. */
            @Override
            public String toString() {
                return user + "@" + host;
            }
        }

        @Override
        void run(CliContext context) throws IOException {
            list(
                    access().protection().stream()
                            .map(broker -> new Protected(
                                    broker.brokerId(),
                                    broker.mode(),
                                    broker.certificateExpiry().map(Instant::toString),
                                    broker.anonymousHosts(),
                                    broker.plaintextClients().stream()
                                            .map(client ->
                                                    new WithoutTls(client.user(), client.host(), client.connections()))
                                            .toList(),
                                    broker.note()))
                            .toList(),
                    "BROKER",
                    "MODE",
                    "CERTIFICATE EXPIRES",
                    "ANONYMOUS CLIENTS",
                    "WITHOUT TLS",
                    "NOTE");
            noteExpiringCertificates(context);
        }
    }
}
