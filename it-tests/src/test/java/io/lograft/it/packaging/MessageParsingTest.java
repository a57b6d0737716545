package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Main code decides by the data of a failure, and does not search or rewrite its message. The check goes by the usual
 * names of messages, so it misses one that is first copied to a variable of another name.
 */
@Tag("packaging")
@Tag("quick")
final class MessageParsingTest {
    private static final String MESSAGE = "\\b(message|reason|getMessage|getOriginalMessage|getDescription)\\b";

    private static final Pattern PARSING = Pattern.compile(String.join(
            "|",
            MESSAGE
                    + "[()\\s]*\\.(contains|includes|(starts|ends)[wW]ith|replace\\w*|match(es)?|(i|lastI)ndexOf|split|toLowerCase)\\(",
            "\\.(matcher|test|exec|search|match|sub)\\([^)\\n]*" + MESSAGE,
            "\\b(message|getMessage)[()]*(\\.equals\\(| ===? )\"[^\"]* [^\"]*\"\\)",
            "\" (not )?in [\\w.]*" + MESSAGE));

    /** The files that match, each with the text that it works on. */
    private static final Map<String, String> ALLOWED = Map.ofEntries(
            Map.entry("CheckRemoteStorageCommand.java", "a prefix that it must not print twice"),
            Map.entry("GrpcInboundRequestLimiter.java", "characters that cannot be shown"),
            Map.entry("BrokerProcess.java", "characters that cannot be shown"),
            Map.entry("AzureTokenClient.java", "a secret that the issuer of tokens may quote"),
            Map.entry("ControllerToBrokerProbe.java", "the operating system"),
            Map.entry("ClientRpcSender.java", "the operating system"),
            Map.entry("DiskFault.java", "the operating system"),
            Map.entry("ResourceShortage.java", "the operating system"),
            Map.entry("GrpcErrors.java", "gRPC"),
            Map.entry("GrpcChannelBuilders.java", "gRPC"),
            Map.entry("SchemaRegistryHttpClient.java", "the JDK"),
            Map.entry("JsonText.java", "Jackson"),
            Map.entry("KerberosTicketFailure.java", "the JDK"),
            Map.entry("RootCommand.java", "gRPC"),
            Map.entry("BrokerExitReason.java", "the marker of the error line in a process's output"),
            Map.entry("SaslMechanisms.java", "a SASL message"),
            Map.entry("MetadataQuorum.java", "Ratis"),
            Map.entry("MetadataStore.java", "RocksDB"),
            Map.entry("NioFileStore.java", "the operating system"),
            Map.entry("ConsumeOutputDecoder.java", "characters that cannot be shown"),
            Map.entry("CommandOutputStream.java", "the operating system"),
            Map.entry("ScramExchange.java", "a SASL message"),
            Map.entry("AuthenticationFailureLogger.java", "characters that cannot be shown"),
            Map.entry("MirrorSourceClientConfig.java", "Kafka's client"),
            Map.entry("DnsFailureLogFilter.java", "gRPC"),
            Map.entry("UsageErrorFormatter.java", "picocli"));

    @Test
    void onlyTheListedFilesLookIntoMessages() throws IOException {
        Set<String> found = new TreeSet<>();
        for (Path file : mainSources()) {
            if (PARSING.matcher(Files.readString(file)).find()) {
                found.add(file.getFileName().toString());
            }
        }

        assertThat(found).containsExactlyInAnyOrderElementsOf(ALLOWED.keySet());
    }

    @Test
    void recognisesParsingInEachLanguage() {
        assertThat(List.of(
                        "failure.getMessage()\n    .replace(ADVICE, other)",
                        "DIVERGENCE.matcher(failure.reason())",
                        "failure.message().equals(\"no leader\")",
                        "\"(limit open-calls)\" in error.message",
                        "advice.sub(own, message)",
                        "error.message.includes(limit)"))
                .allMatch(PARSING.asPredicate());
    }

    private static List<Path> mainSources() throws IOException {
        List<Path> sources = new ArrayList<>(ClassNamesTest.mainSources());
        for (String folder : List.of(
                "client/python/lograft",
                "client/node/src",
                "broker-node/inspection/src/main/resources/console",
                "options/mirrors/src/main/resources/console",
                "options/queues/src/main/resources/console",
                "options/remote-storage/src/main/resources/console",
                "options/schemas/src/main/resources/console")) {
            try (Stream<Path> files = Files.walk(Shell.ROOT.resolve(folder))) {
                files.filter(file -> file.toString().matches(".*\\.(py|ts|js)")).forEach(sources::add);
            }
        }
        return sources;
    }
}
