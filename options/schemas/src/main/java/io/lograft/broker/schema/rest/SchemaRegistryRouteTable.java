package io.lograft.broker.schema.rest;

import java.util.function.Function;

/** Takes the routes of the schema registry's REST API. A handler returns JSON, or the bare text of a schema. */
@FunctionalInterface
interface SchemaRegistryRouteTable {
    void add(String method, String path, Function<SchemaRegistryRestRequest, Object> handler);
}
