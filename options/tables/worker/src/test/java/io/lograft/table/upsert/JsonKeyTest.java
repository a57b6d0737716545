package io.lograft.table.upsert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.table.column.TableValueType;
import io.lograft.table.commit.UpsertSource;
import io.lograft.table.decode.DecodedTableRow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The parts of a key that are JSON text, such as its undeclared properties. */
class JsonKeyTest {
    private static RowKey keyOf(String json) throws IOException {
        return RowKey.of(new DecodedTableRow(TableValueType.JSON, json.replace('\'', '"'), null, ""));
    }

    @Test
    void theOrderOfPropertiesDoesNotCountButThatOfElementsDoes() throws IOException {
        RowKey key = keyOf("{'b':[{'y':null,'x':1.50},2],'a':'<'}");

        assertThat(key).isEqualTo(keyOf("{'a':'<','b':[{'x':1.50,'y':null},2]}"));
        assertThat(key).isNotEqualTo(keyOf("{'a':'<','b':[2,{'x':1.50,'y':null}]}"));
        assertThat(StandardCharsets.UTF_8.decode(key.bytes()).toString())
                .isEqualTo("\3{'a':'<','b':[{'x':1.50,'y':null},2]}\0".replace('\'', '"'));
    }

    @Test
    void aTableThatHasStoredKeysInAnyOrderStopsAtOneWithSeveralProperties() throws IOException {
        UpsertSourceChecker old = new UpsertSourceChecker(new UpsertSource("JSON", "", "", false));
        old.checkKey(keyOf("{'a':[1,2]}"), "");

        assertThatThrownBy(() -> old.checkKey(keyOf("{'a':1,'b':2}"), "")).hasMessageContaining("write a new table");
        UpsertSourceChecker fresh = new UpsertSourceChecker(new UpsertSource("", "", "", false));
        fresh.checkKey(keyOf("{'a':1}"), "");
        new UpsertSourceChecker(fresh.source()).checkKey(keyOf("{'a':1,'b':2}"), "");
    }
}
