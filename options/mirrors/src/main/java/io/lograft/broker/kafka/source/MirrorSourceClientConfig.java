package io.lograft.broker.kafka.source;

import io.lograft.access.Names;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;

/**
 * The bootstrap address and {@code client.properties} with which a mirror connects to its source cluster. Also redacts
 * their secrets from error messages. Pure.
 */
final class MirrorSourceClientConfig {
    private static final Pattern SECRET_KEY =
            Pattern.compile("(?i).*(password|secret|jaas|\\.key|token|user\\.info)([.].*)?");
    private static final Pattern QUOTED = Pattern.compile("'[^ ]*'");
    private static final Pattern SYSTEM_PROPERTY =
            Pattern.compile("'(org\\.apache\\.kafka|java\\.security)\\.[a-z.]+'");
    private static final Pattern USER_NAME =
            Pattern.compile("\\busername\\s*=\\s*(?:\"([^\"]*)\"|'([^']*)'|([^\\s;]+))");
    private static final int WORD_CHARS_MIN = 3;
    private static final int MESSAGE_CHARS_MAX = 500;

    private final Mirror.Source source;
    private final Map<String, String> settings;

    /** Throws {@link RequestFailedException} unless the file may be used for this address. */
    MirrorSourceClientConfig(Mirror.Source source, Map<String, String> settings) {
        this.source = source;
        this.settings = settings;
        checkAddress();
    }

    /** The user who creates a mirror chooses the address, and must not be able to send the file's password elsewhere. */
    private void checkAddress() {
        String allowed = settings.getOrDefault(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, "");
        boolean usesSasl = settings.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "")
                .toUpperCase(Locale.ROOT)
                .contains("SASL");
        if ((usesSasl || !allowed.isBlank()) && !addresses(allowed).containsAll(addresses(source.address()))) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_CONFIG,
                    source.configFile() + " is used only for the addresses in its " + KafkaClientConfigParser.SERVERS
                            + ", so that its credentials go nowhere else. Add " + source.address() + " there");
        }
    }

    private static List<String> addresses(String list) {
        return Stream.of(list.split(","))
                .map(address -> address.strip().replaceFirst("^\\w+://", "").toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Returns the bootstrap nodes. They have negative ids, which no broker has. */
    List<Node> bootstrap() {
        List<Node> nodes = new ArrayList<>();
        for (String address : addresses(source.address())) {
            nodes.add(new Node(-1 - nodes.size(), Utils.getHost(address), Utils.getPort(address)));
        }
        return nodes;
    }

    Map<String, String> forClient() {
        Map<String, String> all = new HashMap<>(settings);
        all.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, source.address());
        return all;
    }

    boolean hasTls() {
        return settings.getOrDefault(KafkaClientConfigParser.PROTOCOL, "")
                .strip()
                .toUpperCase(Locale.ROOT)
                .endsWith("SSL");
    }

    /** Returns the user of a login with a password. */
    Optional<String> principal() {
        return USER_NAME
                .matcher(settings.getOrDefault(KafkaClientConfigParser.JAAS, ""))
                .results()
                .flatMap(found -> Stream.of(found.group(1), found.group(2), found.group(3)))
                .filter(Objects::nonNull)
                .findFirst()
                .map(user -> Names.USER + user);
    }

    String clientId() {
        return settings.getOrDefault(CommonClientConfigs.CLIENT_ID_CONFIG, "lograft-mirror");
    }

    /**
     * Returns the messages of a failure and its causes, with secrets redacted. The JAAS parser quotes the word at which
     * it stops.
     */
    String describe(Throwable failure) {
        String text = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(4)
                .map(cause -> Objects.requireNonNullElse(
                        cause.getMessage(), cause.getClass().getSimpleName()))
                // Kafka's logins put whole stack traces into their messages.
                .map(message ->
                        message.replaceFirst("(?s)\\R\\s+at .*", "").replaceAll("\\b[a-z]+(\\.\\w+)+Exception: ", ""))
                .distinct()
                .collect(Collectors.joining(": "));
        // A secret can contain quotes, spaces and the like, so the parser may quote any part of it.
        text = QUOTED.matcher(text)
                .replaceAll(word -> SYSTEM_PROPERTY.matcher(word.group()).matches()
                        ? Matcher.quoteReplacement(word.group())
                        : "'...'");
        for (String word : secretWords()) {
            text = text.replaceAll("(?<![\\p{Alnum}])" + Pattern.quote(word) + "(?![\\p{Alnum}])", "...");
        }
        return text.length() > MESSAGE_CHARS_MAX ? text.substring(0, MESSAGE_CHARS_MAX) + "..." : text;
    }

    private List<String> secretWords() {
        return settings.entrySet().stream()
                .filter(setting -> SECRET_KEY.matcher(setting.getKey()).matches())
                .flatMap(setting -> Stream.of(setting.getValue().split("[\\s\"';=]+")))
                .filter(word -> word.length() >= WORD_CHARS_MIN
                        && !word.matches("username|password|required|[a-z.]+\\.\\w+LoginModule"))
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    RequestFailedException unusable(Throwable failure) {
        String reason = describe(failure);
        if (settings.values().stream().anyMatch(value -> value.contains("software.amazon.msk"))) {
            reason = "Lograft does not include the library for MSK's IAM login. Sign in with SCRAM or a client"
                    + " certificate instead (" + reason + ")";
        } else if (reason.contains("JAAS configuration") && !settings.containsKey(KafkaClientConfigParser.JAAS)) {
            reason = "SASL needs " + KafkaClientConfigParser.JAAS;
        } else if (reason.contains("Failed to load SSL keystore")) {
            reason += ". A PEM file needs ssl.truststore.type=PEM or ssl.keystore.type=PEM";
        } else if (reason.contains("Connection refused") && settings.containsKey(KafkaClientConfigParser.TOKEN_URL)) {
            reason = "nothing answers at its " + KafkaClientConfigParser.TOKEN_URL + " (" + reason + ")";
        }
        return KafkaClientConfigParser.refusal(source, reason);
    }

    String whyRefused(Throwable refusal) {
        String reason = describe(refusal);
        return reason.contains("PKIX path building")
                ? "its certificate is not trusted. Name its CA with ssl.truststore.location in " + source.configFile()
                        + ". Certificates are always verified"
                : reason;
    }

    /** Returns advice for when the bootstrap address does not respond. */
    String adviceOnProtocol() {
        if (source.configFile().isEmpty()) {
            return "TLS or SASL need --from-config";
        }
        if (settings.containsKey(KafkaClientConfigParser.PROTOCOL)) {
            return "its listener must fit " + KafkaClientConfigParser.PROTOCOL + " in " + source.configFile();
        }
        Optional<String> similar = settings.keySet().stream()
                .filter(key -> key.matches("(?i)[\\w.-]{0,64}security[._-]protocol"))
                .findFirst();
        return "TLS or SASL need " + KafkaClientConfigParser.PROTOCOL + ", which " + source.configFile()
                + " does not have"
                + similar.map(key -> " (" + key + " is not used)").orElse("");
    }
}
