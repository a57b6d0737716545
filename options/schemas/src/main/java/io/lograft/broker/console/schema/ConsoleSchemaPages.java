package io.lograft.broker.console.schema;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.console.ConsoleQueryParameters;
import io.lograft.broker.console.ConsoleRequest;
import io.lograft.broker.report.Json;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.model.SchemaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the JSON for the web console's schema registry pages. The registry omits what the user may not see. */
record ConsoleSchemaPages(ConsoleRequest visit) {
    record SubjectList(@Json.Flat ConsoleQueryParameters.Paged<SchemaRow> page, Optional<String> denial) {}

    record SchemaRow(String subject, int version, int id, String type, boolean isDeleted, List<SchemaLink> references) {
        static SchemaRow of(SchemaVersion version) {
            return new SchemaRow(
                    version.subject(),
                    version.version(),
                    version.id(),
                    version.definition().type(),
                    version.isDeleted(),
                    version.definition().references().stream()
                            .map(one -> SchemaLink.of(one, version.subject()))
                            .toList());
        }
    }

    /** A reference, with the context of its subject. */
    record SchemaLink(String name, String subject, int version) {
        static SchemaLink of(SchemaReference reference, String referrer) {
            SubjectName subject = SubjectName.parse(
                    reference.subject(), SubjectName.parse(referrer).context());
            return new SchemaLink(reference.name(), subject.toString(), reference.version());
        }
    }

    record SchemaText(int version, String type, String text) {}

    /** {@code against} is the shown version itself if there is no other to compare with. */
    record SubjectPage(
            String compatibility,
            String mode,
            @Json.Flat ConsoleQueryParameters.Paged<SchemaRow> page,
            SchemaText shown,
            SchemaText against,
            Optional<String> denial,
            Optional<String> checkDenial) {}

    SubjectList list() {
        SchemaAdmin.Listing listing =
                visit.query().text("show").equals("all") ? SchemaAdmin.Listing.WITH_DELETED : SchemaAdmin.Listing.LIVE;
        return new SubjectList(
                visit.query()
                        .page(
                                visit.admin().schemas().subjects(listing).stream()
                                        .filter(latest -> visit.query().matchesFilter(latest.subject()))
                                        .toList(),
                                SchemaRow::of),
                visit.denialOfAll(
                        "write a subject or its topic", Operation.WRITE, Resource.Type.SUBJECT, Resource.Type.TOPIC));
    }

    /** Builds a subject's page, which by default compares the newest version with the previous one. */
    SubjectPage subject() {
        String subject = visit.query().required("subject");
        List<SchemaVersion> newestFirst = visit.admin()
                .schemas()
                .versions(subject, SchemaAdmin.Listing.WITH_DELETED)
                .reversed();
        int shown = visit.query().count("version", newestFirst.getFirst().version());
        int before = newestFirst.stream()
                .map(SchemaVersion::version)
                .filter(number -> number < shown)
                .findFirst()
                .orElse(shown);
        Map<String, String> settings = visit.admin().schemas().config(subject).effective();
        return new SubjectPage(
                settings.get(SubjectSettings.COMPATIBILITY),
                settings.get(SubjectSettings.MODE),
                visit.query().page(newestFirst, SchemaRow::of),
                text(subject, shown),
                text(subject, visit.query().count("against", before)),
                visit.denial(Operation.WRITE, new Resource(Resource.Type.SUBJECT, subject)),
                visit.denial());
    }

    private SchemaText text(String subject, int version) {
        SchemaDefinition definition =
                visit.admin().schemas().version(subject, version).definition();
        return new SchemaText(version, definition.type(), definition.text());
    }
}
