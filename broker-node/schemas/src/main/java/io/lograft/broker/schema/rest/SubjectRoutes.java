package io.lograft.broker.schema.rest;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.lograft.broker.schema.format.Verdict;
import io.lograft.broker.schema.registry.Registration;
import io.lograft.broker.schema.registry.RegistryException;
import io.lograft.broker.schema.registry.RegistryFault;
import io.lograft.broker.schema.registry.SchemaDeletion;
import io.lograft.broker.schema.registry.SchemaMetadata;
import io.lograft.broker.schema.registry.SchemaSearch.Sight;
import io.lograft.broker.schema.registry.VersionName;
import io.lograft.broker.schema.service.RegistryChanges;
import io.lograft.broker.schema.service.RegistryReads;
import io.lograft.model.SchemaVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Handles the schema registry's REST paths under {@code /subjects} and {@code /compatibility}. */
record SubjectRoutes(RegistryReads reads, RegistryChanges changes) {
    void addTo(RestRoutes routes) {
        routes.add("GET", "subjects", this::subjects);
        routes.add("POST", "subjects/*", this::lookUp);
        routes.add("DELETE", "subjects/*", this::deleteSubject);
        routes.add("GET", "subjects/*/metadata", this::byMetadata);
        routes.add("GET", "subjects/*/versions", this::versions);
        routes.add("POST", "subjects/*/versions", this::register);
        routes.add("GET", "subjects/*/versions/*", call -> RestJson.json(version(call)));
        routes.add("DELETE", "subjects/*/versions/*", this::deleteVersion);
        routes.add(
                "GET",
                "subjects/*/versions/*/schema",
                call -> version(call).definition().text());
        routes.add("GET", "subjects/*/versions/*/referencedby", this::referrers);
        routes.add(
                "POST", "compatibility/subjects/*/versions", call -> check(call, new VersionName(call.subject(), 0)));
        routes.add("POST", "compatibility/subjects/*/versions/*", call -> check(call, call.version()));
    }

    private JsonArray subjects(RestCall call) {
        Set<String> live = call.sight() == Sight.ONLY_DELETED
                ? subjectsOf(call, Sight.LIVE).collect(Collectors.toSet())
                : Set.of();
        return call.page(
                subjectsOf(call, call.sight()).filter(call.subjectFilter()).filter(name -> !live.contains(name)),
                JsonPrimitive::new);
    }

    private Stream<String> subjectsOf(RestCall call, Sight sight) {
        return reads.latestOfEach(call.caller(), sight).stream().map(SchemaVersion::subject);
    }

    private JsonArray versions(RestCall call) {
        return call.page(
                reads.versions(call.caller(), call.subject(), call.sight()).stream(),
                version -> new JsonPrimitive(version.version()));
    }

    private SchemaVersion version(RestCall call) {
        VersionName name = call.version();
        Sight sight = call.is("deleted") ? Sight.WITH_DELETED : Sight.LIVE;
        return reads.inForm(reads.version(call.caller(), name, sight), call.text("format"));
    }

    private JsonArray referrers(RestCall call) {
        return call.page(reads.referrers(call.caller(), call.version()).stream(), JsonPrimitive::new);
    }

    /** Clients send 0 or -1 for an id that they do not have. */
    private JsonObject register(RestCall call) {
        JsonObject body = call.json();
        RestJson.refuseTagChanges(body);
        SchemaVersion asked = RestJson.version(body);
        Registration registration = new Registration(
                call.subject(),
                asked.definition(),
                Math.max(0, asked.id()),
                asked.version() == SchemaVersion.LATEST ? SchemaVersion.LATEST : Math.max(0, asked.version()));
        return answer(call, changes.register(call.caller(), registration));
    }

    private JsonObject lookUp(RestCall call) {
        return answer(
                call, reads.lookUp(call.caller(), call.subject(), RestJson.definition(call.json()), call.sight()));
    }

    private JsonObject byMetadata(RestCall call) {
        List<String> keys = call.texts("key");
        List<String> values = call.texts("value");
        if (keys.size() != values.size()) {
            throw RegistryFault.BAD_REQUEST.because("each parameter key needs a parameter value");
        }
        return reads.versions(call.caller(), call.subject(), call.sight()).reversed().stream()
                .filter(version -> IntStream.range(0, keys.size())
                        .allMatch(i -> SchemaMetadata.property(version.definition(), keys.get(i))
                                .equals(Optional.of(values.get(i)))))
                .findFirst()
                .map(version -> answer(call, version))
                .orElseThrow(() -> RegistryFault.NO_SCHEMA.because(
                        call.subject().title() + " has no version with these properties"));
    }

    private JsonObject answer(RestCall call, SchemaVersion version) {
        return RestJson.json(reads.inForm(version, call.text("format")));
    }

    private JsonArray deleteSubject(RestCall call) {
        return call.page(delete(call, SchemaDeletion.WHOLE_SUBJECT).stream(), JsonPrimitive::new);
    }

    private Integer deleteVersion(RestCall call) {
        return delete(call, call.version().number()).getFirst();
    }

    private List<Integer> delete(RestCall call, int version) {
        return changes.delete(
                call.caller(), new SchemaDeletion(call.subject(), version, call.is("permanent"), call.is("force")));
    }

    private JsonObject check(RestCall call, VersionName against) {
        Verdict verdict;
        try {
            verdict = reads.check(call.caller(), against, RestJson.definition(call.json()));
        } catch (RegistryException refused) {
            if (refused.fault() != RegistryFault.INVALID_SCHEMA || !call.is("verbose")) {
                throw refused;
            }
            verdict = new Verdict(List.of(refused.getMessage()), List.of());
        }
        JsonObject answer = new JsonObject();
        answer.addProperty("is_compatible", verdict.isCompatible());
        if (call.is("verbose")) {
            JsonArray messages = new JsonArray();
            verdict.refusals().forEach(messages::add);
            verdict.warnings().forEach(warning -> messages.add("warning: " + warning));
            answer.add("messages", messages);
        }
        return answer;
    }
}
