package io.tamada.dist;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.pg.action.Effect;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Checks the dependencies between modules and between packages, and which code may kill, delete or
/// start threads. The tables are the design, so change one only on purpose.
class ArchitectureTest {

    /// The modules that each module may depend on. Test dependencies are not restricted, and only
    /// DCS backends may be run-time dependencies.
    private static final Map<String, Set<String>> MODULES =
            Map.ofEntries(
                    Map.entry("ha-core", Set.of()),
                    Map.entry("io", Set.of("ha-core")),
                    Map.entry("dcs-support", Set.of("ha-core", "io")),
                    Map.entry("operations", Set.of("ha-core", "io", "dcs-support")),
                    Map.entry("configuration", Set.of("ha-core", "io")),
                    Map.entry("dcs-raft", Set.of("ha-core", "io", "dcs-support", "configuration")),
                    Map.entry("dcs-etcd", Set.of("ha-core", "io", "dcs-support")),
                    Map.entry("dcs-zookeeper", Set.of("ha-core", "io", "dcs-support")),
                    Map.entry("dcs-consul", Set.of("ha-core", "io", "dcs-support")),
                    Map.entry("dcs-kubernetes", Set.of("ha-core", "io", "dcs-support")),
                    Map.entry("testkit", Set.of("ha-core", "io", "dcs-support", "operations")),
                    Map.entry(
                            "pg-manager",
                            Set.of("ha-core", "io", "dcs-support", "operations", "configuration")),
                    Map.entry(
                            "rest-api",
                            Set.of("ha-core", "io", "dcs-support", "operations", "configuration")),
                    Map.entry("citus", Set.of("ha-core")),
                    Map.entry(
                            "node",
                            Set.of(
                                    "ha-core",
                                    "io",
                                    "dcs-support",
                                    "operations",
                                    "configuration",
                                    "pg-manager",
                                    "rest-api",
                                    "citus")),
                    Map.entry("jdbc", Set.of()),
                    Map.entry(
                            "client",
                            Set.of(
                                    "ha-core",
                                    "io",
                                    "dcs-support",
                                    "operations",
                                    "configuration",
                                    "jdbc")),
                    Map.entry(
                            "agent-cli",
                            Set.of(
                                    "ha-core",
                                    "io",
                                    "dcs-support",
                                    "configuration",
                                    "rest-api",
                                    "node")),
                    Map.entry(
                            "ctl-cli",
                            Set.of(
                                    "ha-core",
                                    "io",
                                    "dcs-support",
                                    "operations",
                                    "configuration",
                                    "client")),
                    Map.entry(
                            "benchmarks", Set.of("ha-core", "dcs-support", "rest-api", "testkit")),
                    Map.entry(
                            "harness",
                            Set.of("ha-core", "io", "dcs-support", "testkit", "pg-manager")),
                    Map.entry(
                            "simulator",
                            Set.of(
                                    "ha-core",
                                    "dcs-support",
                                    "operations",
                                    "testkit",
                                    "pg-manager",
                                    "rest-api")),
                    Map.entry(
                            "testkit-cluster",
                            Set.of(
                                    "ha-core",
                                    "dcs-support",
                                    "testkit",
                                    "pg-manager",
                                    "node",
                                    "client")),
                    Map.entry("dist", Set.of("agent-cli", "ctl-cli")));

    /// The one package that is not named after its module, because release 0.7.0 published it.
    private static final String VERDICT = "io.tamada.dcs.health";

    private static final Set<String> WITHOUT_CODE = Set.of("bom");

    /// The JDBC driver, which cannot use `ha-core`, and the modules that serve tests.
    private static final Set<String> OUTSIDE_A_MEMBER =
            Set.of("jdbc", "testkit", "testkit-cluster", "harness", "simulator", "benchmarks");

