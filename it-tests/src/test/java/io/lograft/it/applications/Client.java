package io.lograft.it.applications;

/** What an application is written with. */
enum Client {
    SDK,
    /** The SDK with a poll loop of the application's own, which exists only for a group. */
    SDK_POLL_LOOP,
    PYTHON,
    PYTHON_ASYNCIO,
    NODE,
    /** The manual's loops for generated code. They end on any error and on SIGTERM, so the suite starts them again. */
    GENERATED;

    boolean has(Role role) {
        return switch (this) {
            case SDK_POLL_LOOP -> role == Role.GROUP;
            case GENERATED -> role != Role.BATCH;
            case SDK, PYTHON, PYTHON_ASYNCIO, NODE -> true;
        };
    }

    /** Returns true if the client reconnects and stops cleanly by itself. */
    boolean isWhole() {
        return this != GENERATED;
    }
}
