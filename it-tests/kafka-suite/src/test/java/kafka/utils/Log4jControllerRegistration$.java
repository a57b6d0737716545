package kafka.utils;

/** Kafka 4.4 has removed this Scala object, which the {@code TestUtils} of 4.3 read when they are loaded. */
public final class Log4jControllerRegistration$ {
    public static final Log4jControllerRegistration$ MODULE$ = new Log4jControllerRegistration$();

    private Log4jControllerRegistration$() {}
}