    /// The packages of `ha-core`, each with those that it may use. The empty name is the public
    /// package `io.tamada.ha`. It holds the agent and its value types, which the inner packages
    /// also use.
    private static final Map<String, Set<String>> PACKAGES =
            Map.ofEntries(
                    Map.entry("settings", Set.of()),
                    Map.entry("model", Set.of("settings")),
                    Map.entry("time", Set.of("model")),
                    Map.entry("dcs", Set.of("model", "time")),
                    Map.entry("port", Set.of("model", "time", "dcs")),
                    Map.entry("reconcile", Set.of("model", "time")),
                    Map.entry("limits", Set.of("model", "settings")),
                    Map.entry("health", Set.of("model")),
                    Map.entry("journal", Set.of("policy", "")),
                    Map.entry("upgrade", Set.of("model", "dcs", "port")),
                    Map.entry(
                            "policy",
                            Set.of(
                                    "model", "time", "dcs", "port", "upgrade", "health", "limits",
                                    "")),
                    Map.entry(
                            "runtime",
                            Set.of(
                                    "model",
                                    "time",
                                    "dcs",
                                    "port",
                                    "reconcile",
                                    "policy",
                                    "journal",
                                    "upgrade",
                                    "limits",
                                    "")),
                    Map.entry(
                            "",
                            Set.of(
                                    "model", "time", "dcs", "port", "policy", "journal",
                                    "runtime")));

    /// The packages of `pg-manager`, each of which may use those before it. All may use the public
    /// values of the root package.
    private static final List<String> POSTGRES_LAYERS =
            List.of(
                    "internal",
                    "os",
                    "sql",
                    "action",
                    "hba",
                    "settings",
                    "format",
                    "config.file",
                    "hooks",
                    "server",
                    "data",
                    "login",
                    "source",
                    "timeline",
                    "archive",
                    "config.trial",
                    "config",
                    "replication",
                    "task",
                    "rewind",
                    "bootstrap",
                    "health",
                    "guard.internal",
                    "guard",
                    "upgrade");

    private static final Set<String> SUBJECTS =
            Set.of(
                    "data",
                    "archive",
                    "replication",
                    "config",
                    "config.trial",
                    "login",
                    "task",
                    "rewind",
                    "bootstrap",
                    "health");

    private static final Set<String> ENTRY_CLASSES =
            Set.of(
                    "DataStore",
                    "Archive",
                    "Replication",
                    "Configuration",
                    "Trials",
                    "Logins",
                    "ServerControl",
                    "Rejoin",
                    "Bootstrap",
                    "Probes",
                    "DataProbe",
                    "LastUpstream",
                    // What they return for one operation.
                    "DataReplacement",
                    "PromotionWait",
                    "ConfigEdit",
                    "ToolLogin",
                    // The progress of a clone, and what a rewind needs to know about WAL files.
                    "DataCreation",
                    "StagedSegment",
                    "RewoundWal",
                    // Where the owner of a side file keeps it.
                    "SidePlaces");

    /// Uses of these signal or kill a process. `CommandRunner.killOwn` takes only a `Process`, and
    /// so a program that the agent has started.
    private static final String KILL =
            "Signal\\.(INT|QUIT|KILL|TERM|STOP)|CommandRunner.killTree"
                    + "|(DataWriters|ProcessFamily).kill|Process(Handle)?.destroy.*";

    private static final Set<String> KILL_DIRECTLY =
            Set.of(
                    // Fencing.
                    "Postmaster.quit",
                    "Postmaster.stopTracked",
                    "Postmaster.killAll",
                    // The stop that the policy has ordered, and that of a temporary server.
                    "ServerStop.shutDown",
                    "UpgradeCheck.whileRunning");

    /// The types without an export that `tamadactl` shares with the agent. They start the process,
    /// read and write its files and log in to PostgreSQL, and know nothing of a cluster.
    private static final String PLUMBING_OF_TAMADACTL =
            "io\\.tamada\\.(configuration\\.(launch\\.\\w+|ConfigurationReader|GivenSettings|Findings|Diagnostic"
                    + "|LocatedDocument|Yaml(Reader|Writer)|PythonText)"
                    + "|io\\.(file|libpq)\\.\\w+|ha\\.limits\\.Input)";

    private static final String DELETE_FILE = "(Files?|SecureDirectoryStream)\\.delete.*";
    private static final String DELETE_TREE = "FileTrees\\.delete.*";

