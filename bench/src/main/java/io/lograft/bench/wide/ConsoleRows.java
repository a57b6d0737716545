package io.lograft.bench.wide;

import static io.lograft.bench.wide.WideRow.MILLIS;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.run.BenchTrial;
import java.util.List;

/** The rows for the console and the metrics, in a cluster with 1,000 topics and 2,000 groups. */
final class ConsoleRows {
    private ConsoleRows() {}

    static List<WideRow> all() {
        return List.of(
                page("the console's overview", "/api/cluster", "brokers"),
                page("the console's list of 1,000 topics", "/api/topics", "topic-"),
                page("the console's records of a topic", "/api/records?topic=topic-7", "sku"),
                page("the console's list of 2,000 groups", "/api/groups", "group-"),
                page("a scrape of the metrics with 5,000 partitions", "/metrics?detail=topic", "topic-"),
                own("a page of the console in Chromium", MILLIS, ConsoleRows::browse)
                        .needing(OutsideProgram.CHROMIUM)
                        .lengthy());
    }

    private static WideRow page(String name, String path, String content) {
        return own(name, MILLIS, trial -> {
            populate(trial);
            HttpRows.repeat(trial, "http", 1, http -> {
                RowLoads.check(http.get(path).text().contains(content), path + " lacks " + content);
                return 1;
            });
        });
    }

    private static void browse(BenchTrial trial) throws Exception {
        populate(trial);
        trial.figure(
                MILLIS,
                Double.parseDouble(trial.workbench()
                        .run(
                                "node",
                                "it-tests/src/test/console/times.js",
                                trial.lograft().consoleUrl(1))));
    }

    private static void populate(BenchTrial trial) throws Exception {
        RowFixtures.manyTopics(trial);
        RowFixtures.manyGroups(trial);
    }
}
