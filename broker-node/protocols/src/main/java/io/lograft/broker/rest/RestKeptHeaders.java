package io.lograft.broker.rest;

import com.google.protobuf.ByteString;
import io.lograft.broker.http.QueryParameters;
import io.lograft.broker.http.WebRequest;
import io.lograft.proto.v1.Header;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Chooses the HTTP headers of a webhook that become headers of its records: those that the parameter {@code keep_header}
 * names, and those of a CloudEvent, as CloudEvents' binding for Kafka has them. Names are in lower case. Pure.
 */
final class RestKeptHeaders {
    /** These sign the sender in, so no reader of the topic may get them. */
    private static final Set<String> CREDENTIALS = Set.of("authorization", "proxy-authorization", "cookie");

    private static final String CONTENT_TYPE = "content-type";
    private static final String ATTRIBUTE_PREFIX = "ce-";
    private static final String STRUCTURED_TYPE = "application/cloudevents";

    private RestKeptHeaders() {}

    static List<Header> of(WebRequest request, RestParameters parameters) {
        List<String> wanted = wantedNames(parameters);
        boolean isBinaryEvent = request.header("ce-specversion").isPresent();
        boolean isEvent = isBinaryEvent || request.mediaType().startsWith(STRUCTURED_TYPE);
        boolean isSplit = !parameters.text("split").orElse("none").equals("none");
        List<Header> kept = new ArrayList<>();
        new TreeMap<>(request.headers()).forEach((name, values) -> {
            for (String value : values) {
                if (isBinaryEvent && name.startsWith(ATTRIBUTE_PREFIX)) {
                    kept.add(header("ce_" + name.substring(ATTRIBUTE_PREFIX.length()), attribute(value)));
                } else if (isEvent && name.equals(CONTENT_TYPE)) {
                    // Each element of a batch of events is one event.
                    kept.add(header(name, bytes(isSplit ? value.replace("cloudevents-batch", "cloudevents") : value)));
                } else if (!CREDENTIALS.contains(name) && wanted.stream().anyMatch(each -> matches(each, name))) {
                    kept.add(header(name, bytes(value)));
                }
            }
        });
        return kept;
    }

    private static List<String> wantedNames(RestParameters parameters) {
        List<String> names = parameters.all("keep_header").stream()
                .flatMap(list -> Stream.of(list.toStringUtf8().split(",", -1)))
                .map(name -> name.strip().toLowerCase(Locale.ROOT))
                .toList();
        names.stream().filter(CREDENTIALS::contains).findFirst().ifPresent(name -> {
            throw RestErrorException.invalid("keep_header must not name " + name + ", which has credentials");
        });
        return names;
    }

    private static boolean matches(String wanted, String name) {
        return wanted.endsWith("*") ? name.startsWith(wanted.substring(0, wanted.length() - 1)) : name.equals(wanted);
    }

    /** CloudEvents' binding for HTTP allows a quoted string, and escapes with percent signs. */
    private static ByteString attribute(String value) {
        boolean isQuoted = value.length() >= 2 && value.startsWith("\"") && value.endsWith("\"");
        return QueryParameters.percentDecoded(
                isQuoted ? value.substring(1, value.length() - 1).replaceAll("\\\\(.)", "$1") : value);
    }

    /** A header's value has one character for each byte that was sent. */
    private static ByteString bytes(String value) {
        return ByteString.copyFrom(value, StandardCharsets.ISO_8859_1);
    }

    private static Header header(String name, ByteString value) {
        return Header.newBuilder().setKey(name).setValue(value).build();
    }
}
