package io.lograft.broker.console.mirror;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.console.ConsoleRequest;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.mirror.MirrorJson;
import io.lograft.client.MirrorDescription;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Builds the JSON for the web console's mirror pages. */
record ConsoleMirrorPages(ConsoleRequest visit) {

    record MirrorList(@Json.Flat Paged<MirrorJson.MirrorSummary> page) {}

    record MirrorPage(
            @Json.Flat MirrorJson.MirrorSummary summary,
            @Json.Flat Paged<MirrorJson.MirrorCopy> page,
            Optional<String> denial) {}

    MirrorList list() {
        return new MirrorList(visit.query().page(visit.admin().mirrors().list(), MirrorJson::summary));
    }

    /** Describes one mirror. Partitions with a problem come first, because there may be thousands. */
    MirrorPage mirror() {
        MirrorDescription mirror =
                visit.admin().mirrors().describe(visit.query().required("mirror"));
        List<MirrorDescription.Partition> shown = mirror.partitions().stream()
                .filter(copy -> visit.query().matchesFilter(copy.partition().topic()))
                .sorted(Comparator.comparing(copy -> copy.note().isEmpty()))
                .toList();
        return new MirrorPage(
                MirrorJson.summary(mirror),
                visit.query().page(shown, MirrorJson::of),
                visit.denial(Operation.ALTER, Resource.CLUSTER));
    }
}
