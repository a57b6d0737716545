package io.lograft.broker.schema.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.access.Caller;
import io.lograft.broker.http.HttpCall;
import io.lograft.broker.http.QueryParameters;
import io.lograft.broker.http.WebRequest;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaSearch.VersionFilter;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.text.JsonTrees;
import io.lograft.model.SchemaVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A parsed request to the schema registry's REST API.
 *
 * @param context the registry context (namespace) from the path prefix {@code /contexts/NAME}, if there is one
 * @param arguments the path segments that match the route's variables
 */
record SchemaRegistryRestRequest(
        Caller caller, Optional<String> context, List<String> arguments, QueryParameters parameters, String body) {
    private static final String ALL_CONTEXTS = ":*:";

    /** These parameters are rejected, because ignoring them would return a wrong result. */
    private static final Set<String> UNSUPPORTED = Set.of("ruleType", "findTags", "deletedAsNegative", "recursive");

    /** A path without its prefix for a context. */
    record Target(Optional<String> context, List<String> segments) {
        static Target of(WebRequest request) {
            List<String> segments = request.segments().stream()
                    .filter(segment -> !segment.isEmpty())
                    .toList();
            if (segments.size() < 2 || !segments.getFirst().equals("contexts")) {
                return new Target(Optional.empty(), segments);
            }
            String context = "." + segments.get(1).replaceAll("^:?\\.?|:$", "");
            return new Target(Optional.of(context), segments.subList(2, segments.size()));
        }
    }

    static SchemaRegistryRestRequest of(HttpCall call) {
        WebRequest request = call.request();
        QueryParameters parameters = request.parameters();
        for (String name : UNSUPPORTED) {
            if (parameters.texts(name).stream().anyMatch(value -> !value.matches("(?i)|false"))) {
                throw SchemaRegistryErrorCode.BAD_REQUEST.because("the parameter " + name + " is not supported");
            }
        }
        return new SchemaRegistryRestRequest(
                call.caller(), Target.of(request).context(), call.variables(), parameters, request.body());
    }

    /** The subject that the path names first, or the context if it names none. */
    SubjectName subject() {
        return subjectOf(arguments.isEmpty() ? "" : arguments.getFirst());
    }

    /** The parameter {@code subject} of a request for an id. */
    SubjectName hint() {
        return subjectOf(text("subject"));
    }

    private SubjectName subjectOf(String text) {
        return SubjectName.parse(text, context.orElse(SubjectName.DEFAULT_CONTEXT));
    }

    /** The subject and the version that the path names. */
    SubjectAndVersion version() {
        String text = arguments.get(1).strip();
        if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
            return new SubjectAndVersion(subject(), SchemaVersion.LATEST);
        }
        return new SubjectAndVersion(
                subject(),
                positive(text)
                        .orElseThrow(() -> SchemaRegistryErrorCode.INVALID_VERSION.because(
                                "a version is a number from 1 on, or latest, and not '" + text + "'")));
    }

    int id() {
        String text = arguments.getFirst();
        return positive(text)
                .orElseThrow(() -> SchemaRegistryErrorCode.NO_SCHEMA.because("schema " + text + " is not found"));
    }

    private static Optional<Integer> positive(String text) {
        return Optional.of(text)
                .filter(digits -> digits.matches("\\d{1,10}"))
                .map(Long::parseLong)
                .filter(number -> number >= 1 && number <= Integer.MAX_VALUE)
                .map(Long::intValue);
    }

    List<String> texts(String name) {
        return parameters.texts(name);
    }

    String text(String name) {
        return texts(name).stream().findFirst().orElse("");
    }

    /** Reads a boolean parameter, ignoring case because Python sends {@code True}. */
    boolean is(String name) {
        return text(name).equalsIgnoreCase("true");
    }

    VersionFilter versionFilter() {
        if (is("deletedOnly")) {
            return VersionFilter.ONLY_DELETED;
        }
        return is("deleted") ? VersionFilter.WITH_DELETED : VersionFilter.LIVE;
    }

    /** Tests qualified subjects against the parameter {@code subjectPrefix}. Without it, a list has all contexts. */
    Predicate<String> subjectFilter() {
        String prefix = text("subjectPrefix");
        if (prefix.startsWith(ALL_CONTEXTS) || (texts("subjectPrefix").isEmpty() && context.isEmpty())) {
            String beginning = prefix.isEmpty() ? "" : prefix.substring(ALL_CONTEXTS.length());
            return subject -> SubjectName.parse(subject).name().startsWith(beginning);
        }
        SubjectName wanted = subjectOf(prefix);
        return subject -> {
            SubjectName name = SubjectName.parse(subject);
            return name.context().equals(wanted.context()) && name.name().startsWith(wanted.name());
        };
    }

    /** The part of a list that the parameters {@code offset} and {@code limit} choose. */
    <T> ArrayNode page(Stream<T> all, Function<T, JsonNode> json) {
        return page(all, Integer.MAX_VALUE, json);
    }

    <T> ArrayNode page(Stream<T> all, int countMax, Function<T, JsonNode> json) {
        ArrayNode page = JsonTrees.newArray();
        all.skip(positive(text("offset")).orElse(0))
                .limit(Math.min(countMax, positive(text("limit")).orElse(countMax)))
                .forEach(item -> page.add(json.apply(item)));
        return page;
    }

    ObjectNode json() {
        return SchemaRegistryJsonCodec.parse(body);
    }
}
