package io.lograft.broker.console.mirror;

import io.lograft.broker.console.ConsoleClusterActions;
import io.lograft.broker.console.ConsoleRequest;
import io.lograft.broker.report.mirror.CheckedChangeOver;
import io.lograft.broker.report.mirror.MirrorJson;
import io.lograft.client.MirrorAdmin;
import java.util.List;
import java.util.regex.Pattern;

/** Handles the web console's requests that pause, resume, throttle, check, promote, fail over or delete a mirror. */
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

    MirrorJson.MirrorEnding promote(String accepted) {
        List<String> kinds = Pattern.compile("[,\\s]+")
                .splitAsStream(accepted)
                .filter(kind -> !kind.isEmpty())
                .toList();
        return json(CheckedChangeOver.promote(mirrors, mirror, List.of(), ConsoleClusterActions.WAIT_MAX, kinds));
    }

    MirrorJson.MirrorEnding failOver() {
        return json(CheckedChangeOver.failOver(mirrors, mirror, List.of(), ConsoleClusterActions.WAIT_MAX));
    }

    private static MirrorJson.MirrorEnding json(CheckedChangeOver done) {
        return MirrorJson.of(done.ending(), done.findings());
    }

    MirrorJson.MirrorChecked check() {
        return MirrorJson.checked(mirrors.check(mirror, List.of()));
    }

    void delete() {
        mirrors.delete(mirror);
    }
}
