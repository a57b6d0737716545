package io.lograft.broker.console.mirror;

import io.lograft.broker.console.ConsoleApiRoutes;
import io.lograft.broker.report.mirror.MirrorJson;

/** The routes of the web console's JSON API for mirrors. */
public final class ConsoleMirrorRoutes {
    private ConsoleMirrorRoutes() {}

    public static void addTo(ConsoleApiRoutes routes) {
        routes.pages("mirrors.js");
        routes.view("mirrors", ConsoleMirrorPages.MirrorList.class, request -> new ConsoleMirrorPages(request).list());
        routes.view("mirror", ConsoleMirrorPages.MirrorPage.class, request -> new ConsoleMirrorPages(request).mirror());
        routes.change("pause-mirror", request -> new ConsoleMirrorActions(request).pause());
        routes.change(
                "throttle-mirror",
                request -> new ConsoleMirrorActions(request)
                        .throttle(request.query().number("throttle")));
        routes.change("resume-mirror", request -> new ConsoleMirrorActions(request).resume());
        routes.change(
                "check-mirror", MirrorJson.MirrorChecked.class, request -> new ConsoleMirrorActions(request).check());
        routes.change(
                "promote-mirror",
                MirrorJson.MirrorEnding.class,
                request -> new ConsoleMirrorActions(request)
                        .promote(request.query().text("accept")));
        routes.change(
                "fail-over-mirror",
                MirrorJson.MirrorEnding.class,
                request -> new ConsoleMirrorActions(request).failOver());
        routes.change("delete-mirror", request -> new ConsoleMirrorActions(request).delete());
    }
}
