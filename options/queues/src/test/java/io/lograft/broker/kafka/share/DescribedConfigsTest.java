package io.lograft.broker.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.ScriptedQueues;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.TopicId;
import java.util.List;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tools send all the settings that they were shown to change one, also before the metadata version is raised. Those of a group pass the guard of dead-letter topics. */
final class DescribedConfigsTest {
    private static final String NAME = "aged";

    private final ServedBroker broker = new ServedBroker(new ScriptedQueues());

    @AfterEach
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(bytes = {KafkaProtocolConstants.TOPIC_CONFIG, KafkaProtocolConstants.GROUP_CONFIG})
    void describedConfigsAreAcceptedByAlterConfigsAtEachMetadataVersion(byte type) {
        broker.useVersion(MetadataVersion.OLDEST_SERVED);
        broker.metadata().topic(new TopicId(9, 9), NAME, 1);
        for (int version = MetadataVersion.OLDEST_SERVED; version <= MetadataVersion.LATEST; version++) {
            broker.metadata().submit(new MetadataCommand.RaiseMetadataVersion(version, false));
            AlterConfigsRequestData request = new AlterConfigsRequestData().setValidateOnly(true);
            request.resources().add(described(type));

            AlterConfigsResponseData response = (AlterConfigsResponseData) broker.ask(ApiKeys.ALTER_CONFIGS, request);

            assertThat(response.responses().getFirst().errorMessage())
                    .as("version " + version)
                    .isNull();
        }
    }

    private AlterConfigsResource described(byte type) {
        DescribeConfigsResource named = new DescribeConfigsResource()
                .setResourceType(type)
                .setResourceName(NAME)
                .setConfigurationKeys(null);
        DescribeConfigsResponseData response = (DescribeConfigsResponseData)
                broker.ask(ApiKeys.DESCRIBE_CONFIGS, new DescribeConfigsRequestData().setResources(List.of(named)));
        AlterConfigsResource all =
                new AlterConfigsResource().setResourceType(type).setResourceName(NAME);
        response.results()
                .getFirst()
                .configs()
                .forEach(config -> all.configs()
                        .add(new AlterableConfig().setName(config.name()).setValue(config.value())));
        assertThat(all.configs()).hasSizeGreaterThan(5);
        return all;
    }
}
