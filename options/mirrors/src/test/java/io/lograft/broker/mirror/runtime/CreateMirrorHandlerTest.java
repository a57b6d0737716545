package io.lograft.broker.mirror.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.proto.v1.MirrorOptions;
import org.junit.jupiter.api.Test;

final class CreateMirrorHandlerTest {
    @Test
    void anAddressMayBeWrittenAsAListener() {
        MirrorOptions options = MirrorOptions.newBuilder()
                .setSource("PLAINTEXT://a:1, SASL_SSL://[::1]:2,c:3")
                .build();

        assertThat(CreateMirrorHandler.address(options)).isEqualTo("a:1,[::1]:2,c:3");
    }
}
