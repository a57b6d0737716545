package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lograft.proto.v1.RestorableTopic;
import io.lograft.proto.v1.RestoreTopicResponse;
import org.junit.jupiter.api.Test;

final class RestoreAdminTest {
    @Test
    @SuppressWarnings("deprecation")
    void aRestoreFailsIfAnOlderBrokerHasRenamedAnotherTopic() {
        RestoreTopicResponse response = RestoreTopicResponse.newBuilder()
                .setTopic(RestorableTopic.newBuilder().setName("orders").setTopicId(ByteString.copyFrom(new byte[16])))
                .setIsComplete(true)
                .setReplacedTopic("orders-replaced-9f3a17c2-1")
                .build();

        assertThatThrownBy(() -> RestoreAdmin.reportOf(response))
                .isInstanceOf(LograftException.class)
                .hasMessageContaining("orders-replaced-9f3a17c2-1");
    }
}
