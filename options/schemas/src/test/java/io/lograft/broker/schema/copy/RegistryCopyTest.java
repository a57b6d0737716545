package io.lograft.broker.schema.copy;

import static io.lograft.broker.schema.rest.RestRig.recordWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryMerge;
import io.lograft.broker.schema.rest.RestRig;
import io.lograft.broker.text.JsonTrees;
import io.lograft.model.SchemaVersion;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One registry is copied into another through its REST API. */
class RegistryCopyTest {
    private final RestRig source = new RestRig();
    private final RestRig target = new RestRig();
    private final List<String> asked = new ArrayList<>();
    private Predicate<String> fails = path -> false;
    private final SchemaRegistryMirror mirror =
            new SchemaRegistryMirror(new ExternalSchemaRegistryReader(this::fetch), target.store, target.log);

    private String fetch(String path) throws IOException {
        asked.add(path);
        if (fails.test(path)) {
            throw new IOException("it does not answer");
        }
        RestRig.Reply reply = source.ask("GET " + path);
        return reply.status() == 404 ? null : reply.body();
    }

    private static List<RecordBatch> batchOf(int... ids) {
        BatchBuilder builder = new BatchBuilder(1 << 20);
        for (int id : ids) {
            builder.append(0, null, ByteBuffer.allocate(6).putInt(1, id).array());
        }
        return List.of(RecordBatch.of(builder.build(BatchOptions.plain(Compression.GZIP))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void idsGapsDeletionsLevelsAndContextsAreKept(boolean hasListOfSchemas) throws IOException {
        fails = path -> !hasListOfSchemas && path.startsWith("/schemas?");
        source.ask("PUT /mode", "{'mode':'IMPORT'}");
        source.register("z%2Forder", recordWith("a"), ",'id':700,'version':4");
        source.register("twin", recordWith("a"), ",'id':701");
        source.register(
                "a-box", "['null','Order']", ",'id':9,'references':[{'name':'Order','subject':'z/order','version':4}]");
        source.ask("DELETE /mode");
        source.register("gone", "'int'");
        source.ask("DELETE /subjects/gone");
        source.register(":.eu:s", "'long'");
        source.ask("PUT /config/twin", "{'compatibility':'FULL'}");
        source.ask("PUT /config/:.eu:", "{'compatibility':'NONE'}");
        target.ask("PUT /mode", "{'mode':'READONLY'}");

        assertThat(mirror.copyAll()).isEmpty();

        for (String path : List.of("/schemas?deleted=true", "/config/twin", "/config/:.eu:s?defaultToGlobal=true")) {
            assertThat(target.ask("GET " + path)).isEqualTo(source.ask("GET " + path));
        }
        assertThat(new ExternalSchemaRegistryReader(this::fetch)
                        .read()
                        .transfer()
                        .versions())
                .extracting(SchemaVersion::subject)
                .startsWith("z/order", "a-box");
        SchemaRegistryImage copied = target.store.image();
        mirror.copyAll();
        assertThat(target.store.image()).isSameAs(copied);
        target.ask("DELETE /mode");
        assertThat(target.register("new", "'float'").number("id")).isEqualTo(703);
    }

    @Test
    void recordsWaitForTheirSchemaAndKnownOnesAskNothing() throws IOException {
        source.register("orders-value", "'int'");
        mirror.copyFor("orders", batchOf(1));
        source.register("orders-value", "'long'");
        asked.clear();

        mirror.copyFor("orders", batchOf(1, 1, 2_000_000_000));
        assertThat(asked).isEmpty();
        mirror.copyFor("orders", batchOf(77));
        assertThat(asked).as("bytes that only look like an id").hasSize(1);
        fails = path -> true;
        assertThatThrownBy(() -> mirror.copyFor("orders", batchOf(1, 2))).hasMessage("it does not answer");
        fails = path -> false;
        mirror.copyFor("orders", batchOf(1, 2));

        assertThat(target.store.image().schemaCount()).isEqualTo(2);
    }

    @Test
    void noRecordIsCopiedWhileItsIdHasAnotherSchemaHere() {
        source.register("orders-value", "'int'");
        target.register("own", "'string'");

        assertThatThrownBy(() -> mirror.copyFor("orders", batchOf(1)))
                .hasMessageContaining("the id 1 has another schema");
        assertThat(target.ask("GET /schemas/ids/1/schema").body()).isEqualTo("\"string\"");
    }

    @Test
    void aSubjectThatWasRecreatedAtTheSourceKeepsBothIdsReadable() throws IOException {
        source.register("s", "'int'");
        mirror.copyAll();
        source.ask("DELETE /subjects/s");
        source.ask("DELETE /subjects/s?permanent=true");
        source.register("s", "'string'");

        assertThat(mirror.copyAll())
                .singleElement()
                .asString()
                .contains("The id 1 has moved to subject 's~replaced-1'");

        assertThat(target.ask("GET /schemas/ids/1/schema").body()).isEqualTo("\"int\"");
        assertThat(target.ask("GET /schemas/ids/2/schema").body()).isEqualTo("\"string\"");
    }

    @Test
    void everyIdKeepsItsMeaningWhenWhatItRefersToIsRecreated() throws IOException {
        String refers = ",'references':[{'name':'Order','subject':'price','version':1}]";
        source.register("price", recordWith("net", "tax"));
        source.register("sales-value", "['null','Order']", refers);
        source.register("sales-value", "['null','Order','int']", refers);
        mirror.copyAll();
        String old = source.ask("GET /schemas/ids/2/schema?format=resolved").body();
        SchemaRegistryMerge outdated = SchemaRegistryMerge.of(
                new ExternalSchemaRegistryReader(this::fetch).read().transfer());
        for (String subject : List.of("sales-value", "price")) {
            source.ask("DELETE /subjects/" + subject);
            source.ask("DELETE /subjects/" + subject + "?permanent=true");
        }
        source.register("price", recordWith("tax", "net"));
        source.register("sales-value", "['null','Order']", refers);

        assertThat(mirror.copyAll()).hasSize(2);

        assertThat(target.ask("GET /schemas/ids/2/schema?format=resolved").body())
                .isEqualTo(old);
        String byGuid = "/schemas/guids/"
                + JsonTrees.text(source.ask("GET /schemas/ids/5").json().get("guid"));
        for (String path : List.of("/schemas/ids/5?format=resolved", "/subjects/sales-value/versions/latest", byGuid)) {
            assertThat(target.ask("GET " + path)).isEqualTo(source.ask("GET " + path));
        }
        assertThat(mirror.copyAll()).isEmpty();
        assertThatThrownBy(() -> target.store.change(outdated::decide)).hasMessageContaining("the older id 1");
    }

    @Test
    void aUrlWithAWrongPathIsNotTakenForAnEmptyRegistry() {
        source.register("orders-value", "'int'");

        assertThatThrownBy(() -> new ExternalSchemaRegistryReader(path -> fetch("/api" + path)).read())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("check its URL");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<html>secret</html>", "{\"secret\":1}", "[{\"secret\":1}]", "[\"secret\"]"})
    void anotherKindOfServerIsNotQuoted(String body) {
        assertThatThrownBy(() -> new ExternalSchemaRegistryReader(path -> body).read())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("check its URL")
                .hasMessageNotContaining("secret");
    }

    @Test
    void aLogThatNoBrokerServesIsCopiedWithItsIdsButNotItsModes() throws IOException {
        source.register("z", recordWith("a"));
        source.register("a-box", "['null','Order']", ",'references':[{'name':'Order','subject':'z','version':1}]");
        source.register("purged", "'long'");
        source.ask("DELETE /subjects/purged");
        source.ask("DELETE /subjects/purged?permanent=true");
        source.register("gone", "'int'");
        source.ask("DELETE /subjects/gone");
        source.ask("PUT /config", "{'compatibility':'FULL'}");
        source.ask("PUT /mode", "{'mode':'READONLY'}");
        OfflineSchemaLogReader stored = new OfflineSchemaLogReader();

        for (RecordBatch batch : source.log.batches()) {
            stored.add(batch);
        }
        target.store.change(SchemaRegistryMerge.of(stored.transfer())::decide);

        assertThat(stored.transfer().versions())
                .extracting(SchemaVersion::subject)
                .containsExactly("z", "a-box", "gone");
        for (String path : List.of("/schemas?deleted=true", "/config")) {
            assertThat(target.ask("GET " + path)).isEqualTo(source.ask("GET " + path));
        }
        assertThat(target.register("new", "'float'").number("id")).isEqualTo(5);
        assertThatThrownBy(() -> stored.add(batchOf(1).getFirst()))
                .hasMessageContaining("not one of a schema registry");
    }
}
