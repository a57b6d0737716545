package io.lograft.broker.console;

import io.lograft.broker.report.MirrorJson;
import io.lograft.client.MirrorAdmin;
import java.util.List;

/** Handles the web console's requests that pause, resume, throttle, promote, fail over or delete a mirror. */
record ConsoleMirrorActions(MirrorAdmin mirrors, String mirror) {

    ConsoleMirrorActions(ConsoleRequest request) {
        this(request.admin().mirrors(), request.query().required("mirror"));
    }

    void pause() {
        mirrors.pause(mirror);
    }

    void throttle(long bytesPerSecond) {
        mirrors.throttle(mirror, bytesPerSecond);
    }

    void resume() {
        mirrors.resume(mirror);
    }

    MirrorJson.MirrorEnding promote() {
        return MirrorJson.of(mirrors.promote(mirror, List.of(), ConsoleClusterActions.WAIT_MAX));
    }

    MirrorJson.MirrorEnding failOver() {
        return MirrorJson.of(mirrors.failOver(mirror, List.of(), ConsoleClusterActions.WAIT_MAX));
    }

    void delete() {
        mirrors.delete(mirror);
    }
}
