package io.tamada.node;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.HaListener;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.node.internal.NodeChecks;
import io.tamada.node.internal.NodeHost;
import io.tamada.node.log.Redactor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Configures and starts a [TamadaNode].
public final class NodeBuilder {

    private static final System.Logger LOG = System.getLogger(NodeBuilder.class.getName());

    private final @Nullable Path file;
    private ConfigDocument settings;
    private final List<HaListener> listeners = new ArrayList<>();
    private Map<String, String> environment =
            Map.of("PATH", System.getenv().getOrDefault("PATH", ""));
    private @Nullable DcsProviders providers;
    private NodeHost host = NodeHost.NONE;

    NodeBuilder(@Nullable Path file, Map<String, ?> settings) {
        this.file = file;
        this.settings = ConfigDocument.of(settings);
    }

    /// Sets one value, such as `set("postgresql.listen", "0.0.0.0:5432")`. It overrides the file,
    /// also after a reload. A secret may be a `char[]`, which is copied.
    ///
    /// @param path a [dotted path][ConfigDocument#with]; pass a map for other keys with a dot
    /// @param value null leaves the setting unset, which is allowed only without a file
    /// @throws IllegalArgumentException if the value's type is not [converted][ConfigDocument#of]
    public NodeBuilder set(String path, @Nullable Object value) {
        settings = settings.with(path, file == null ? value : Objects.requireNonNull(value, path));
        return this;
    }

    /// Lets the `PATRONI_*` and `TAMADA_*` variables in this map override the configuration. By
    /// default the variables of the process are ignored, because they would apply to every node in
    /// the JVM.
    public NodeBuilder environment(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(variables);
        environment = Map.copyOf(all);
        return this;
    }

    /// Adds a listener that receives every event from startup on. Listeners are called in order on
    /// one thread. If more than 1,024 events are queued, the oldest are dropped.
    public NodeBuilder listener(HaListener listener) {
        listeners.add(listener);
        return this;
    }

    /// Sets the available DCS backends. The default is the backends on the class path.
    public NodeBuilder providers(DcsProviders backends) {
        providers = backends;
        return this;
    }

    /// Sets the process hooks. The default is [NodeHost#NONE].
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public NodeBuilder host(NodeHost hooks) {
        host = hooks;
        return this;
    }

    /// Checks the configuration and the host, and starts the node. Does not wait for PostgreSQL to
    /// start.
    ///
    /// @throws NodeException if the node cannot start; nothing is left running
    public TamadaNode start() throws NodeException, InterruptedException {
        ApiThreads threads = new ApiThreads();
        return threads.call(NodeException.class, () -> startNode(threads));
    }

    private TamadaNode startNode(ApiThreads threads) throws NodeException, InterruptedException {
        DcsProviders backends =
                providers != null
                        ? providers
                        : DcsProviders.visibleTo(NodeBuilder.class.getClassLoader());
        AtomicReference<ProgrammaticSettings> code =
                new AtomicReference<>(new ProgrammaticSettings(settings, ConfigDocument.EMPTY));
        ConfigurationReader reader =
                reader(() -> Objects.requireNonNull(code.get()).given().root(), backends)
                        .overriddenBy(() -> Objects.requireNonNull(code.get()).reloaded());
        LocalConfiguration configuration = reader.read();
        List<Diagnostic> warnings = NodeChecks.beforeStart(configuration, environment);
        ListenerDispatcher all = new ListenerDispatcher();
        listeners.forEach(all::add);
        try {
            host.configure(configuration);
            warnings.forEach(finding -> LOG.log(System.Logger.Level.WARNING, finding.toString()));
            return new TamadaNode(
                    new NodeWiring(reader, backends, configuration, host).start(all),
                    all,
                    threads,
                    code,
                    file == null && !settings.root().isEmpty());
        } catch (NodeException | IllegalArgumentException | IOException e) {
            String message = Errors.text(e).replaceAll("\\s*\\n\\s*", " ");
            throw new NodeException(new Redactor(configuration.secrets()).redacted(message), e);
        }
    }

    private ConfigurationReader reader(Supplier<Map<String, ?>> given, DcsProviders backends) {
        if (settings.root().isEmpty()) {
            return new ConfigurationReader(file, environment, backends);
        }
        return file == null
                ? ConfigurationReader.of(given, environment, backends)
                : ConfigurationReader.of(file, given, environment, backends);
    }
}
