package io.lograft.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Utf8TextTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "x", "id=7\r\nname=größe 客户 🙂\n"})
    void aByteOrderMarkIsNoPartOfTheText(String text) throws NotUtf8Exception {
        assertThat(Utf8Text.decode(text.getBytes(UTF_8))).isEqualTo(text);
        assertThat(Utf8Text.decode(("\uFEFF" + text).getBytes(UTF_8))).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void otherFormsOfUnicodeAreRefused(String charset) {
        assertThatThrownBy(() -> Utf8Text.decode("id=7\n".getBytes(Charset.forName(charset))))
                .hasMessage("line 1 is not UTF-8 text; save the file as UTF-8");
    }

    @Test
    void aCodePageIsRefusedWithItsLine() {
        assertThatThrownBy(() -> Utf8Text.decode("a\r\n\r\ncafé".getBytes(ISO_8859_1)))
                .hasMessageStartingWith("line 3 ");
    }
}
