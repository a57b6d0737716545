package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DynamicConfigServiceTest {
    private static final String PAUSED = "schema.ids.paused";

    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final DynamicConfigService service = new DynamicConfigService(
            metadata::submit, new EffectiveSettingResolver(FuzzedMetadata.SELF, Map.of()), metadata::image);

    /** The ids would not jump, so the next schema would get an id that records name. */
    @Test
    void aChangeOfTheSettingCannotEndOrShortenThePauseOfSchemaIds() {
        assertThat(alter(Map.of(PAUSED, "2")).isOk()).isTrue();

        assertThat(List.of(
                        alter(Map.of(), PAUSED),
                        alter(Map.of(PAUSED, "")),
                        alter(Map.of(PAUSED, "0")),
                        alter(Map.of(PAUSED, "1"))))
                .allSatisfy(reply -> assertThat(reply.message()).contains("lograft schema config --mode READWRITE"));
        assertThat(metadata.image().dueSchemaIdJumps()).contains(2);
        assertThat(alter(Map.of(PAUSED, "many")).message()).contains("a whole number");
        assertThat(alter(Map.of("log.retention.ms", "1000000")).isOk()).isTrue();
        assertThat(alter(Map.of(PAUSED, "3")).isOk()).isTrue();
    }

    private MetadataCommandReply alter(Map<String, String> set, String... removed) {
        return service.alter(SettingsOwner.ALL_BROKERS, set, List.of(removed), false)
                .join();
    }
}
