package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.RoleMember;
import io.lograft.cli.security.CertificateIssuer;
import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.queue.QueueKeys;
import io.lograft.it.fixtures.Curl;
import io.lograft.it.fixtures.Operator;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.RenewCredentialsRequest;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.WatchMetadataRequest;
import io.lograft.proto.v1.WorkAction;
import io.lograft.proto.v1.WorkRequest;
import io.lograft.wire.CallHeaders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of open streams when their client renews its credential. */
abstract class RenewalCases {
    private static final Duration BRIEF = Duration.ofSeconds(6);
    private static final Duration LONG = Duration.ofMinutes(10);

    private final SecureCluster cluster = SecureClusterTest.cluster();
    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void closeChannels() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    /** No stream has sent a request, so this also shows that the headers come at once. */
    @Test
    void everyKindOfStreamOutlivesItsTokenAndEndsWithTheLastOne() throws Exception {
        Channel other = withToken(2, "rita", LONG);
        Channel stranger = withToken(2, "stranger", LONG);
        Channel first = withToken(1, "rita", BRIEF);
        List<RawStream<?, ?>> streams = Stream.<MethodDescriptor<?, ?>>of(
                        LogServiceGrpc.getPublishMethod(),
                        LogServiceGrpc.getPublishBatchMethod(),
                        LogServiceGrpc.getSubscribeMethod(),
                        LogServiceGrpc.getWorkMethod(),
                        ProduceServiceGrpc.getProduceMethod(),
                        FetchServiceGrpc.getFetchMethod(),
                        QueueServiceGrpc.getLeaseRecordsMethod(),
                        MetadataServiceGrpc.getWatchMetadataMethod(),
                        relayed(FetchServiceGrpc.getFetchMethod()))
                .<RawStream<?, ?>>map(method -> new RawStream<>(first, method))
                .toList();
        RawStream<?, ?> foreign = new RawStream<>(first, LogServiceGrpc.getWorkMethod());

        renew(other, streams);
        renew(stranger, List.of(foreign));

        assertThat(foreign.awaitEnd().getDescription()).contains("the token of User:rita expired");
        assertThat(streams).allMatch(RawStream::isOpen);

        renew(withToken(2, "rita", Duration.ofSeconds(3)), streams);

        assertThat(streams)
                .allSatisfy(stream ->
                        assertThat(stream.awaitEnd().getDescription()).contains("the token of User:rita expired"));
        cluster.awaitSaid("\"audit\":\"renewed\",\"user\":\"rita\"");
    }

    @Test
    void aRenewedStreamEndsWithItsNewPasswordOrABlock() throws Exception {
        cluster.userWithTopic("paula");
        RawStream<?, ?> byPassword = new RawStream<>(withToken(1, "paula", LONG), LogServiceGrpc.getWorkMethod());
        RawStream<?, ?> byToken = new RawStream<>(withToken(1, "paula", LONG), LogServiceGrpc.getWorkMethod());
        renew(withHeader(2, SecureCluster.basic("paula")), List.of(byPassword));
        renew(withToken(2, "paula", LONG), List.of(byToken));

        cluster.operator.runs("security user add paula --generate");
        assertThat(byPassword.awaitEnd().getDescription()).contains("was changed or removed");
        assertThat(byToken.isOpen()).isTrue();

        cluster.operator.runs("security block paula");
        assertThat(byToken.awaitEnd().getDescription()).contains("is blocked");
    }

    @Test
    void aRemovedUserHasNoAccessLeft() throws Exception {
        cluster.userWithTopic("rolf");
        cluster.operator.runs("security user add rolf --certificate");
        String certified = "topic list --security " + cluster.files.user("rolf");
        cluster.operator.runs(certified);
        RawStream<?, ?> byToken = new RawStream<>(withToken(1, "rolf", LONG), LogServiceGrpc.getWorkMethod());
        renew(withToken(2, "rolf", LONG), List.of(byToken));

        cluster.operator.runs("security user remove rolf");
        cluster.settle();

        assertThat(cluster.operator.tries(certified).err()).contains("is blocked");
        assertThat(cluster.files.user("rolf").resolve("removed")).exists();
        assertThat(byToken.awaitEnd().getDescription()).contains("is blocked");
        assertThat(cluster.admin().admin().access().currentEntries())
                .as("what a new user of this name would find")
                .filteredOn(entry -> entry.toString().contains("User:rolf"))
                .containsExactly(new BlockedUser("rolf"));
        assertThat(cluster.operator.tries("security user add rolf --generate").err())
                .contains("rolf is blocked", "security unblock");
        assertThat(cluster.files.user("rolf").resolve("removed")).doesNotExist();

        cluster.operator.runs("security user remove rolf");
        cluster.operator.runs("security unblock rolf");
        assertThat(cluster.files.user("rolf").resolve("removed"))
                .as("the mark that would leave the user out of renewals")
                .doesNotExist();
    }

