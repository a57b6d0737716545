package io.lograft.cli.kafka;

import io.lograft.cli.FileErrorMessages;
import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.ClusterProbe;
import io.lograft.client.LograftException;
import io.lograft.model.AddressText;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Writes and reads the records of {@code cluster health --probe} at one listener for Kafka's clients, with the network
 * code of Kafka's own client. Like that client, it follows the partition's leader to another broker. It serves one
 * partition. All failures are {@link LograftException}s. Not thread-safe.
 */
public final class KafkaProbeRoute implements ClusterProbe.Route, AutoCloseable {
    private static final int CONNECT_TIMEOUT_MS = 5_000;

    /** Shorter than the connection's timeout, so that the broker names the cause. */
    private static final int BROKER_TIMEOUT_MS = 10_000;

    /** The last version of Produce and Fetch in which topics have names. */
    private static final short VERSION = 12;

    private static final short ACKS_ALL = -1;
    private static final int FETCH_BYTES = 1 << 10;

    /** A connection to one broker. */
    interface Connection {
        AbstractResponse send(AbstractRequest.Builder<?> request) throws IOException;

        void close();
    }

    /** Makes the connection to an address. */
    interface Dialer {
        Connection dial(String address);
    }

    private final Dialer dialer;
    private final String clusterId;
    private final String topic;
    private int brokerId;
    private Connection connection;

    KafkaProbeRoute(Dialer dialer, String clusterId, String topic, int brokerId, String address) {
        this.dialer = dialer;
        this.clusterId = clusterId;
        this.topic = topic;
        this.brokerId = brokerId;
        this.connection = open(brokerId, address);
    }

    /** Connects and signs in, and checks that this is the listener that advertises the address for the broker. */
    public static KafkaProbeRoute connect(ClusterProbe probe, int brokerId, String address, Optional<Path> security) {
        return new KafkaProbeRoute(to -> dial(to, security), probe.clusterId(), probe.topic(), brokerId, address);
    }

    private static Connection dial(String address, Optional<Path> security) {
        try {
            return new KafkaToolConnection(
                    Utils.getHost(address), Utils.getPort(address), new HashMap<>(settings(address, security)));
        } catch (KafkaException unusable) {
            throw new LograftException(ErrorCode.INVALID_CONFIG, withCause(unusable), unusable);
        }
    }

    private Connection open(int broker, String address) {
        Connection opened = dialer.dial(address);
        try {
            checkListener(opened, broker, address);
            return opened;
        } catch (LograftException failed) {
            opened.close();
            throw failed;
        }
    }

