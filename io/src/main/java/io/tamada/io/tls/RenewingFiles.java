package io.tamada.io.tls;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;

/// A value that is loaded from PEM files, and loaded again when their content changes.
///
/// While the files are unusable, for example half written or with a key of another certificate, the
/// previous value stays in use and the problem is logged once. A certificate that has lost a
/// purpose or a name is loaded after a warning. Thread-safe.
///
/// @param <T> what the files are loaded into
public final class RenewingFiles<T> {

    private static final System.Logger LOG = System.getLogger(RenewingFiles.class.getName());

    private final List<Path> files;
    private final Loader<T> loader;
    private final LongSupplier nanos;
    private final Duration interval;
    private final RenewalCheck renewals;
    private T current;
    private byte[] loadedDigest;
    private long checkedAt;
    private String loggedProblem = "";

    /// Loads the value from the files as they are now.
    ///
    /// @param <T> what the files are loaded into
    @FunctionalInterface
    public interface Loader<T> {
        /// Loads the value.
        ///
        /// @throws IOException if a file is unusable; the message gives the file and the reason
        T load() throws IOException;
    }

    /// Loads the value. Every [#get] checks the files.
    ///
    /// @throws IOException when a file is unusable
    public RenewingFiles(List<Path> files, Loader<T> loader) throws IOException {
        this(files, loader, () -> 0, Duration.ZERO);
    }

    /// Loads the value. [#get] checks the files at most once in an interval.
    ///
    /// @throws IOException when a file is unusable
    public RenewingFiles(List<Path> files, TimeSource time, Duration interval, Loader<T> loader)
            throws IOException {
        this(files, loader, time::nanos, interval);
    }

    private RenewingFiles(List<Path> files, Loader<T> loader, LongSupplier nanos, Duration interval)
            throws IOException {
        this.files = files.stream().distinct().toList();
        this.loader = loader;
        this.nanos = nanos;
        this.interval = interval;
        this.checkedAt = nanos.getAsLong();
        this.loadedDigest = digest(this.files);
        this.renewals = new RenewalCheck(this.files);
        this.current = loader.load();
    }

    /// The value of the latest usable files.
    public synchronized T get() {
        long now = nanos.getAsLong();
        if (now - checkedAt >= interval.toNanos()) {
            checkedAt = now;
            try {
                refresh();
            } catch (IOException e) {
                warn(
                        e instanceof FileSystemException
                                ? "cannot read " + Errors.text(e)
                                : Errors.text(e));
            }
        }
        return current;
    }

    /// Checks the files now.
    ///
    /// @throws IOException when a file is unusable; the previous value stays in use
    public synchronized void refresh() throws IOException {
        byte[] digest = digest(files);
        if (!Arrays.equals(digest, loadedDigest)) {
            renewals.losses().forEach(loss -> LOG.log(Level.WARNING, loss));
            current = loader.load();
            loadedDigest = digest;
            LOG.log(Level.INFO, "reloaded the TLS files " + files);
        }
        loggedProblem = "";
    }

    private void warn(String problem) {
        if (!problem.equals(loggedProblem)) {
            loggedProblem = problem;
            LOG.log(Level.WARNING, problem + "; continuing to use the previous TLS files");
        }
    }

    /// Returns a digest of the files' content. Modification times are not reliable: `cp -p` and
    /// reproducible images preserve them.
    private static byte[] digest(List<Path> files) throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (Path file : files) {
                digest.update(PemBlock.content(file));
            }
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this Java runtime", e);
        }
    }
}
