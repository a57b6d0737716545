package io.lograft.broker.kafka.connection;

import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.login.CertificateAuthenticator;
import io.lograft.broker.transport.BrokerTls;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Passes a Kafka connection's TLS certificate to its {@link KafkaAuthenticator}, and periodically checks that the
 * client's credentials are still valid. Owned by: the connection's network loop.
 */
final class KafkaCredentialMonitor extends ChannelInboundHandlerAdapter {
    private final KafkaConnection connection;
    private final CertificateAuthenticator certificateAuth;
    private Future<?> ticker;

    KafkaCredentialMonitor(KafkaConnection connection, CertificateAuthenticator certificateAuth) {
        this.connection = connection;
        this.certificateAuth = certificateAuth;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ticker = context.executor()
                .scheduleWithFixedDelay(
                        this::tick,
                        BrokerAuthorizer.RECHECK_INTERVAL_MS,
                        BrokerAuthorizer.RECHECK_INTERVAL_MS,
                        TimeUnit.MILLISECONDS);
    }

    private void tick() {
        connection.authenticator().recheck(connection.isServing());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        ticker.cancel(false);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent) {
            BrokerTls.sessionOf(context.channel())
                    .ifPresent(session ->
                            connection.authenticator().encrypted(host -> certificateAuth.identify(session, host)));
        }
        context.fireUserEventTriggered(event);
    }
}
