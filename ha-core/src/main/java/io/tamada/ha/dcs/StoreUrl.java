package io.tamada.ha.dcs;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Maps a URL of the form `SECTION://host:port`, as passed to a tool, to the settings of a section.
///
/// @param port the default port; also identifies this backend in a URL without a scheme
/// @param key the setting that receives `host:port`
/// @param list whether that setting is a list
/// @param portKey the setting that receives the port, in which case `key` receives only the host;
///   null if there is none
/// @param assumed whether this backend is the default for a URL without a scheme or a known port
/// @param replaced the address settings that the URL overrides
public record StoreUrl(
        int port,
        String key,
        boolean list,
        @Nullable String portKey,
        boolean assumed,
        Set<String> replaced) {

    public StoreUrl {
        replaced = Set.copyOf(replaced);
    }
}
