package io.lograft.broker.schema.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.schema.rest.RestRig;
import org.junit.jupiter.api.Test;

final class LostSchemaRecoveryTest {
    @Test
    void aLostSchemaGetsItsOwnReferenceIfTheDeletionBeforeItIsLostToo() {
        RestRig api = new RestRig();
        api.register("price", RestRig.recordWith("old"));
        SchemaRegistryImage log = api.store.image();
        api.ask("DELETE /subjects/price");
        api.ask("DELETE /subjects/price?permanent=true");
        api.register("price", RestRig.recordWith("recent"));
        api.register("sale", "['Order']", ",'references':[{'name':'Order','subject':'price','version':1}]");

        SchemaRegistryImage mended = log.apply(new LostSchemaRecovery(api.store.image()).nextBatch(log));

        assertThat(new CachingSchemaParser()
                        .of(mended, mended.schema(new SchemaId(".", 3)).orElseThrow())
                        .textIn("resolved"))
                .contains("recent");
    }
}