    @Test
    void streamsHaveTheGroupsOfTheirNewestTokenAtEveryBroker() throws Exception {
        cluster.admin().admin().createTopic(NewTopic.of("dock").withPartitions(1));
        cluster.admin().queues().create(NewQueue.of("dock", "dock").withSetting(QueueKeys.LEASE, "600000"));
        cluster.put(
                AccessRule.allow("dora", Operation.READ, "group:dock"),
                AccessRule.allow("Role:dock", Operation.ALL, "topic:dock"),
                RoleMember.ofGroup("dock", "/dock"));
        write("dock");
        Channel member = withToken(1, "dora", LONG, "/dock");
        // It names no topic, so only the stream that the broker opens for it depends on the group.
        var worker = new RawStream<>(member, LogServiceGrpc.getWorkMethod())
                .send(WorkRequest.newBuilder()
                        .setStart(WorkRequest.Start.newBuilder().setQueue("dock"))
                        .setCredit(1)
                        .build());
        SubscribeRequest subscription = SubscribeRequest.newBuilder()
                .setStart(SubscribeRequest.Start.newBuilder().addTopics("dock").setCreditBytes(1_000))
                .build();
        var reader = new RawStream<>(member, LogServiceGrpc.getSubscribeMethod()).send(subscription);
        var relayedReader = new RawStream<>(member, relayed(LogServiceGrpc.getSubscribeMethod())).send(subscription);
        var writer = new RawStream<>(member, LogServiceGrpc.getPublishBatchMethod());
        var watch = new RawStream<>(member, MetadataServiceGrpc.getWatchMetadataMethod())
                .sendLast(WatchMetadataRequest.newBuilder().addTopics("dock").build());
        List<RawStream<?, ?>> streams = List.of(worker, reader, relayedReader, writer, watch);
        worker.awaitResponse(answer -> answer.getDeliveriesCount() > 0);
        relayedReader.awaitResponse(answer -> answer.getRecordsCount() > 0);
        watch.awaitResponse(answer -> answer.getTopicsCount() == 1);

        renew(withToken(2, "dora", LONG, "/dock", "/more"), streams);
        Thread.sleep(Duration.ofSeconds(2));

        assertThat(streams).allMatch(RawStream::isOpen);
        worker.send(WorkRequest.newBuilder()
                .addSettle(WorkRequest.Settle.newBuilder().setId(1).setAction(WorkAction.WORK_ACTION_ACK))
                .build());
        assertThat(worker.awaitResponse(answer -> answer.getSettledCount() > 0)
                        .getSettled(0)
                        .hasFailure())
                .isFalse();
        write("dock");
        worker.send(WorkRequest.newBuilder().setCredit(1).build())
                .awaitResponse(answer -> answer.getDeliveriesList().stream().anyMatch(each -> each.getId() == 2));

        renew(withToken(2, "dora", LONG, "/more"), streams);

        assertThat(reader.awaitEnd().getDescription()).contains("may not read topic:dock");
        assertThat(relayedReader.awaitEnd().getDescription()).contains("may not read topic:dock");
        watch.awaitResponse(answer -> answer.getFull() && answer.getTopicsCount() == 0);
        PublishBatchRequest.Builder batch = PublishBatchRequest.newBuilder();
        batch.addRecordsBuilder().setTopic("dock").getRecordBuilder();
        assertThat(writer.send(batch.build())
                        .awaitResponse(answer -> true)
                        .getResults(0)
                        .getFailure()
                        .getMessage())
                .contains("may not write topic:dock");
        try (QueueConsumer successor = cluster.admin().queue("dock")) {
            assertThat(successor.subscribe().receive(Operator.WAIT).getFirst().attempt())
                    .isEqualTo(2);
        }
    }

