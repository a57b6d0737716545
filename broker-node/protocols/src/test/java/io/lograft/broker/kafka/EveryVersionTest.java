package io.lograft.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each version of each request is answered by real replicas, in a form that a client of that version can read. */
final class EveryVersionTest {
    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void everyAnswerCanBeReadByAClientOfItsVersion() {
        List<String> wrong = new ArrayList<>();
        int count = 0;
        for (ApiKeys api : broker.served()) {
            for (short version = api.oldestVersion(); version <= api.latestVersion(); version++) {
                if (api.isVersionEnabled(version, false)) {
                    Optional<String> fault = ask(api, version);
                    fault.ifPresent(wrong::add);
                    count++;
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(count).isGreaterThan(130);
    }

    /**
     * Brokers announce the newest versions of Kafka's library, so a newer library announces fields that no handler
     * reads. Serve them, or leave the request out on purpose, before you renew this file.
     */
    @Test
    void eachRequestOfKafkaIsServedOrLeftOutOnPurpose() throws IOException {
        List<String> requests = ApiKeys.brokerApis().stream()
                .filter(ApiKeys::hasValidVersion)
                .map(api -> api.name + " " + (broker.served().contains(api) ? api.latestVersion(false) : "not served"))
                .toList();

        assertThat(requests).isEqualTo(Files.readAllLines(Path.of("src/test/resources/golden/kafka-requests.txt")));
    }

    @Test
    void aRefusedDeletionOfAGroupNamesItsCause() {
        DeleteGroupsResponseData answer =
                broker.exchange(broker.connect(), 3, new DeleteGroupsRequestData().setGroupsNames(List.of("none")));

        assertThat(answer.results().find("none").errorMessage()).contains("none");
    }

    private Optional<String> ask(ApiKeys api, short version) {
        EmbeddedChannel channel = broker.send(SampleRequests.frame(api, version));
        List<ByteBuf> parts = Stream.generate(() -> (ByteBuf) channel.readOutbound())
                .takeWhile(part -> part != null)
                .toList();
        if (parts.isEmpty()) {
            return Optional.of(api.name + " " + version + " got no answer");
        }
        ByteBuf answer = Unpooled.wrappedBuffer(parts.toArray(ByteBuf[]::new));
        ByteBufferAccessor fields = new ByteBufferAccessor(answer.nioBuffer(4, answer.readableBytes() - 4));
        new ResponseHeaderData(fields, api.responseHeaderVersion(version));
        ApiMessage response = api.messageType.newResponse();
        response.read(fields, version);
        answer.release();
        channel.close();
        return fields.remaining() == 0 ? Optional.empty() : Optional.of(api.name + " " + version + " has more bytes");
    }
}
