package io.lograft.it.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;

/** The volumes of one pod, as directories. A container's mounts are links below a directory that stands for its root. */
final class PodVolumes {
    private final ControlPlane plane;
    private final Path claims;
    private final Path home;
    private final Map<String, Path> byName = new HashMap<>();
    private final List<Path> mounts = new ArrayList<>();

    /** The secrets and ConfigMaps of the namespace at one time. */
    record Sources(List<Manifest> secrets, List<Manifest> configMaps) {}

    /** What is in {@code claims} outlives the pod. */
    PodVolumes(ControlPlane plane, Path claims, Path home) {
        this.plane = plane;
        this.claims = claims;
        this.home = home;
    }

    /** Brings the files up to date. False while a source is missing that the pod cannot start without. */
    boolean update(Manifest pod, Sources sources) throws IOException, InterruptedException {
        boolean isComplete = true;
        for (Manifest volume : pod.list("spec.volumes")) {
            String claim = volume.text("persistentVolumeClaim.claimName");
            Path directory = claim.isEmpty() ? home.resolve(volume.text("name")) : claims.resolve(claim);
            byName.put(volume.text("name"), Files.createDirectories(directory));
            List<Manifest> parts = volume.has("projected") ? volume.list("projected.sources") : List.of(volume);
            for (Manifest part : parts) {
                isComplete &= fill(directory, part, pod, sources);
            }
        }
        return isComplete;
    }

    private boolean fill(Path directory, Manifest part, Manifest pod, Sources sources)
            throws IOException, InterruptedException {
        if (part.has("secret")) {
            List<Manifest> found = named(sources.secrets(), part.text("secret.secretName"));
            for (Manifest secret : found) {
                unpack(secret, directory);
            }
            return !found.isEmpty() || part.text("secret.optional").equals("true");
        }
        if (part.has("configMap")) {
            List<Manifest> found = named(sources.configMaps(), part.text("configMap.name"));
            for (Manifest map : found) {
                for (Map.Entry<String, String> file : map.texts("data").entrySet()) {
                    // Settings name mounted files too.
                    replace(
                            directory.resolve(file.getKey()),
                            file.getValue().replace("=/etc/lograft/", "=" + relocated("/etc/lograft/")));
                }
            }
            return !found.isEmpty();
        }
        for (Manifest item : part.list("downwardAPI.items")) {
            replace(directory.resolve(item.text("path")), pod.text(item.text("fieldRef.fieldPath")));
        }
        Path token = directory.resolve(part.text("serviceAccountToken.path"));
        if (part.has("serviceAccountToken") && !Files.exists(token)) {
            String account = ControlPlane.CORE + "/serviceaccounts/" + pod.text("spec.serviceAccountName");
            replace(token, plane.call("POST", account + "/token", "{}").text("status.token"));
        }
        return true;
    }

    private static List<Manifest> named(List<Manifest> objects, String name) {
        return objects.stream().filter(object -> object.name().equals(name)).toList();
    }

    static void unpack(Manifest secret, Path directory) throws IOException {
        for (Map.Entry<String, String> file : secret.texts("data").entrySet()) {
            replace(directory.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue()));
        }
    }

    /** A reader sees the old text or the new one. */
    static void replace(Path file, String text) throws IOException {
        replace(file, text.getBytes(UTF_8));
    }

    private static void replace(Path file, byte[] content) throws IOException {
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
            Files.move(Files.write(file.resolveSibling(".new"), content), file, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** From now on the root has this container's mounts, and no others. */
    void mountFor(Manifest container) throws IOException {
        for (Path former : mounts) {
            Files.delete(former);
        }
        mounts.clear();
        for (Manifest mount : container.list("volumeMounts")) {
            Path at = Path.of(root() + mount.text("mountPath"));
            Files.createDirectories(at.getParent());
            mounts.add(Files.createSymbolicLink(at, byName.get(mount.text("name"))));
        }
    }

    /** Moves an absolute path, alone or as the value of an option, below the root. */
    String relocated(String text) {
        return text.replaceFirst("^(--[a-z]+=)?/", "$1" + Matcher.quoteReplacement(root() + "/"));
    }

    private Path root() {
        return home.resolve("root");
    }
}
