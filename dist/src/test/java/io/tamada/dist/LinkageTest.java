package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The build forces later versions on libraries than they were compiled with. The JVM would report
/// a missing class or member only when the code runs, which may be in a rare failure.
@Tag("slow")
class LinkageTest {

    /// Members are given by name and descriptor. Whole classes would not fit into the heap.
    private record Shape(List<String> parents, Set<String> concrete, Set<String> open) {

        static Shape of(ClassModel type) {
            Set<String> concrete = new HashSet<>();
            Set<String> open = new HashSet<>();
            type.fields()
                    .forEach(field -> concrete.add(member(field.fieldName(), field.fieldType())));
            for (MethodModel method : type.methods()) {
                (method.flags().has(AccessFlag.ABSTRACT) ? open : concrete)
                        .add(member(method.methodName(), method.methodType()));
            }
            return new Shape(
                    Stream.concat(type.superclass().stream(), type.interfaces().stream())
                            .map(ClassEntry::asInternalName)
                            .toList(),
                    Set.copyOf(concrete),
                    Set.copyOf(open));
        }

        /// For the JDK's types: libraries that also run on Android leave out their later methods.
        Shape undemanding() {
            Set<String> all = new HashSet<>(concrete);
            all.addAll(open);
            return new Shape(parents, all, Set.of());
        }

        boolean declares(String member) {
            return concrete.contains(member) || open.contains(member);
        }
    }

    private final Map<String, Shape> shipped = new HashMap<>();
    private final Map<String, Optional<Shape>> jdk = new HashMap<>();
    private final Set<String> packages = new HashSet<>();
    private final Set<String> problems = new TreeSet<>();

    @Test
    void what_one_shipped_library_uses_of_another_exists() throws IOException {
        forEachClass(type -> {
            shipped.put(type.thisClass().asInternalName(), Shape.of(type));
            packages.add(packageOf(type.thisClass().asInternalName()));
        });

        forEachClass(type -> {
            checkUses(type);
            checkImplemented(type);
        });

        assertThat(shipped.containsKey("com/alipay/sofa/jraft/core/NodeImpl")).isTrue();
        assertThat(problems).isEmpty();
    }

    private static void forEachClass(Consumer<ClassModel> action) throws IOException {
        for (Path jar : Shipped.jars()) {
            Shipped.entries(jar, name -> name.endsWith(".class") && !name.startsWith("META-INF/"))
                    .values()
                    .forEach(bytes -> action.accept(ClassFile.of().parse(bytes)));
        }
    }

    /// A package that is not shipped at all belongs to an optional feature.
    private void checkUses(ClassModel type) {
        String user = type.thisClass().asInternalName();
        for (PoolEntry entry : type.constantPool()) {
            if (entry instanceof ClassEntry used) {
                String name = used.asInternalName();
                if (name.contains("/")
                        && packages.contains(packageOf(name))
                        && find(name).isEmpty()) {
                    problems.add(user + " uses " + name);
                }
            } else if (entry instanceof MemberRefEntry used) {
                String owner = used.owner().asInternalName();
                String member = member(used.name(), used.type());
                if (shipped.containsKey(owner) && !mayHave(owner, member)) {
                    problems.add(user + " uses " + owner + "." + member);
                }
            }
        }
    }

    private boolean mayHave(String owner, String member) {
        return find(owner)
                .map(shape ->
                        shape.declares(member)
                                || shape.parents().stream()
                                        .anyMatch(parent -> mayHave(parent, member)))
                .orElse(true);
    }

    /// A later version of an interface or a superclass may have more abstract methods.
    private void checkImplemented(ClassModel type) {
        String name = type.thisClass().asInternalName();
        List<Optional<Shape>> ancestry = ancestry(name).toList();
        if (!type.flags().has(AccessFlag.ABSTRACT) && !ancestry.contains(Optional.<Shape>empty())) {
            List<Shape> all = ancestry.stream().flatMap(Optional::stream).toList();
            all.stream()
                    .flatMap(shape -> shape.open().stream())
                    .filter(method ->
                            all.stream().noneMatch(shape -> shape.concrete().contains(method)))
                    .forEach(method -> problems.add(name + " lacks " + method));
        }
    }

    private Stream<Optional<Shape>> ancestry(String name) {
        Optional<Shape> found = find(name);
        return Stream.concat(
                Stream.of(found),
                found.stream().flatMap(shape -> shape.parents().stream()).flatMap(this::ancestry));
    }

    private Optional<Shape> find(String name) {
        return Optional.ofNullable(shipped.get(name))
                .or(() -> jdk.computeIfAbsent(name, LinkageTest::inJdk));
    }

    private static Optional<Shape> inJdk(String name) {
        try (InputStream in =
                ClassLoader.getPlatformClassLoader().getResourceAsStream(name + ".class")) {
            return in == null
                    ? Optional.empty()
                    : Optional.of(Shape.of(ClassFile.of().parse(in.readAllBytes())).undemanding());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String member(Utf8Entry name, Utf8Entry descriptor) {
        return (name.stringValue() + ":" + descriptor.stringValue()).intern();
    }

    private static String packageOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }
}
