package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import org.junit.jupiter.api.Test;

/** The exception keeps the serialized form of release 0.5.0. */
final class LograftExceptionTest {
    @Test
    void hasTheReleasedUidAndFields() {
        ObjectStreamClass form = ObjectStreamClass.lookup(LograftException.class);

        assertThat(form.getSerialVersionUID()).isEqualTo(1);
        assertThat(form.getFields()).extracting(ObjectStreamField::getName).containsExactly("code", "reason");
    }

    @Test
    void hasAFailureAfterDeserialization() throws Exception {
        Failure failure = new Failure(ErrorCode.BUSY, "full");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(new LograftException(failure));
        }

        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            assertThat(((LograftException) in.readObject()).failure()).isEqualTo(failure);
        }
    }
}
