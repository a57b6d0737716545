package io.lograft.it.shipped;

import io.lograft.it.fixtures.SharedCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The example application against one broker. {@link ShopComposeTest} adds the compose cluster and more kills. */
@Tag("clients")
@Tag("long")
class ShopTest {
    @RegisterExtension
    final SharedCluster cluster = new SharedCluster(1);

    @Test
    void billsEachOrderOnceThroughStopsAndFaultsOfTheRelay(@TempDir Path directory) throws Exception {
        ShopScenario.run(directory, cluster.bootstrap(), shop -> {
            shop.stopEachPart();
            shop.commitAnOrderLate();
            shop.killTheRelayBeforeItDeletes();
            shop.runTwoRelays();
            shop.setTheDatabaseBack();
            shop.leaveARowForADay();
        });
    }
}
