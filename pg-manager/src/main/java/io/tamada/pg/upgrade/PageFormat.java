package io.tamada.pg.upgrade;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The properties in a control file that define the format of the table files. `pg_upgrade`
/// compares them only on the primary. A standby can differ, because `pg_checksums` changes only one
/// server.
final class PageFormat {

    /// The same properties of a running server.
    static final String QUERY = "SELECT i::text FROM pg_control_init() i";

    /// The labels of `pg_controldata`, as in `check_control_data`.
    private static final List<String> LABELS =
            List.of(
                    "Maximum data alignment",
                    "Database block size",
                    "Blocks per segment of large relation",
                    "WAL block size",
                    "Bytes per WAL segment",
                    "Maximum length of identifiers",
                    "Maximum columns in an index",
                    "Maximum size of a TOAST chunk",
                    "Size of a large-object chunk",
                    "Date/time type storage",
                    "Float8 argument passing",
                    "Data page checksum version");

    private PageFormat() {}

    /// Fails unless files that were written under one control file can be read under the other.
    static void requireSame(Map<String, String> own, Map<String, String> primary)
            throws IOException {
        for (String label : LABELS) {
            if (!Objects.equals(own.get(label), primary.get(label))) {
                throw new IOException(
                        "'%s' is %s here, but %s on the primary"
                                .formatted(label, own.get(label), primary.get(label)));
            }
        }
    }
}