    private static final Set<String> DELETE_DIRECTLY =
            Set.of(
                    // The agent's own temporary files, and the files of initdb in an upgrade.
                    "StagingDirectory.removeAll",
                    "SavedWal.save",
                    "SavedWal.write",
                    "LogicalSlotCopy.create",
                    "TrialStart.rules",
                    "UpgradeCheck.removeScratch",
                    "UserFiles.carryOver",
                    "PgUpgrade.run",
                    // Copies of certificates, and what has taken a certificate's place.
                    "HostFiles.copyTo",
                    "HostFiles.discardPrepared",
                    "HostFiles.replace",
                    "HostFiles.restore",
                    // The last step of a move.
                    "DataRemoval.moveTree",
                    "RolledBackData.bringBack",
                    "UpgradeFileOperations.link",
                    // Signal files, lock files and placeholders.
                    "DataStore.deleteInherited",
                    "HistoryFiles.removePlaceholder",
                    "LockFiles.removeIf",
                    "Promotion.signalPromotion");

    /// In the public package, only the agent may use `runtime`, and `runtime` does not use the
    /// agent.
    private static final String AGENT = "io.tamada.ha.HaAgent";

    private static final String CORE = "io.tamada.ha";

    private static final String POLICY = CORE + ".policy";

    private static final Map<SourceTree.Module, JavaClasses> CODE = new LinkedHashMap<>();

    private static CallGraph postgresCalls = new CallGraph(List.of());

    @BeforeAll
    static void read() throws IOException {
        postgresCalls = CallGraph.of(SourceTree.TOP.resolve("pg-manager/target/classes"));
        for (SourceTree.Module module : SourceTree.compiledModules()) {
            CODE.put(module, new ClassFileImporter().importPath(module.classes()));
        }
    }

    @Test
    void every_module_is_in_the_table() {
        assertThat(SourceTree.modules().stream().map(SourceTree.Module::name))
                .filteredOn(folder -> !WITHOUT_CODE.contains(folder))
                .containsExactlyInAnyOrderElementsOf(MODULES.keySet());
    }

    @Test
    void poms_declare_exactly_the_dependencies_of_the_table() {
        for (SourceTree.Module module : codeModules()) {
            for (Pom.Dependency dependency : module.pom().dependencies()) {
                if (!dependency.groupId().equals("io.tamada")
                        || dependency.scope().equals("test")) {
                    continue;
                }
                String used = dependency.artifactId().replaceFirst("tamada-", "");
                assertThat(
                                dependency.scope().equals("runtime")
                                        ? isBackend(used)
                                        : allowed(module).contains(used))
                        .as("%s may depend on %s with scope %s", module, used, dependency.scope())
                        .isTrue();
            }
        }
    }

    @Test
    void code_lives_in_the_package_of_its_module() {
        List<String> packages = codeModules().stream().map(SourceTree.Module::packageName).toList();
        assertThat(packages).doesNotHaveDuplicates();
        CODE.forEach((module, code) ->
                assertThat(code)
                        .allSatisfy(type ->
                                assertThat(longestPrefix(packages, type.getName()))
                                        .as("module of %s, found in %s", type.getName(), module)
                                        .isEqualTo(module.packageName())));
    }

    @Test
    void code_uses_only_the_allowed_module_dependencies() {
        Map<String, SourceTree.Module> homes = new HashMap<>();
        CODE.forEach((module, code) -> code.forEach(type -> homes.put(type.getName(), module)));
        CODE.forEach((module, code) -> {
            DescribedPredicate<JavaClass> forbidden =
                    DescribedPredicate.describe(
                            "belong to other modules of ours",
                            used -> {
                                SourceTree.Module home = homes.getOrDefault(used.getName(), module);
                                return !home.equals(module)
                                        && !allowed(module).contains(home.name());
                            });
            noClasses()
                    .should()
                    .dependOnClassesThat(forbidden)
                    .as("%s uses only %s".formatted(module, allowed(module)))
                    .check(code);
        });
    }

