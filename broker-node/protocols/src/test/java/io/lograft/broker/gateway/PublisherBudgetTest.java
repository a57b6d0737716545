package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.Identity;
import io.lograft.broker.budget.LimitCounts;
import io.lograft.broker.budget.Tenant;
import io.lograft.client.ProducerRecord;
import org.junit.jupiter.api.Test;

final class PublisherBudgetTest {
    private final PublisherBudget budget = new PublisherBudget(1, new LimitCounts());

    private record WideWriter(int partitionCount) implements RecordWriter {
        @Override
        public void write(ProducerRecord record, long sequence, Answer answer) {}

        @Override
        public void close() {}
    }

    @Test
    void publishersOfWideTopicsFillOnlyTheirShare() throws InterruptedException {
        RecordWriter first = publish("a", 50_000);
        assertThatThrownBy(() -> publish("a", 1)).hasMessageEndingWith("(limit publish-streams)");
        publish("b", 1);
        first.close();
        publish("a", 40_000);
        assertThatThrownBy(() -> publish("a", 40_000)).hasMessageEndingWith("may have been written");
    }

    private RecordWriter publish(String host, int partitions) throws InterruptedException {
        RecordWriter writer = budget.admit(Tenant.of(Identity.anonymous(host)), () -> new WideWriter(partitions));
        writer.write(null, 1, null);
        return writer;
    }
}
