package example.store;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreSetting;
import java.nio.file.Path;
import java.util.List;

/// Adds the `shared_file` section to the configuration. Tamada finds this class through
/// `META-INF/services`.
public final class FileStoreProvider implements DcsProvider {

    @Override
    public String section() {
        return "shared_file";
    }

    @Override
    public List<StoreSetting> settings() {
        return List.of(
                StoreSetting.of("path", StoreSetting.Kind.TEXT, "The file that all members on this host share.")
                        .asRequired());
    }

    @Override
    public DistributedConfigStore open(Context context) {
        Object path = context.settings().at("path");
        if (path == null) {
            throw new IllegalArgumentException("shared_file.path: is missing");
        }
        SharedFile file = new SharedFile(Path.of(path.toString()), context.time());
        KeyPaths paths = KeyPaths.of(context.namespace(), context.scope(), context.group());
        // KeyValueDcs implements leases and cluster keys on top of the FileStore operations.
        return new KeyValueDcs(new FileStore(file, paths), context.member(), context.timings().ttl());
    }
}