    /// This ensures that a program can do whatever an operator can, and that each test of a command
    /// also tests the API.
    @Test
    void tamadactl_reaches_a_cluster_only_through_the_public_client() throws IOException {
        JavaClasses tool = code("ctl-cli");
        Set<String> exported = PublicApi.types();
        assertThat(
                        tool.stream()
                                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                                .map(use -> use.getTargetClass().getBaseComponentType().getName())
                                .map(name -> name.replaceFirst("\\$.*", ""))
                                .filter(name -> name.matches("io\\.tamada\\.(?!ctl\\.).*"))
                                .filter(name -> !exported.contains(name))
                                .distinct())
                .allMatch(name -> name.matches(PLUMBING_OF_TAMADACTL));
        noClasses()
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("java.net.http..")
                                .or(type(DistributedConfigStore.class))
                                .or(type(DcsProvider.Context.class)))
                .check(tool);
    }

    @Test
    void the_core_uses_nothing_but_the_jdk() {
        classes()
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage("java..", "org.jspecify..", CORE + ".."))
                .check(core());
    }

    @Test
    void packages_of_the_core_use_only_their_allowed_dependencies() {
        JavaClasses core = core();
        assertThat(
                        core.stream()
                                .map(JavaClass::getPackageName)
                                .map(ArchitectureTest::inCore)
                                .collect(Collectors.toSet()))
                .as("every package of ha-core is in the table")
                .isSubsetOf(PACKAGES.keySet());
        PACKAGES.forEach((from, allowed) -> {
            String[] forbidden =
                    PACKAGES.keySet().stream()
                            .filter(to -> !to.equals(from) && !allowed.contains(to))
                            .map(ArchitectureTest::fullName)
                            .toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAPackage(fullName(from))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(forbidden)
                    .as("%s uses only %s".formatted(fullName(from), allowed))
                    .allowEmptyShould(true)
                    .check(core);
        });
    }

    @Test
    void packages_of_the_postgres_manager_are_layered() {
        String root = "io.tamada.pg";
        JavaClasses code = code("pg-manager");
        List<String> layers = POSTGRES_LAYERS.stream().map(name -> root + "." + name).toList();
        assertThat(
                        code.stream()
                                .map(JavaClass::getPackageName)
                                .filter(name -> !name.equals(root))
                                .distinct())
                .containsExactlyInAnyOrderElementsOf(layers);
        for (int i = 0; i < layers.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(layers.get(i))
                    .should()
                    .dependOnClassesThat(
                            resideInAnyPackage(
                                            layers.subList(i + 1, layers.size())
                                                    .toArray(String[]::new))
                                    .or(JavaClass.Predicates.simpleName("PostgresManager")))
                    .check(code);
        }
    }

    /// A bootstrap, a clone and a rewind prepare the files of a copy before its first start, and
    /// the first login to a restored server needs a temporary rule.
    @Test
    void only_the_configuration_writes_the_servers_files() {
        String root = "io.tamada.pg.";
        Pattern writing =
                Pattern.compile(
                        "(ConfigFileWriter|AutoConf)\\.(write|append|mark|save|restore|remove).*");
        Set<String> forCopies =
                Set.of(
                        "writeInitialRules",
                        "appendHba",
                        "restoreBackups",
                        "markStandby",
                        "writeRecoveryMarks");
        Set<String> copiers = Set.of(root + "bootstrap", root + "rewind", root + "data");
        assertThat(
                        accessesInProduct(access -> {
                            String from = access.getOriginOwner().getPackageName();
                            return writing.matcher(
                                                    access.getTargetOwner().getSimpleName()
                                                            + "."
                                                            + access.getName())
                                            .matches()
                                    && !Set.of(root + "config", root + "config.file").contains(from)
                                    && !(copiers.contains(from)
                                            && forCopies.contains(access.getName()))
                                    && !(from.equals(root + "login")
                                            && access.getName().endsWith("TemporaryRule"));
                        }))
                .as("ask Configuration")
                .isEmpty();
    }

    @Test
    void the_identity_in_a_certificate_is_independent_of_tls() {
        noClasses()
                .that()
                .resideInAPackage("io.tamada.io.host")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.tamada.io.tls")
                .check(code("io"));
    }

    /// Values, and the pure plans that the simulator runs, may be used as well.
    @Test
    void a_subject_of_the_postgres_manager_is_used_through_its_entry_class() {
        assertThat(
                        code("pg-manager").stream()
                                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                                .filter(use ->
                                        !use.getOriginClass()
                                                .getPackageName()
                                                .equals(use.getTargetClass().getPackageName()))
                                .map(Dependency::getTargetClass)
                                .filter(used ->
                                        SUBJECTS.contains(
                                                used.getPackageName().replace("io.tamada.pg.", "")))
                                .filter(used ->
                                        used.isTopLevelClass()
                                                && !used.isRecord()
                                                && !used.isEnum()
                                                && !used.isInterface())
                                .map(JavaClass::getSimpleName)
                                .distinct())
                .isSubsetOf(ENTRY_CLASSES);
    }

    /// The executor checks the pause, and writes the journal.
    @Test
    void only_the_executor_drops_slots_and_ends_sessions() {
        Pattern call =
                Pattern.compile(
                        "pg_(drop_replication_slot|terminate_backend|cancel_backend)\\([^)]|DROP_REPLICATION_SLOT");
        assertThat(
                        SourceTree.files(
                                        SourceTree.TOP.resolve("pg-manager/src/main/java"),
                                        name -> name.endsWith(".java"))
                                .stream()
                                .filter(file ->
                                        call.matcher(
                                                        SourceTree.withoutComments(
                                                                SourceTree.text(file)))
                                                .find())
                                .map(file -> file.getFileName().toString()))
                .containsExactly("Effects.java");
        assertThat(outsideEffects("Effect.run")).containsExactly("Actions.perform");
    }

    @Test
    void only_the_executor_and_fencing_kill_processes() {
        assertThat(outsideEffects(KILL)).containsExactlyInAnyOrderElementsOf(KILL_DIRECTLY);
    }

    /// The owner of a side file may delete single files, unless it owns the data too.
    @Test
    void only_the_executor_deletes_data() {
        Set<String> deleting = outsideEffects(DELETE_FILE);
        Stream.of(SideFile.values())
                .map(SideFile::owner)
                .filter(owner -> !owner.equals("DataStore"))
                .forEach(owner -> deleting.removeIf(method -> method.startsWith(owner + ".")));
        deleting.addAll(outsideEffects(DELETE_TREE));

        assertThat(deleting).containsExactlyInAnyOrderElementsOf(DELETE_DIRECTLY);
    }

    @Test
    void observing_postgres_kills_nothing_and_performs_no_action() {
        List<CallGraph.Use> look = postgresCalls.from("PostgresManager.look");
        assertThat(users(look, "SqlProbe.probe")).isNotEmpty();
        assertThat(users(look, KILL + "|Actions.perform|" + DELETE_TREE)).isEmpty();
    }

    private static Set<String> outsideEffects(String used) {
        return users(postgresCalls.outside(Effect.class), used);
    }

    /// Returns the methods that use a matching member, without the host's primitives and the lease
    /// guard.
    private static Set<String> users(List<CallGraph.Use> uses, String used) {
        Pattern pattern = Pattern.compile(used);
        return uses.stream()
                .filter(use -> pattern.matcher(use.to().label()).matches())
                .map(CallGraph.Use::from)
                .filter(from -> !from.owner().packageName().matches("io.tamada.pg.(os|guard.*)"))
                .map(CallGraph.Member::label)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void only_the_agent_uses_the_runtime_package() {
        DescribedPredicate<JavaClass> agent =
                DescribedPredicate.describe(
                        "be the agent", type -> type.getName().startsWith(AGENT));
        noClasses()
                .that(resideInAPackage(CORE).and(not(agent)))
                .should()
                .dependOnClassesThat(resideInAPackage(fullName("runtime")).or(agent))
                .allowEmptyShould(true)
                .check(core());
        noClasses()
                .that(resideInAnyPackage(fullName("policy"), fullName("runtime")))
                .should()
                .dependOnClassesThat(agent)
                .allowEmptyShould(true)
                .check(core());
    }

    @Test
    void only_the_lease_keeper_creates_proof_of_leadership() {
        assertThat(
                        accessesInProduct(access ->
                                access.getName().equals("<init>")
                                        && access.getTargetOwner().isEquivalentTo(HeldLease.class)
                                        && !access.getOriginOwner()
                                                .isEquivalentTo(LeaseKeeper.class)))
                .isEmpty();
    }

    @Test
    void the_layers_of_the_policy_use_only_those_below_them() {
        noClasses()
                .that()
                .resideInAPackage(POLICY + ".state")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(POLICY + ".questions..", POLICY + ".rules..")
                                .or(type(Memory.class))
                                .or(type(Observation.class)))
                .check(core());
        noClasses()
                .that()
                .resideInAnyPackage(POLICY + ".state", POLICY + ".questions..")
                .should()
                .dependOnClassesThat(
                        resideInAPackage(POLICY + ".rules..").or(type(Memory.Draft.class)))
                .check(core());
        noClasses()
                .that()
                .resideOutsideOfPackage(POLICY + ".rules..")
                .and()
                .haveNameNotMatching(".*\\.(HaPolicy|PolicyStateUpdater)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(POLICY + ".rules..")
                .check(core());
    }

    /// Each file can then be understood from the files below it.
    @Test
    void the_files_of_the_policy_form_no_cycle() {
        SliceAssignment files =
                new SliceAssignment() {
                    @Override
                    public SliceIdentifier getIdentifierOf(JavaClass type) {
                        return type.getName().startsWith(POLICY + ".")
                                ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
                                : SliceIdentifier.ignore();
                    }

                    @Override
                    public String getDescription() {
                        return "the files of the policy";
                    }
                };
        slices().assignedFrom(files).should().beFreeOfCycles().check(core());
    }

    /// Rules call the transitions of a state; none builds one.
    @Test
    void each_part_of_the_policys_memory_is_built_only_by_its_own_type() {
        assertThat(core().get(Memory.class).getFields().stream().map(JavaField::getRawType))
                .isNotEmpty()
                .allSatisfy(state ->
                        assertThat(state.getConstructorCallsToSelf())
                                .filteredOn(call ->
                                        !call.getOriginOwner().equals(state)
                                                && !call.getOriginOwner()
                                                        .isEquivalentTo(Memory.Draft.class))
                                .isEmpty());
    }

    /// The policy is a pure function: all of its input is in the observation.
    @Test
    void the_policy_uses_no_clock_thread_file_logger_or_randomness() {
        DescribedPredicate<JavaClass> effects =
                resideInAnyPackage(
                                "java.io..",
                                "java.net..",
                                "java.nio..",
                                "java.lang.foreign..",
                                "java.util.concurrent..",
                                "java.util.logging..",
                                "java.util.random..")
                        .or(type(Thread.class))
                        .or(type(ThreadLocal.class))
                        .or(type(ScopedValue.class))
                        .or(type(Process.class))
                        .or(type(ProcessBuilder.class))
                        .or(type(ProcessHandle.class))
                        .or(type(Runtime.class))
                        .or(type(System.class))
                        .or(type(System.Logger.class))
                        .or(type(Clock.class))
                        .or(type(Random.class))
                        .or(
                                nameMatching(
                                        Pattern.quote(CORE + ".time.") + "(TimeSource|SystemTime)"))
                        .as("clocks, threads, files, networks, processes, loggers or chance");
        noClasses()
                .that()
                .resideInAPackage(POLICY + "..")
                .should()
                .dependOnClassesThat(effects)
                .orShould()
                .callMethodWhere(
                        DescribedPredicate.describe(
                                "it asks for the time of day",
                                call ->
                                        call.getName().equals("now")
                                                && call.getTargetOwner()
                                                        .getPackageName()
                                                        .equals("java.time")))
                .allowEmptyShould(true)
                .check(core());
    }

    /// An application can occupy the JVM's shared threads.
    @Test
    void one_factory_makes_all_threads() {
        assertThat(accessesInProduct(ArchitectureTest::usesForeignThreads))
                .as("use PlatformThreads, and give each asynchronous call an executor")
                .isEmpty();
    }

    /// An application can replace it, even with one that trusts every server.
    @Test
    void the_jvms_default_tls_context_is_not_used() {
        assertThat(
                        accessesInProduct(access ->
                                access.getTargetOwner().getPackageName().equals("javax.net.ssl")
                                        && access.getName().equals("getDefault")))
                .isEmpty();
    }

    private static List<String> accessesInProduct(Predicate<JavaCodeUnitAccess<?>> matching) {
        return CODE.keySet().stream()
                .filter(module -> !OUTSIDE_A_MEMBER.contains(module.name()))
                .flatMap(module -> code(module.name()).stream())
                .<JavaCodeUnitAccess<?>>flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(matching)
                .map(JavaCodeUnitAccess::getDescription)
                .toList();
    }

    private static boolean usesForeignThreads(JavaCodeUnitAccess<?> access) {
        String from = access.getOriginOwner().getName();
        JavaClass owner = access.getTargetOwner();
        String name = access.getName();
        boolean ownThreads =
                access.getTarget().getRawParameterTypes().stream()
                        .anyMatch(type ->
                                type.isEquivalentTo(ThreadFactory.class)
                                        || type.isEquivalentTo(Executor.class));
        return switch (owner.getName()) {
            case "java.lang.Thread" ->
                    name.matches("<init>|ofVirtual|ofPlatform|startVirtualThread")
                            && !from.matches("io.tamada.ha.port.(Platform)?Threads")
                            // The shutdown hook of a command.
                            && !(name.equals("<init>") && from.endsWith("Main"));
            case "io.tamada.ha.port.Threads" -> name.equals("virtual");
            case "java.util.concurrent.Executors" -> !name.equals("callable") && !ownThreads;
            case "java.util.concurrent.ThreadPoolExecutor",
                    "java.util.concurrent.ScheduledThreadPoolExecutor" ->
                    name.equals("<init>") && !ownThreads;
            case "java.util.concurrent.ForkJoinPool",
                    "java.util.concurrent.ForkJoinTask",
                    "java.util.Timer" ->
                    true;
            case "java.net.http.HttpClient" ->
                    name.equals("sendAsync")
                            || (name.startsWith("new") && !from.equals("io.tamada.dcs.HttpLine"));
            default ->
                    owner.getPackageName().startsWith("java.")
                            && (name.matches(
                                            "onExit|orTimeout|completeOnTimeout|delayedExecutor|parallel.*|mapConcurrent")
                                    || (name.endsWith("Async") && !ownThreads));
        };
    }

    @Test
    void no_backend_is_named_outside_its_module() {
        Pattern backend =
                Pattern.compile("(?i)etcd|consul|zookeeper|exhibitor|kubernetes|(?<!d)raft");
        List<String> found = new ArrayList<>();
        for (String folder : List.of("ha-core", "node", "client", "agent-cli", "ctl-cli")) {
            for (Path file :
                    SourceTree.files(
                            SourceTree.TOP.resolve(folder + "/src/main/java"),
                            name -> !name.equals("ha-core/src/main/java/module-info.java"))) {
                SourceTree.withoutComments(SourceTree.text(file))
                        .lines()
                        .filter(line -> backend.matcher(line).find())
                        .forEach(line -> found.add(SourceTree.name(file) + ": " + line.strip()));
            }
        }
        assertThat(found).as("backends are found by ServiceLoader and never named").isEmpty();
    }

    private static List<SourceTree.Module> codeModules() {
        return SourceTree.modules().stream()
                .filter(module -> !WITHOUT_CODE.contains(module.name()))
                .toList();
    }

    private static Set<String> allowed(SourceTree.Module module) {
        return MODULES.getOrDefault(module.name(), Set.of());
    }

    private static String longestPrefix(List<String> packages, String className) {
        if (className.startsWith(VERDICT + ".")) {
            return "io.tamada.operations";
        }
        return packages.stream()
                .filter(name -> className.startsWith(name + "."))
                .max(Comparator.comparingInt(String::length))
                .orElse("");
    }

    private static boolean isBackend(String folder) {
        return folder.startsWith("dcs-") && !folder.equals("dcs-support");
    }

    private static JavaClasses core() {
        return code("ha-core");
    }

    private static JavaClasses code(String module) {
        return CODE.entrySet().stream()
                .filter(entry -> entry.getKey().name().equals(module))
                .findFirst()
                .orElseThrow(() -> new AssertionError(module + " is not compiled"))
                .getValue();
    }

    private static String fullName(String inCore) {
        return inCore.isEmpty() ? CORE : CORE + "." + inCore + "..";
    }

    private static String inCore(String packageName) {
        return packageName.equals(CORE)
                ? ""
                : packageName.substring(CORE.length() + 1).replaceFirst("\\..*", "");
    }
}
