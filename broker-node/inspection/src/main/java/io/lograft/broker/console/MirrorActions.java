package io.lograft.broker.console;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.MirrorJson;
import io.lograft.client.MirrorAdmin;
import java.util.List;
import java.util.Map;

/** The changes of mirrors. */
record MirrorActions(MirrorAdmin mirrors, String mirror) {

    MirrorActions(Visit visit) {
        this(visit.admin().mirrors(), visit.query().required("mirror"));
    }

    Map<String, Object> pause() {
        mirrors.pause(mirror);
        return Json.object();
    }

    Map<String, Object> resume() {
        mirrors.resume(mirror);
        return Json.object();
    }

    Map<String, Object> promote() {
        return MirrorJson.of(mirrors.promote(mirror, List.of(), ClusterActions.WAIT_MAX));
    }

    Map<String, Object> failOver() {
        return MirrorJson.of(mirrors.failOver(mirror, List.of(), ClusterActions.WAIT_MAX));
    }

    Map<String, Object> delete() {
        mirrors.delete(mirror);
        return Json.object();
    }
}
