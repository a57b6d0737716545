package io.lograft.it.packaging;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Finds the references from one jar to another that would end in a {@link LinkageError} because a library has the wrong version. These are
 * references to a class that its package lacks, and to a field or method that its class lacks. A package that is missing as a
 * whole belongs to an optional library, and is not reported.
 */
final class JarLinkChecker {
    private record Shape(Set<String> members, List<String> supertypes) {}

    private record Reference(String jar, String owner, Optional<String> member) {}

    private final Map<String, Shape> shapes = new HashMap<>();
    private final Map<String, Set<String>> jarsByPackage = new HashMap<>();
    private final Set<Reference> references = new HashSet<>();

    private JarLinkChecker() {}

    /** Returns a line such as {@code a-1.0.jar needs org/b/C.run()V} for each broken reference. */
    static Set<String> brokenLinksOf(List<Path> jars) throws IOException {
        JarLinkChecker checker = new JarLinkChecker();
        for (Path jar : jars) {
            checker.read(jar.toFile());
        }
        Set<String> broken = new TreeSet<>();
        for (Reference reference : checker.references) {
            if (checker.isBroken(reference)) {
                broken.add(reference.jar() + " needs " + reference.owner()
                        + reference.member().map(member -> "." + member).orElse(""));
            }
        }
        return broken;
    }

    private void read(File file) throws IOException {
        try (JarFile jar = new JarFile(file, false, JarFile.OPEN_READ, Runtime.version())) {
            for (JarEntry entry : jar.versionedStream().toList()) {
                if (entry.getName().endsWith(".class") && !entry.getName().startsWith("META-INF/")) {
                    try (InputStream in = jar.getInputStream(entry)) {
                        add(file.getName(), ClassFile.of().parse(in.readAllBytes()));
                    }
                }
            }
        }
    }

    private void add(String jar, ClassModel model) {
        String name = model.thisClass().asInternalName();
        shapes.putIfAbsent(name, shapeOf(model));
        jarsByPackage.computeIfAbsent(packageOf(name), _ -> new HashSet<>()).add(jar);
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof MemberRefEntry used && !used.owner().asSymbol().isArray()) {
                String member = used.name().stringValue() + used.type().stringValue();
                references.add(new Reference(jar, used.owner().asInternalName(), Optional.of(member)));
            }
        }
        shapes.get(name).supertypes().forEach(type -> references.add(new Reference(jar, type, Optional.empty())));
    }

    private boolean isBroken(Reference reference) {
        Set<String> providers = jarsByPackage.getOrDefault(packageOf(reference.owner()), Set.of());
        if (providers.isEmpty() || providers.contains(reference.jar())) {
            return false;
        }
        return find(reference.owner()).isEmpty()
                || reference
                        .member()
                        .filter(member -> !mayHave(reference.owner(), member))
                        .isPresent();
    }

    /** A supertype of an optional library may have any member. */
    private boolean mayHave(String type, String member) {
        return find(type)
                .map(shape -> shape.members().contains(member)
                        || shape.supertypes().stream().anyMatch(supertype -> mayHave(supertype, member)))
                .orElse(true);
    }

    private Optional<Shape> find(String type) {
        return Optional.ofNullable(shapes.computeIfAbsent(type, JarLinkChecker::shapeInJdk));
    }

    private static Shape shapeInJdk(String type) {
        try (InputStream in = ClassLoader.getPlatformClassLoader().getResourceAsStream(type + ".class")) {
            return in == null ? null : shapeOf(ClassFile.of().parse(in.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Shape shapeOf(ClassModel model) {
        Set<String> members = new HashSet<>();
        model.fields()
                .forEach(field -> members.add(
                        field.fieldName().stringValue() + field.fieldType().stringValue()));
        model.methods()
                .forEach(method -> members.add(
                        method.methodName().stringValue() + method.methodType().stringValue()));
        List<String> supertypes = new ArrayList<>();
        Stream.concat(model.superclass().stream(), model.interfaces().stream())
                .map(ClassEntry::asInternalName)
                .forEach(supertypes::add);
        return new Shape(members, supertypes);
    }

    private static String packageOf(String type) {
        return type.substring(0, type.lastIndexOf('/') + 1);
    }
}
