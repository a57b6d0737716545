import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.avro.AvroSchema;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;
import org.apache.flink.formats.avro.registry.confluent.ConfluentSchemaRegistryCoder;

/** {@code FlinkFormat REGISTRY}: prints what Flink's Avro format, and Confluent's Java client within it, get. */
public final class FlinkFormat {
    private static final String SUBJECT = "avro-value";

    public static void main(String[] arguments) throws Exception {
        var client = new CachedSchemaRegistryClient(arguments[0], 10);
        var schema = new AvroSchema(Files.readString(Path.of("order.avsc")));
        var prefix = new ByteArrayOutputStream();
        new ConfluentSchemaRegistryCoder(SUBJECT, client).writeSchema(schema.rawSchema(), prefix);
        var reader = new ConfluentSchemaRegistryCoder(new CachedSchemaRegistryClient(arguments[0], 10));
        System.out.println("read " + reader.readSchema(new ByteArrayInputStream(prefix.toByteArray())).getFullName());

        System.out.println("version " + client.getVersion(SUBJECT, schema) + " of " + client.getAllVersions(SUBJECT));
        System.out.println("level " + client.getCompatibility(null));
        var other = new AvroSchema("\"int\"");
        System.out.println("compatible " + client.testCompatibility(SUBJECT, other));
        try {
            client.register(SUBJECT, other);
        } catch (RestClientException refused) {
            System.out.println("refused " + refused.getStatus());
        }
    }
}
