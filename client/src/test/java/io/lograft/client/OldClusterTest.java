package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The SDK sends no request of which a broker before 0.8.0 would ignore a part. */
final class OldClusterTest {
    @Test
    void aClusterBelowMetadataVersion10IsRefusedButCanBeDescribed() throws Exception {
        try (FakeCluster fake = new FakeCluster(1);
                Lograft cluster = Lograft.connect(fake.bootstrap())) {
            fake.metadataVersion = 9;
            Admin admin = cluster.admin();
            List<ThrowingCallable> calls = List.of(
                    () -> admin.restores().restoreTopicAs("orders", Optional.empty(), "copy"),
                    () -> admin.access().isSuperUser("ann"),
                    () -> admin.mirrors().create(NewMirror.of("old", "source:9092")),
                    () -> admin.mirrors().planFailover("old", List.of()),
                    () -> admin.queues().alter("jobs", Map.of(), List.of()));

            for (ThrowingCallable call : calls) {
                assertThatThrownBy(call)
                        .isInstanceOfSatisfying(
                                LograftException.class,
                                refused -> assertThat(refused.code()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION))
                        .hasMessageContaining("the cluster has metadata version 9");
            }
            assertThat(admin.describeCluster().metadataVersion()).isEqualTo(9);
        }
    }
}
