package io.lograft.broker.remote.s3;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Sets system properties for one test. The AWS SDK reads them as it reads its variables, and prefers them. */
final class ChangedProperties implements AfterEachCallback {
    private final Map<String, String> before = new HashMap<>();

    void set(String name, Object value) {
        before.put(name, System.setProperty(name, value.toString()));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        before.forEach((name, value) -> {
            if (value == null) {
                System.clearProperty(name);
            } else {
                System.setProperty(name, value);
            }
        });
    }
}
