package io.lograft.broker.console.schema;

import io.lograft.broker.console.ConsoleApiRoutes;

/** The routes of the web console's JSON API for schemas. */
public final class ConsoleSchemaRoutes {
    private ConsoleSchemaRoutes() {}

    public static void addTo(ConsoleApiRoutes routes) {
        routes.pages("schemas.js");
        routes.view(
                "subjects", ConsoleSchemaPages.SubjectList.class, request -> new ConsoleSchemaPages(request).list());
        routes.view(
                "subject", ConsoleSchemaPages.SubjectPage.class, request -> new ConsoleSchemaPages(request).subject());
        routes.change(
                "check-schema",
                ConsoleSchemaActions.SchemaChecked.class,
                request -> new ConsoleSchemaActions(request.admin().schemas(), request.query()).check());
        routes.change(
                "register-schema",
                ConsoleSchemaActions.SchemaRegistered.class,
                request -> new ConsoleSchemaActions(request.admin().schemas(), request.query()).register());
    }
}
