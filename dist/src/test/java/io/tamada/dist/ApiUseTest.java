package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every public method of the client and the node is called by a test. A call from `tamadactl` or
/// `tamada` is enough, because their tests assert what each command does.
@Tag("slow")
class ApiUseTest {

    private static final Set<String> PACKAGES = Set.of("io.tamada.client", "io.tamada.node");

    @Test
    void every_public_method_is_called_by_a_test_or_a_command() {
        List<Path> callers = new ArrayList<>();
        List<Path> libraries = new ArrayList<>();
        for (SourceTree.Module module : SourceTree.modules()) {
            callers.add(module.classes().resolveSibling("test-classes"));
            switch (module.name()) {
                case "ctl-cli", "agent-cli" -> callers.add(module.classes());
                case "client", "node" -> libraries.add(module.classes());
                default -> {}
            }
        }
        Set<String> called =
                new ClassFileImporter()
                        .importPaths(callers).stream()
                                .flatMap(type -> type.getAccessesFromSelf().stream())
                                .map(access -> access.getTarget().getFullName())
                                .collect(Collectors.toSet());

        assertThat(
                        new ClassFileImporter()
                                .importPaths(libraries).stream()
                                        .filter(type -> PACKAGES.contains(type.getPackageName()))
                                        .filter(type -> isPublic(type) && !type.isInterface())
                                        .flatMap(type -> type.getMethods().stream())
                                        .filter(method -> isPublic(method) && !isGenerated(method))
                                        .map(JavaMethod::getFullName))
                .isNotEmpty()
                .filteredOn(method -> !called.contains(method))
                .isEmpty();
    }

    private static boolean isPublic(HasModifiers code) {
        return code.getModifiers().contains(JavaModifier.PUBLIC);
    }

    private static boolean isGenerated(JavaMethod method) {
        JavaClass owner = method.getOwner();
        return Set.of("equals", "hashCode", "toString", "values", "valueOf")
                        .contains(method.getName())
                || (owner.isRecord() && owner.tryGetField(method.getName()).isPresent());
    }
}
