package io.tamada.dist;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The public top-level types in the packages that our modules export to everybody.
final class PublicApi {

    private PublicApi() {}

    static NavigableSet<String> types() throws IOException {
        NavigableSet<String> types = new TreeSet<>();
        for (SourceTree.Module module : SourceTree.compiledModules()) {
            for (String name : exported(module.classes().resolve("module-info.class"))) {
                for (Path file : classFiles(module.classes().resolve(name.replace('.', '/')))) {
                    ClassModel type = ClassFile.of().parse(file);
                    if (type.flags().has(AccessFlag.PUBLIC)) {
                        types.add(type.thisClass().asInternalName().replace('/', '.'));
                    }
                }
            }
        }
        return types;
    }

    private static List<String> exported(Path descriptor) throws IOException {
        if (!Files.exists(descriptor)) {
            return List.of();
        }
        try (InputStream in = Files.newInputStream(descriptor)) {
            return ModuleDescriptor.read(in).exports().stream()
                    .filter(exports -> !exports.isQualified())
                    .map(ModuleDescriptor.Exports::source)
                    .toList();
        }
    }

    private static List<Path> classFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches("\\w+\\.class"))
                    .toList();
        }
    }
}
