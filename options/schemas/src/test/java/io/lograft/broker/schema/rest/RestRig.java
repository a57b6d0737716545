package io.lograft.broker.schema.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lograft.access.Names;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.http.WebRequest;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.schema.records.ModelRecords;
import io.lograft.broker.schema.records.SchemaUsageFinder;
import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.service.SchemaInUseGuard;
import io.lograft.broker.schema.service.SchemaRegistryReadService;
import io.lograft.broker.schema.service.SchemaRegistryWriteService;
import io.lograft.broker.schema.service.SchemaTaskExecutor;
import io.lograft.broker.schema.store.ModelSchemaLog;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.broker.text.JsonTrees;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One broker's REST API over a log in memory. Bodies are written with single quotes. */
public final class RestRig {
    public final ModelSchemaLog log;
    public final SchemaRegistryStore store;
    public final ModelRecords records = new ModelRecords();
    public final SchemaInUseGuard guards;
    public final SchemaRegistryWriteService changes;
    public final TestAccess access;
    private final HttpRouter front;
    private String user = "admin";

    /** A response. */
    public record Reply(int status, String body) {
        public JsonNode json() {
            return JsonTrees.parse(body);
        }

        public int number(String field) {
            assertThat(json().has(field)).as("%s in %s", field, body).isTrue();
            return JsonTrees.intOf(json().get(field));
        }

        int errorCode() {
            assertThat(Integer.toString(number("error_code"))).startsWith(Integer.toString(status));
            return number("error_code");
        }

        String quoted() {
            return body.replace('"', '\'');
        }
    }

    public RestRig() {
        this(new ModelSchemaLog(), SecurityMode.OPEN);
    }

    public RestRig(ModelSchemaLog log, SecurityMode mode) {
        this.log = log;
        access = new TestAccess(mode);
        access.put();
        store = new SchemaRegistryStore(log, log, log.unserved);
        SchemaTaskExecutor work = new SchemaTaskExecutor(new CachingSchemaParser(), Runnable::run);
        guards = new SchemaInUseGuard(store, work, new SchemaUsageFinder(records, log));
        changes = new SchemaRegistryWriteService(store, work, guards, Optional::empty);
        SchemaRegistryRestHandler api =
                new SchemaRegistryRestHandler(new SchemaRegistryReadService(store, work), changes, request -> {
                    if (user.isEmpty()) {
                        throw RequestFailedException.unauthenticated("sign in");
                    }
                    return user.equals(Names.ANONYMOUS)
                            ? Caller.uncounted(
                                    access.authorizer, CallerIdentity.anonymous("10.0.0.1"), "", "Test", false)
                            : access.caller(user, "");
                });
        front = new HttpRouter(api, access.authorizer.requests(), BrokerResourcePools.ofHeap(256 << 20));
        api.addTo(front);
    }

    /** The empty name is refused at the sign-in. */
    public RestRig as(String name) {
        user = name;
        return this;
    }

    /** An Avro record with an int field for each name. One with a question mark has a default. */
    public static String recordWith(String... fields) {
        return Stream.of(fields)
                .map(name -> "{'name':'" + name.replace("?", "") + "','type':'int'"
                        + (name.endsWith("?") ? ",'default':0}" : "}"))
                .collect(Collectors.joining(",", "{'type':'record','name':'Order','fields':[", "]}"));
    }

    /** A request's body. {@code more} has further fields, each after a comma. */
    public static String body(String schema, String more) {
        return "{'schema':'" + schema.replace("'", "\\'") + "'" + more + "}";
    }

    public Reply register(String subject, String schema) {
        return register(subject, schema, "");
    }

    public Reply register(String subject, String schema, String more) {
        return ask("POST /subjects/" + subject + "/versions", body(schema, more));
    }

    public Reply ask(String line) {
        return ask(line, "");
    }

    public Reply ask(String line, String body) {
        return ask(line, body, Map.of("content-type", List.of("application/vnd.schemaregistry.v1+json")));
    }

    Reply ask(String line, String body, Map<String, List<String>> headers) {
        InetAddress here = InetAddress.getLoopbackAddress();
        WebResponse response = front.serve(new WebRequest(
                line.substring(0, line.indexOf(' ')),
                line.substring(line.indexOf(' ') + 1),
                headers,
                ByteString.copyFromUtf8(body.replace('\'', '"')),
                new WebRequest.Link(here, here, Optional.empty(), () -> false)));
        response.onEnd().run();
        return new Reply(response.status(), response.body());
    }
}
