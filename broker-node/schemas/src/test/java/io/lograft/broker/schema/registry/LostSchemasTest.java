package io.lograft.broker.schema.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.schema.rest.RestRig;
import org.junit.jupiter.api.Test;

final class LostSchemasTest {
    @Test
    void aLostSchemaGetsItsOwnReferenceIfTheDeletionBeforeItIsLostToo() {
        RestRig api = new RestRig();
        api.register("price", RestRig.recordWith("old"));
        RegistryImage log = api.store.image();
        api.ask("DELETE /subjects/price");
        api.ask("DELETE /subjects/price?permanent=true");
        api.register("price", RestRig.recordWith("recent"));
        api.register("sale", "['Order']", ",'references':[{'name':'Order','subject':'price','version':1}]");

        RegistryImage mended = log.apply(new LostSchemas(api.store.image()).nextBatch(log));

        assertThat(new ParsedSchemas()
                        .of(mended, mended.schema(new SchemaId(".", 3)).orElseThrow())
                        .textIn("resolved"))
                .contains("recent");
    }
}