    /** A token never makes a super user, although neither credential has groups. */
    @Test
    void aSuperUsersStreamsLoseTheirRightsWithATokenOfTheSameName() throws Exception {
        cluster.admin().admin().createTopic(NewTopic.of("vault").withPartitions(1));
        write("vault");
        Channel superUser = open(1, cluster.files.root());
        SubscribeRequest subscription = SubscribeRequest.newBuilder()
                .setStart(SubscribeRequest.Start.newBuilder().addTopics("vault").setCreditBytes(1_000))
                .build();
        var reader = new RawStream<>(superUser, LogServiceGrpc.getSubscribeMethod()).send(subscription);
        var relayedReader = new RawStream<>(superUser, relayed(LogServiceGrpc.getSubscribeMethod())).send(subscription);
        var watch = new RawStream<>(superUser, MetadataServiceGrpc.getWatchMetadataMethod())
                .sendLast(WatchMetadataRequest.newBuilder().addTopics("vault").build());
        reader.awaitResponse(answer -> answer.getRecordsCount() > 0);
        relayedReader.awaitResponse(answer -> answer.getRecordsCount() > 0);
        watch.awaitResponse(answer -> answer.getTopicsCount() == 1);
        // The first periodic check of a stream looks at all its rights anyway.
        Thread.sleep(Duration.ofMillis(1_500));

        renew(withToken(2, "admin", LONG), List.of(reader, relayedReader, watch));

        assertThat(reader.awaitEnd().getDescription()).contains("may not read topic:vault");
        assertThat(relayedReader.awaitEnd().getDescription()).contains("may not read topic:vault");
        watch.awaitResponse(answer -> answer.getFull() && answer.getTopicsCount() == 0);
    }

    @Test
    @Tag("long")
    void anSdkWorkerKeepsItsJobThroughRenewedTokensAndAHalfWrittenOne() throws Exception {
        queueWithJob("wanda");
        Path files = cluster.stranger();
        Files.writeString(files.resolve("token"), cluster.token("wanda", BRIEF));
        Instant expiry = Instant.now().plus(BRIEF);
        try (Lograft client = cluster.connect(Credentials.of(files));
                QueueConsumer worker = client.queue("wanda").subscribe()) {
            Delivery job = worker.receive(Operator.WAIT).getFirst();
            String next = cluster.token("wanda", LONG);
            Files.writeString(files.resolve("token"), next);
            Thread.sleep(Duration.between(Instant.now(), expiry.plusSeconds(1)));

            Files.writeString(files.resolve("token"), next.substring(0, next.length() / 2));
            assertThat(client.admin().describeCluster().brokers()).isNotEmpty();
            assertThat(worker.receive(Duration.ofSeconds(2))).isEmpty();

            job.ack().join();
        }
    }

    @Test
    void anSdkProducerAndWorkerOutliveTheirFirstToken() throws Exception {
        queueWithJob("mona");
        try (RenewedTokenFiles files = new RenewedTokenFiles(cluster, "mona", BRIEF);
                Lograft client = cluster.connect(Credentials.of(files.directory()));
                QueueConsumer worker = client.queue("mona").subscribe()) {
            Delivery job = worker.receive(Operator.WAIT).getFirst();

            for (int second = 0; second <= BRIEF.toSeconds(); second++) {
                client.producer().send(ProducerRecord.of("mona", "result")).join();
                Thread.sleep(Duration.ofSeconds(1));
            }

            job.ack().join();
        }
    }

    /** The broker closes a connection some seconds after its certificate has expired. */
    @Test
    @Tag("long")
    void streamsOutliveTheCertificateOfTheirConnectionAndEndWithTheLastOne() throws Exception {
        queueWithJob("carla");
        Path files = certified(cluster.stranger(), Duration.ofSeconds(10));
        Channel old = open(1, files);
        RawStream<?, ?> renewed = new RawStream<>(old, MetadataServiceGrpc.getWatchMetadataMethod())
                .sendLast(WatchMetadataRequest.getDefaultInstance());
        RawStream<?, ?> forgotten = new RawStream<>(old, MetadataServiceGrpc.getWatchMetadataMethod())
                .sendLast(WatchMetadataRequest.getDefaultInstance());
        try (Lograft client = cluster.connect(Credentials.of(files));
                QueueConsumer worker = client.queue("carla").subscribe()) {
            Delivery job = worker.receive(Operator.WAIT).getFirst();

            renew(open(2, certified(files, LONG)), List.of(renewed));

            assertThat(forgotten.awaitEnd().getDescription()).contains("the certificate of User:carla");
            Thread.sleep(BRIEF);
            assertThat(renewed.isOpen()).isTrue();
            job.ack().join();
            write("carla");
            assertThat(worker.receive(Operator.WAIT).getFirst().attempt()).isOne();
        }

        renew(open(2, certified(files, Duration.ofSeconds(4))), List.of(renewed));

        assertThat(renewed.awaitEnd().getDescription()).contains("the certificate of User:carla");
    }

