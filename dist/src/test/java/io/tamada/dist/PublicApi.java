package io.tamada.dist;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.PermittedSubclassesAttribute;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.constant.ClassDesc;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What compiled code of strangers may refer to: the public types in the packages that our modules
/// export, and their public and protected members. A line for each.
final class PublicApi {

    /// Ends the line of a method that whoever implements the type has to have.
    static final String TO_IMPLEMENT = " to implement";

    /// Ends the line of an enum or a sealed type that may gain cases.
    static final String CAN_GROW = " can grow";

    /// May be looked at and may change: it follows what is learned about failover.
    private static final String NOT_PROMISED = "io.tamada.ha.policy";

    private final NavigableSet<String> lines = new TreeSet<>();

    private final Set<String> growing;

    private PublicApi(Set<String> growing) {
        this.growing = growing;
    }

    /// Of all modules that say what they export.
    ///
    /// @param growing the enums and sealed types that may gain cases
    static NavigableSet<String> ofAllModules(Set<String> growing) {
        PublicApi api = new PublicApi(growing);
        for (SourceTree.Module module : SourceTree.compiledModules()) {
            Path descriptor = module.classes().resolve("module-info.class");
            if (Files.exists(descriptor)) {
                exported(descriptor).stream()
                        .filter(name -> !name.startsWith(NOT_PROMISED))
                        .forEach(name -> api.addPackage(module, name));
            }
        }
        return api.lines;
    }

    private static Set<String> exported(Path descriptor) {
        try (InputStream in = Files.newInputStream(descriptor)) {
            return ModuleDescriptor.read(in).exports().stream()
                    .filter(exports -> !exports.isQualified())
                    .map(ModuleDescriptor.Exports::source)
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void addPackage(SourceTree.Module module, String name) {
        Map<String, ClassModel> classes = new TreeMap<>();
        try (Stream<Path> files = Files.list(module.classes().resolve(name.replace('.', '/')))) {
            for (Path file : files.filter(f -> f.toString().endsWith(".class")).toList()) {
                ClassModel type = ClassFile.of().parse(file);
                classes.put(type.thisClass().asInternalName(), type);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        classes.forEach((internal, type) -> {
            if (isReachable(internal, classes)) {
                addType(internal.replace('/', '.').replace('$', '.'), type);
            }
        });
    }

    /// Public, and so is all that it stands in.
    private static boolean isReachable(String internal, Map<String, ClassModel> classes) {
        ClassModel type = classes.get(internal);
        int outer = internal.lastIndexOf('$');
        return type != null
                && type.flags().has(AccessFlag.PUBLIC)
                && !type.flags().has(AccessFlag.SYNTHETIC)
                && (outer < 0 || isReachable(internal.substring(0, outer), classes));
    }

    private void addType(String name, ClassModel type) {
        lines.add(name);
        type.superclass().ifPresent(parent -> lines.add(name + " is " + simple(parent)));
        type.interfaces().forEach(parent -> lines.add(name + " is " + simple(parent)));
        addShape(name, type);
        boolean closed =
                type.attributes().stream().anyMatch(PermittedSubclassesAttribute.class::isInstance);
        for (MethodModel method : type.methods()) {
            if (isVisible(method.flags().flags())) {
                boolean toImplement = method.flags().has(AccessFlag.ABSTRACT) && !closed;
                lines.add(
                        name
                                + "."
                                + method.methodName().stringValue()
                                + method.methodTypeSymbol().displayDescriptor()
                                + (toImplement ? TO_IMPLEMENT : ""));
            }
        }
        for (FieldModel field : type.fields()) {
            if (isVisible(field.flags().flags())) {
                ClassDesc kind = field.fieldTypeSymbol();
                lines.add(name + "." + field.fieldName().stringValue() + " " + kind.displayName());
            }
        }
    }

    /// A record pattern names all components, and a `switch` without `default` all cases. Each list
    /// is one line, so that an addition counts as a change.
    private void addShape(String name, ClassModel type) {
        type.findAttribute(Attributes.record())
                .ifPresent(record ->
                        lines.add(
                                name
                                        + " has components "
                                        + record.components().stream()
                                                .map(PublicApi::component)
                                                .toList()));
        Stream<String> constants =
                type.fields().stream()
                        .filter(field -> field.flags().has(AccessFlag.ENUM))
                        .map(field -> field.fieldName().stringValue());
        Stream<String> subtypes =
                type.findAttribute(Attributes.permittedSubclasses()).stream()
                        .flatMap(permitted -> permitted.permittedSubclasses().stream())
                        .map(PublicApi::simple);
        List<String> cases =
                (type.flags().has(AccessFlag.ENUM) ? constants : subtypes).sorted().toList();
        if (!cases.isEmpty()) {
            lines.add(name + (growing.contains(name) ? CAN_GROW : " has cases " + cases));
        }
    }

    private static String component(RecordComponentInfo component) {
        return component.descriptorSymbol().displayName() + " " + component.name().stringValue();
    }

    private static boolean isVisible(Set<AccessFlag> flags) {
        return (flags.contains(AccessFlag.PUBLIC) || flags.contains(AccessFlag.PROTECTED))
                && !flags.contains(AccessFlag.SYNTHETIC);
    }

    private static String simple(ClassEntry type) {
        return type.asSymbol().displayName();
    }
}
