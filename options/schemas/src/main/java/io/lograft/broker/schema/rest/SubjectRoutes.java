package io.lograft.broker.schema.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.lograft.broker.schema.format.SchemaCompatibilityResult;
import io.lograft.broker.schema.registry.SchemaDataContractFields;
import io.lograft.broker.schema.registry.SchemaDeletionRequest;
import io.lograft.broker.schema.registry.SchemaRegistrationRequest;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaSearch.VersionFilter;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.service.SchemaRegistryReadService;
import io.lograft.broker.schema.service.SchemaRegistryWriteService;
import io.lograft.broker.text.JsonTrees;
import io.lograft.model.SchemaVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Handles the schema registry's REST paths under {@code /subjects} and {@code /compatibility}. */
record SubjectRoutes(SchemaRegistryReadService reads, SchemaRegistryWriteService changes) {
    void addTo(SchemaRegistryRouteTable routes) {
        routes.add("GET", "subjects", this::subjects);
        routes.add("POST", "subjects/{subject}", this::lookUp);
        routes.add("DELETE", "subjects/{subject}", this::deleteSubject);
        routes.add("GET", "subjects/{subject}/metadata", this::byMetadata);
        routes.add("GET", "subjects/{subject}/versions", this::versions);
        routes.add("POST", "subjects/{subject}/versions", this::register);
        routes.add("GET", "subjects/{subject}/versions/{version}", call -> SchemaRegistryJsonCodec.json(version(call)));
        routes.add("DELETE", "subjects/{subject}/versions/{version}", this::deleteVersion);
        routes.add(
                "GET",
                "subjects/{subject}/versions/{version}/schema",
                call -> version(call).definition().text());
        routes.add("GET", "subjects/{subject}/versions/{version}/referencedby", this::referrers);
        routes.add(
                "POST",
                "compatibility/subjects/{subject}/versions",
                call -> check(call, new SubjectAndVersion(call.subject(), 0)));
        routes.add("POST", "compatibility/subjects/{subject}/versions/{version}", call -> check(call, call.version()));
    }

    private ArrayNode subjects(SchemaRegistryRestRequest call) {
        Set<String> live = call.versionFilter() == VersionFilter.ONLY_DELETED
                ? subjectsOf(call, VersionFilter.LIVE).collect(Collectors.toSet())
                : Set.of();
        return call.page(
                subjectsOf(call, call.versionFilter())
                        .filter(call.subjectFilter())
                        .filter(name -> !live.contains(name)),
                TextNode::new);
    }

    private Stream<String> subjectsOf(SchemaRegistryRestRequest call, VersionFilter versionFilter) {
        return reads.latestOfEach(call.caller(), versionFilter).stream().map(SchemaVersion::subject);
    }

    private ArrayNode versions(SchemaRegistryRestRequest call) {
        return call.page(
                reads.versions(call.caller(), call.subject(), call.versionFilter()).stream(),
                version -> new IntNode(version.version()));
    }

    private SchemaVersion version(SchemaRegistryRestRequest call) {
        SubjectAndVersion name = call.version();
        VersionFilter versionFilter = call.is("deleted") ? VersionFilter.WITH_DELETED : VersionFilter.LIVE;
        return reads.inForm(reads.version(call.caller(), name, versionFilter), call.text("format"));
    }

    private ArrayNode referrers(SchemaRegistryRestRequest call) {
        return call.page(reads.referrers(call.caller(), call.version()).stream(), IntNode::new);
    }

    /** Clients send 0 or -1 for an id that they do not have. */
    private ObjectNode register(SchemaRegistryRestRequest call) {
        ObjectNode body = call.json();
        SchemaRegistryJsonCodec.refuseTagChanges(body);
        SchemaVersion requested = SchemaRegistryJsonCodec.version(body);
        SchemaRegistrationRequest registration = new SchemaRegistrationRequest(
                call.subject(),
                requested.definition(),
                Math.max(0, requested.id()),
                requested.version() == SchemaVersion.LATEST ? SchemaVersion.LATEST : Math.max(0, requested.version()));
        return responseOf(call, changes.register(call.caller(), registration));
    }

    private ObjectNode lookUp(SchemaRegistryRestRequest call) {
        return responseOf(
                call,
                reads.lookUp(
                        call.caller(),
                        call.subject(),
                        SchemaRegistryJsonCodec.definition(call.json()),
                        call.versionFilter()));
    }

    private ObjectNode byMetadata(SchemaRegistryRestRequest call) {
        List<String> keys = call.texts("key");
        List<String> values = call.texts("value");
        if (keys.size() != values.size()) {
            throw SchemaRegistryErrorCode.BAD_REQUEST.because("each parameter key needs a parameter value");
        }
        return reads.versions(call.caller(), call.subject(), call.versionFilter()).reversed().stream()
                .filter(version -> IntStream.range(0, keys.size())
                        .allMatch(i -> SchemaDataContractFields.property(version.definition(), keys.get(i))
                                .equals(Optional.of(values.get(i)))))
                .findFirst()
                .map(version -> responseOf(call, version))
                .orElseThrow(() -> SchemaRegistryErrorCode.NO_SCHEMA.because(
                        call.subject().title() + " has no version with these properties"));
    }

    private ObjectNode responseOf(SchemaRegistryRestRequest call, SchemaVersion version) {
        return SchemaRegistryJsonCodec.json(reads.inForm(version, call.text("format")));
    }

    private ArrayNode deleteSubject(SchemaRegistryRestRequest call) {
        return call.page(delete(call, SchemaDeletionRequest.WHOLE_SUBJECT).stream(), IntNode::new);
    }

    private Integer deleteVersion(SchemaRegistryRestRequest call) {
        return delete(call, call.version().number()).getFirst();
    }

    private List<Integer> delete(SchemaRegistryRestRequest call, int version) {
        return changes.delete(
                call.caller(),
                new SchemaDeletionRequest(call.subject(), version, call.is("permanent"), call.is("force")));
    }

    private ObjectNode check(SchemaRegistryRestRequest call, SubjectAndVersion against) {
        SchemaCompatibilityResult compatibility;
        try {
            compatibility = reads.check(call.caller(), against, SchemaRegistryJsonCodec.definition(call.json()));
        } catch (SchemaRegistryException refused) {
            if (refused.fault() != SchemaRegistryErrorCode.INVALID_SCHEMA || !call.is("verbose")) {
                throw refused;
            }
            compatibility = new SchemaCompatibilityResult(List.of(refused.getMessage()), List.of());
        }
        ObjectNode response = JsonTrees.newObject();
        response.put("is_compatible", compatibility.isCompatible());
        if (call.is("verbose")) {
            ArrayNode messages = JsonTrees.newArray();
            compatibility.refusals().forEach(messages::add);
            compatibility.warnings().forEach(warning -> messages.add("warning: " + warning));
            response.set("messages", messages);
        }
        return response;
    }
}
