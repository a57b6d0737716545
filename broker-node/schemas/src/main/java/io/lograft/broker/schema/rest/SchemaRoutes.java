package io.lograft.broker.schema.rest;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.lograft.broker.schema.format.SchemaFormat;
import io.lograft.broker.schema.service.RegistryReads;
import io.lograft.model.SchemaVersion;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Handles the schema registry's REST paths under {@code /schemas}, and {@code /contexts}. */
record SchemaRoutes(RegistryReads reads) {
    /** A list of texts could be as large as the whole registry. Confluent's API has the same limit. */
    private static final int TEXTS_MAX = 1_000;

    void addTo(RestRoutes routes) {
        routes.add(
                "GET",
                "contexts",
                call -> call.page(
                        reads.contexts().stream().filter(name -> name.startsWith(call.text("contextPrefix"))),
                        JsonPrimitive::new));
        routes.add("GET", "schemas", this::schemas);
        routes.add("GET", "schemas/types", SchemaRoutes::types);
        routes.add("GET", "schemas/ids/*", call -> RestJson.json(byId(call)));
        routes.add(
                "GET", "schemas/ids/*/schema", call -> byId(call).definition().text());
        routes.add("GET", "schemas/ids/*/subjects", this::subjectsOfId);
        routes.add("GET", "schemas/ids/*/versions", call -> call.page(usesOfId(call), RestJson::nameOf));
        routes.add("GET", "schemas/guids/*", this::byGuid);
        routes.add("GET", "schemas/guids/*/ids", this::idsOfGuid);
    }

    private JsonArray schemas(RestCall call) {
        Predicate<String> isWanted = call.subjectFilter();
        List<SchemaVersion> versions = call.is("latestOnly")
                ? reads.latestOfEach(call.caller(), call.sight())
                : reads.all(call.caller(), call.sight());
        return call.page(
                versions.stream().filter(version -> isWanted.test(version.subject())), TEXTS_MAX, RestJson::json);
    }

    private static JsonArray types(RestCall call) {
        return call.page(Stream.of(SchemaFormat.values()), format -> new JsonPrimitive(format.name()));
    }

    private SchemaVersion byId(RestCall call) {
        return reads.inForm(reads.byId(call.caller(), call.id(), call.hint()), call.text("format"));
    }

    private JsonArray subjectsOfId(RestCall call) {
        return call.page(usesOfId(call).map(SchemaVersion::subject).distinct(), JsonPrimitive::new);
    }

    private Stream<SchemaVersion> usesOfId(RestCall call) {
        return reads.usesOfId(call.caller(), call.id(), call.hint(), call.sight()).stream();
    }

    private JsonObject byGuid(RestCall call) {
        SchemaVersion found = reads.byGuid(call.caller(), call.arguments().getFirst());
        return RestJson.json(reads.inForm(found, call.text("format")));
    }

    private JsonArray idsOfGuid(RestCall call) {
        return call.page(reads.idsOfGuid(call.caller(), call.arguments().getFirst()).stream(), id -> {
            JsonObject json = new JsonObject();
            json.addProperty("context", id.context());
            json.addProperty("id", id.number());
            return json;
        });
    }
}
