package io.lograft.record.codec;

import java.util.Optional;

/** Loads the native library of a compression codec, and explains a failure to do so. */
final class NativeCodecLibraryLoader {
    private NativeCodecLibraryLoader() {}

    /**
     * Loads the library, and returns why that failed, or empty on success. Only a process's first attempt sees the
     * cause, so the codec caches the result.
     *
     * @param firstUse any call that needs the library
     */
    static Optional<String> load(String codec, Runnable firstUse) {
        try {
            firstUse.run();
            return Optional.empty();
        } catch (VirtualMachineError notOfTheLibrary) {
            throw notOfTheLibrary;
        } catch (Error failed) { // Snappy has errors of its own beside the JVM's LinkageError.
            String cause = String.valueOf(failed.getCause() == null ? failed : failed.getCause());
            return Optional.of(
                    "the native library of " + codec + " cannot be loaded; it is unpacked into java.io.tmpdir="
                            + System.getProperty("java.io.tmpdir") + ", which must be writable and not mounted noexec ("
                            + cause.lines().findFirst().orElse("") + ")");
        }
    }
}
