package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.report.MirrorJson;
import io.lograft.client.MirrorDescription;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The JSON of the pages about mirrors. */
record MirrorPages(Visit visit) {

    Map<String, Object> list() {
        return visit.query().page(visit.admin().mirrors().list(), MirrorJson::summary);
    }

    /** The partitions in trouble come first, because a mirror may have thousands. */
    Map<String, Object> mirror() {
        MirrorDescription mirror =
                visit.admin().mirrors().describe(visit.query().required("mirror"));
        List<MirrorDescription.Partition> shown = mirror.partitions().stream()
                .filter(copy -> visit.query().admits(copy.partition().topic()))
                .sorted(Comparator.comparing(copy -> copy.note().isEmpty()))
                .toList();
        Map<String, Object> json = MirrorJson.summary(mirror);
        json.putAll(visit.query().page(shown, MirrorJson::of));
        json.put("denial", visit.denial(Operation.ALTER, Resource.CLUSTER));
        return json;
    }
}
