package io.lograft.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each version of each request is answered by real replicas, in a form that a client of that version can read. */
final class EveryVersionTest {
    /** Like Kafka, brokers announce Produce from version 0, because older librdkafka would otherwise not compress. */
    private static final short FIRST_PRODUCE_VERSION = 3;

    private static final Pattern ERROR_CODE = Pattern.compile("[eE]rrorCode=(-?[0-9]+)");

    private final ServedBroker broker = new ServedBroker(new ScriptedQueues());

    @AfterEach
    void stop() {
        broker.close();
    }

    /** Clients choose the highest announced version that they know, so none may be refused for being that version. */
    @Test
    void everyAnnouncedVersionIsServedInAFormThatItsClientCanRead() {
        broker.allowTransactions();
        List<String> wrong = new ArrayList<>();
        int count = 0;
        for (ApiVersion announced : announced()) {
            ApiKeys api = ApiKeys.forId(announced.apiKey());
            SortedMap<Short, Boolean> isInvalid = new TreeMap<>();
            short lowest = api == ApiKeys.PRODUCE ? FIRST_PRODUCE_VERSION : announced.minVersion();
            for (short version = lowest; version <= announced.maxVersion(); version++) {
                List<Errors> errors = errors(ask(api, version));
                if (errors.contains(Errors.UNSUPPORTED_VERSION) || errors.contains(Errors.UNKNOWN_SERVER_ERROR)) {
                    wrong.add(api.name + " " + version + " gets " + errors);
                }
                isInvalid.put(version, errors.contains(Errors.INVALID_REQUEST));
                count++;
            }
            if (Set.copyOf(isInvalid.values()).size() > 1) {
                wrong.add(api.name + " is invalid only in some versions: " + isInvalid);
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(count).isGreaterThan(130);
    }

    /** No handler and no check of ACLs has to know such a version. */
    @Test
    void aVersionAboveTheAnnouncedOnesEndsTheConnection() {
        broker.allowTransactions();
        for (ApiVersion announced : announced()) {
            ApiKeys api = ApiKeys.forId(announced.apiKey());
            if (announced.maxVersion() < api.latestVersion()) {
                short version = (short) (announced.maxVersion() + 1);
                ByteBuf frame = SampleRequests.frame(api, version, api.messageType.newRequest());

                assertThat(broker.send(frame).isOpen()).as(api.name).isFalse();
            }
        }
    }

    private Collection<ApiVersion> announced() {
        return ((ApiVersionsResponseData) ask(ApiKeys.API_VERSIONS, (short) 0)).apiKeys();
    }

    /**
     * Brokers announce the newest versions of Kafka's library, so a newer library announces fields that no handler
     * reads. Serve them, or leave the request out on purpose, before you renew this file.
     */
    @Test
    void eachRequestOfKafkaIsServedOrLeftOutOnPurpose() throws IOException {
        broker.allowTransactions();
        Map<Short, String> highest = announced().stream()
                .collect(Collectors.toMap(ApiVersion::apiKey, range -> Short.toString(range.maxVersion())));
        List<String> requests = ApiKeys.brokerApis().stream()
                .filter(ApiKeys::hasValidVersion)
                .map(api -> api.name + " " + highest.getOrDefault(api.id, "not served"))
                .toList();

        assertThat(requests).isEqualTo(Files.readAllLines(Path.of("src/test/resources/golden/kafka-requests.txt")));
    }

    @Test
    void aRefusedDeletionOfAGroupNamesItsCause() {
        DeleteGroupsResponseData answer =
                broker.exchange(broker.connect(), 3, new DeleteGroupsRequestData().setGroupsNames(List.of("none")));

        assertThat(answer.results().find("none").errorMessage()).contains("none");
    }

    private ApiMessage ask(ApiKeys api, short version) {
        EmbeddedChannel channel = broker.send(SampleRequests.frame(api, version));
        broker.settleTransactions(channel);
        List<ByteBuf> parts = Stream.generate(() -> (ByteBuf) channel.readOutbound())
                .takeWhile(part -> part != null)
                .toList();
        assertThat(parts).as("the answer to %s %d", api.name, version).isNotEmpty();
        ByteBuf answer = Unpooled.wrappedBuffer(parts.toArray(ByteBuf[]::new));
        ByteBufferAccessor fields = new ByteBufferAccessor(answer.nioBuffer(4, answer.readableBytes() - 4));
        new ResponseHeaderData(fields, api.responseHeaderVersion(version));
        ApiMessage response = api.messageType.newResponse();
        response.read(fields, version);
        answer.release();
        channel.close();
        assertThat(fields.remaining())
                .as("bytes after the answer to %s %d", api.name, version)
                .isZero();
        return response;
    }

    private static List<Errors> errors(ApiMessage response) {
        return ERROR_CODE
                .matcher(response.toString())
                .results()
                .map(code -> Errors.forCode(Short.parseShort(code.group(1))))
                .toList();
    }
}
