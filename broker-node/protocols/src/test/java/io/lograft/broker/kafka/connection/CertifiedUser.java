package io.lograft.broker.kafka.connection;

import io.lograft.broker.access.TestAccess;
import io.netty.channel.embedded.EmbeddedChannel;

/** Signs a connection in, as if its client had shown this user's certificate. */
public record CertifiedUser(String name) {
    public EmbeddedChannel signIn(EmbeddedChannel connection) {
        connection.pipeline().get(KafkaConnection.class).authenticator().encrypted(host -> TestAccess.user(name));
        return connection;
    }
}