    @Test
    @Tag("long")
    void aKafkaShareConsumerKeepsItsJobThroughRenewedTokens() throws Exception {
        queueWithJob("karl");
        Map<String, Object> settings =
                KafkaTokenSource.settings(cluster.brokers, cluster.files.root(), () -> cluster.token("karl", BRIEF));
        settings.put("group.id", "karl");
        try (var worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("karl"));
            assertThat(worker.poll(Operator.WAIT)).hasSize(1);

            Thread.sleep(BRIEF.multipliedBy(3));

            assertThat(worker.commitSync().values()).singleElement().matches(failure -> failure.isEmpty());
            assertThat(worker.poll(Duration.ofSeconds(3))).isEmpty();
        }
    }

    @Test
    void aRenewalWithAnInvalidTokenLeavesTheStreamAsItIs() throws Exception {
        RawStream<?, ?> stream = new RawStream<>(withToken(1, "ivy", LONG), LogServiceGrpc.getWorkMethod());
        Channel broken = withHeader(1, "Bearer half");

        assertThatThrownBy(() -> renew(broken, List.of(stream))).hasMessageContaining("UNAUTHENTICATED");

        assertThat(stream.isOpen()).isTrue();
    }

    @Test
    @Tag("long")
    void anHttpRequestWhoseTokenExpiresWhileItWaitsCostsNoAttempt() throws Exception {
        cluster.userWithTopic("hugo");
        cluster.admin().queues().create(NewQueue.of("hugo", "hugo").withSetting(QueueKeys.LEASE, "600000"));
        Curl curl = new Curl(
                "https://" + cluster.brokers.restAddress(1),
                List.of("--cacert", cluster.files.root() + "/ca.crt", "--oauth2-bearer", cluster.token("hugo", BRIEF)));
        CompletableFuture<Void> written = CompletableFuture.runAsync(
                () -> write("hugo"), CompletableFuture.delayedExecutor(BRIEF.toSeconds() + 1, TimeUnit.SECONDS));

        curl.post("/queues/hugo/receive?timeout=20000", "").assertIs(401, "expired");

        written.join();
        try (QueueConsumer successor = cluster.admin().queue("hugo")) {
            assertThat(successor.subscribe().receive(Duration.ofSeconds(20)))
                    .extracting(Delivery::attempt)
                    .containsExactly(1);
        }
    }

    private void queueWithJob(String name) throws IOException {
        cluster.userWithTopic(name);
        cluster.admin().queues().create(NewQueue.of(name, name).withSetting(QueueKeys.LEASE, "600000"));
        write(name);
    }

    private void write(String topic) {
        try (Producer producer = cluster.admin().producer()) {
            producer.send(ProducerRecord.of(topic, "job")).join();
        }
    }

    private Path certified(Path directory, Duration life) throws IOException {
        Instant now = Instant.now();
        CredentialFiles.own(directory)
                .writeKeyAndCertificate(cluster.files
                        .issuer()
                        .user(
                                "carla",
                                CertificateIssuer.newKeys(),
                                new CertificateIssuer.Validity(now.minusSeconds(60), now.plus(life))));
        return directory;
    }

    private static void renew(Channel channel, List<RawStream<?, ?>> streams) {
        LogServiceGrpc.newBlockingStub(channel)
                .renewCredentials(RenewCredentialsRequest.newBuilder()
                        .addAllTickets(streams.stream().map(RawStream::ticket).toList())
                        .build());
    }

    private static <Q, R> MethodDescriptor<Q, R> relayed(MethodDescriptor<Q, R> method) {
        return method.toBuilder()
                .setFullMethodName("relay.2." + method.getFullMethodName())
                .build();
    }

    private Channel withToken(int broker, String user, Duration life, String... groups) throws Exception {
        return withHeader(broker, "Bearer " + cluster.token(user, life, groups));
    }

    private Channel withHeader(int broker, String authorization) throws IOException {
        Metadata headers = new Metadata();
        headers.put(CallHeaders.AUTHORIZATION, authorization);
        return ClientInterceptors.intercept(
                open(broker, cluster.stranger()), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private Channel open(int broker, Path files) throws IOException {
        channels.add(SecureCluster.channel(cluster.brokers.address(broker), files));
        return channels.getLast();
    }
}
