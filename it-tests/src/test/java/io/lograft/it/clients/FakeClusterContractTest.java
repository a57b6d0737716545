package io.lograft.it.clients;

import io.lograft.client.fake.FakeCluster;
import io.lograft.it.fixtures.SharedCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The unit tests of the SDK and of the command line trust {@link FakeCluster}, so it has to answer as a real broker does. */
@Tag("clients")
class FakeClusterContractTest {
    @Nested
    class Real extends BrokerContract {
        @RegisterExtension
        final SharedCluster shared = new SharedCluster(1);

        @Override
        String bootstrap() {
            return shared.bootstrap();
        }
    }

    @Nested
    class Fake extends BrokerContract {
        private final FakeCluster fake = new FakeCluster(1);

        @Override
        String bootstrap() {
            return fake.bootstrap();
        }

        @AfterEach
        void stop() {
            fake.close();
        }
    }
}