    /** Throws if nothing accepts a connection at the address. Call it first, as Kafka's client does not tell why. */
    public static void checkOpen(String address) {
        String host = Utils.getHost(address);
        int port = Utils.getPort(address);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MS);
        } catch (UnknownHostException unknown) {
            throw new LograftException(ErrorCode.UNAVAILABLE, "the name " + host + " does not resolve", unknown);
        } catch (IOException failed) {
            throw new LograftException(ErrorCode.UNAVAILABLE, String.valueOf(failed.getMessage()), failed);
        }
    }

    /** Kafka's clients take the directory's file as it is, so the probe does too. */
    private static Map<String, String> settings(String address, Optional<Path> security) {
        Map<String, String> settings = new HashMap<>(Map.of("client.id", "lograft-probe"));
        try {
            if (security.isPresent()) {
                Path file = security.get().resolve(CredentialFiles.KAFKA_SETTINGS);
                settings.putAll(KafkaToolPropertiesParser.ofText(
                        Files.exists(file)
                                ? Files.readString(file, StandardCharsets.ISO_8859_1)
                                : CredentialFiles.in(security.get()).kafkaSettings(),
                        file.toString()));
                settings.putAll(TokenFileLoginHandler.settingsOf(security.get()));
            }
        } catch (IOException unreadable) {
            throw new LograftException(ErrorCode.INVALID_CONFIG, FileErrorMessages.text(unreadable), unreadable);
        }
        settings.put("bootstrap.servers", address);
        return settings;
    }

    private void checkListener(Connection opened, int broker, String address) {
        MetadataResponse told = (MetadataResponse) send(opened, new MetadataRequest.Builder(List.of(), false));
        if (!clusterId.equals(told.clusterId())) {
            throw new LograftException(ErrorCode.CLUSTER_ID_MISMATCH, "the address leads to another cluster");
        }
        Node own = told.brokersById().get(broker);
        if (own == null || !AddressText.of(own.host(), own.port()).equals(address)) {
            throw new LograftException(
                    ErrorCode.UNKNOWN_BROKER,
                    "the address leads to a listener that tells its clients "
                            + (own == null ? "no address" : AddressText.of(own.host(), own.port())) + " for broker "
                            + broker);
        }
    }

    @Override
    public long write(int partition, byte[] value) {
        ProduceRequestData request = new ProduceRequestData().setAcks(ACKS_ALL).setTimeoutMs(BROKER_TIMEOUT_MS);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(MemoryRecords.withRecords(
                                        Compression.NONE, new SimpleRecord(System.currentTimeMillis(), value))))));
        ProduceResponse response =
                (ProduceResponse) send(connection, new ProduceRequest.Builder(VERSION, VERSION, request));
        ProduceResponseData.PartitionProduceResponse result = response.data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
        check(partition, result.errorCode(), result.errorMessage());
        return result.baseOffset();
    }

    @Override
    public byte[] read(int partition, long offset) {
        FetchResponse response = (FetchResponse) send(
                connection,
                FetchRequest.Builder.forConsumer(
                        VERSION,
                        BROKER_TIMEOUT_MS,
                        1,
                        Map.of(
                                new TopicPartition(topic, partition),
                                new FetchRequest.PartitionData(
                                        Uuid.ZERO_UUID, offset, -1, FETCH_BYTES, Optional.empty()))));
        check(partition, response.data().errorCode(), null);
        FetchResponseData.PartitionData fetched =
                response.data().responses().getFirst().partitions().getFirst();
        check(partition, fetched.errorCode(), null);
        for (Record record : FetchResponse.recordsOrFail(fetched).records()) {
            if (record.offset() == offset) {
                return Utils.toNullableArray(record.value());
            }
        }
        throw ClusterProbe.missingRecord(offset);
    }

    private static AbstractResponse send(Connection to, AbstractRequest.Builder<?> request) {
        try {
            return to.send(request);
        } catch (AuthenticationException refused) {
            throw new LograftException(ErrorCode.UNAUTHENTICATED, withCause(refused), refused);
        } catch (IOException | KafkaException failed) {
            throw new LograftException(ErrorCode.UNAVAILABLE, withCause(failed), failed);
        }
    }

    private void check(int partition, short code, String message) {
        Errors error = Errors.forCode(code);
        if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
            followLeader(partition);
        }
        if (error != Errors.NONE) {
            ErrorCode lasting =
                    error == Errors.MESSAGE_TOO_LARGE ? ErrorCode.RECORD_TOO_LARGE : ErrorCode.INVALID_REQUEST;
            throw new LograftException(
                    error.exception() instanceof RetriableException ? ErrorCode.UNAVAILABLE : lasting,
                    "Kafka's error " + error.name() + ": " + (message == null ? error.message() : message));
        }
    }

    /** Moves the connection to the leader that the broker names, so that the caller's next attempt goes there. */
    private void followLeader(int partition) {
        MetadataResponse told = (MetadataResponse) send(connection, new MetadataRequest.Builder(List.of(topic), false));
        Optional<Node> leader = told.topicMetadata().stream()
                .flatMap(described -> described.partitionMetadata().stream())
                .filter(described -> described.partition() == partition)
                .flatMap(described -> described.leaderId.stream())
                .filter(id -> id != brokerId)
                .findFirst()
                .map(told.brokersById()::get);
        if (leader.isPresent()) {
            Connection next = open(
                    leader.get().id(),
                    AddressText.of(leader.get().host(), leader.get().port()));
            connection.close();
            connection = next;
            brokerId = leader.get().id();
        }
    }

    private static String withCause(Exception failure) {
        return failure.getMessage()
                + (failure.getCause() == null ? "" : ": " + failure.getCause().getMessage());
    }

    @Override
    public void close() {
        connection.close();
    }
}
