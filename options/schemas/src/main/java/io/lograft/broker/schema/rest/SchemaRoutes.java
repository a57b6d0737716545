package io.lograft.broker.schema.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.service.SchemaRegistryReadService;
import io.lograft.broker.text.JsonTrees;
import io.lograft.model.SchemaVersion;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Handles the schema registry's REST paths under {@code /schemas}, and {@code /contexts}. */
record SchemaRoutes(SchemaRegistryReadService reads) {
    /** A list of texts could be as large as the whole registry. Confluent's API has the same limit. */
    private static final int TEXTS_MAX = 1_000;

    void addTo(SchemaRegistryRouteTable routes) {
        routes.add(
                "GET",
                "contexts",
                call -> call.page(
                        reads.contexts().stream().filter(name -> name.startsWith(call.text("contextPrefix"))),
                        TextNode::new));
        routes.add("GET", "schemas", this::schemas);
        routes.add("GET", "schemas/types", SchemaRoutes::types);
        routes.add("GET", "schemas/ids/{id}", call -> SchemaRegistryJsonCodec.json(byId(call)));
        routes.add(
                "GET",
                "schemas/ids/{id}/schema",
                call -> byId(call).definition().text());
        routes.add("GET", "schemas/ids/{id}/subjects", this::subjectsOfId);
        routes.add(
                "GET", "schemas/ids/{id}/versions", call -> call.page(usesOfId(call), SchemaRegistryJsonCodec::nameOf));
        routes.add("GET", "schemas/guids/{guid}", this::byGuid);
        routes.add("GET", "schemas/guids/{guid}/ids", this::idsOfGuid);
    }

    private ArrayNode schemas(SchemaRegistryRestRequest call) {
        Predicate<String> isWanted = call.subjectFilter();
        List<SchemaVersion> versions = call.is("latestOnly")
                ? reads.latestOfEach(call.caller(), call.versionFilter())
                : reads.all(call.caller(), call.versionFilter());
        return call.page(
                versions.stream().filter(version -> isWanted.test(version.subject())),
                TEXTS_MAX,
                SchemaRegistryJsonCodec::json);
    }

    private static ArrayNode types(SchemaRegistryRestRequest call) {
        return call.page(Stream.of(SchemaFormat.values()), format -> new TextNode(format.name()));
    }

    private SchemaVersion byId(SchemaRegistryRestRequest call) {
        return reads.inForm(reads.byId(call.caller(), call.id(), call.hint()), call.text("format"));
    }

    private ArrayNode subjectsOfId(SchemaRegistryRestRequest call) {
        return call.page(usesOfId(call).map(SchemaVersion::subject).distinct(), TextNode::new);
    }

    private Stream<SchemaVersion> usesOfId(SchemaRegistryRestRequest call) {
        return reads.usesOfId(call.caller(), call.id(), call.hint(), call.versionFilter()).stream();
    }

    private ObjectNode byGuid(SchemaRegistryRestRequest call) {
        SchemaVersion found = reads.byGuid(call.caller(), call.arguments().getFirst());
        return SchemaRegistryJsonCodec.json(reads.inForm(found, call.text("format")));
    }

    private ArrayNode idsOfGuid(SchemaRegistryRestRequest call) {
        return call.page(reads.idsOfGuid(call.caller(), call.arguments().getFirst()).stream(), id -> {
            ObjectNode json = JsonTrees.newObject();
            json.put("context", id.context());
            json.put("id", id.number());
            return json;
        });
    }
}
