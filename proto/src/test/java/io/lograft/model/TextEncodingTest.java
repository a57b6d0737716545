package io.lograft.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextEncodingTest {
    @Test
    void theTextIsTheSameHoweverItIsSaved() throws CharacterCodingException {
        for (String text : List.of("", "x", "id=7\r\nname=größe 客户 🙂\n")) {
            for (Charset encoding : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
                assertThat(TextEncoding.decode(text.getBytes(encoding))).isEqualTo(text);
                assertThat(TextEncoding.decode(("\uFEFF" + text).getBytes(encoding)))
                        .isEqualTo(text);
            }
            assertThat(TextEncoding.decode(("\uFEFF" + text).getBytes(Charset.forName("UTF-32LE"))))
                    .isEqualTo(text);
        }
    }

    @Test
    void aCodePageIsNotGuessed() {
        assertThatThrownBy(() -> TextEncoding.decode("größe".getBytes(ISO_8859_1)))
                .isInstanceOf(CharacterCodingException.class);
        assertThatThrownBy(() -> TextEncoding.decode(new byte[] {(byte) 0xff, (byte) 0xfe, 'a'}))
                .isInstanceOf(CharacterCodingException.class);
    }
}
