import com.google.protobuf.StringValue;
import io.lograft.client.Lograft;
import io.lograft.client.LograftMetrics;
import io.lograft.client.NewTopic;
import io.lograft.client.serde.Serde;
import io.lograft.client.serde.Serdes;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.channel.epoll.Epoll;
import io.netty.util.Version;
import java.time.Duration;

/** An application of ShadedSdkTest that uses its own Netty, protobuf and Micrometer. Arguments: bootstrap, topic. */
public final class CrowdedApplication {
    public static void main(String[] arguments) {
        System.out.println("Netty " + Version.identify().get("netty-common").artifactVersion());
        if (Epoll.isAvailable()) {
            // Without its native library the SDK would fall back to NIO unnoticed.
            io.lograft.shaded.io.netty.channel.epoll.Epoll.ensureAvailability();
        }

        String topic = arguments[1];
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        Serde<StringValue> orders = Serdes.protobuf(StringValue.parser());
        try (Lograft cluster = Lograft.connect(arguments[0])) {
            new LograftMetrics(cluster).bindTo(registry);
            cluster.admin().createTopic(NewTopic.of(topic));
            cluster.producer(Serdes.string(), orders).send(topic, "7", StringValue.of("two coffees")).join();
            cluster.consumer(topic, Serdes.string(), orders)
                    .subscribe(topic)
                    .poll(Duration.ofMinutes(1))
                    .forEach(record -> System.out.println(record.value().getValue()));
        }
        System.out.println("written " + registry.get("lograft.producer.records").counter().count());
        System.out.println("read " + registry.get("lograft.consumer.records").counter().count());
    }
}
