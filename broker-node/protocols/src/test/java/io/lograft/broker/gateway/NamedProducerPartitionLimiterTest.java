package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.Tenant;
import io.lograft.client.ProducerRecord;
import org.junit.jupiter.api.Test;

final class NamedProducerPartitionLimiterTest {
    private final NamedProducerPartitionLimiter budget =
            new NamedProducerPartitionLimiter(1, new LimitRejectionCounter());

    private record WideWriter(int partitionCount) implements PublishStreamWriter {
        @Override
        public void write(ProducerRecord record, long sequence, ResultCallback answer) {}

        @Override
        public void close() {}
    }

    @Test
    void publishersOfWideTopicsFillOnlyTheirShare() throws InterruptedException {
        PublishStreamWriter first = publish("a", 50_000);
        assertThatThrownBy(() -> publish("a", 1)).hasMessageEndingWith("(limit publish-streams)");
        publish("b", 1);
        first.close();
        publish("a", 40_000);
        assertThatThrownBy(() -> publish("a", 40_000)).hasMessageEndingWith("may have been written");
    }

    private PublishStreamWriter publish(String host, int partitions) throws InterruptedException {
        PublishStreamWriter writer =
                budget.admit(Tenant.of(CallerIdentity.anonymous(host)), () -> new WideWriter(partitions));
        writer.write(null, 1, null);
        return writer;
    }
}
