package io.tamada.pg.os;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.io.file.DurableFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Flushes directories that another program has written. Several files are flushed at a time, so
/// that they share the file system's commits and the waits for the device.
public final class TreeFlush {

    private static final int THREADS = 8;
    private static final int PENDING_MAX = 256;

    private final ExecutorService threads =
            Executors.newFixedThreadPool(THREADS, PlatformThreads.factory("flush"));
    private final Queue<Future<?>> pending = new ArrayDeque<>();

    private final Runnable progress;

    private TreeFlush(Runnable progress) {
        this.progress = progress;
    }

    /// Returns when the directories, and their names, are on disk. Symbolic links below them are
    /// not followed.
    public static void flush(List<Path> directories) throws IOException, InterruptedException {
        flush(directories, () -> {});
    }

    /// @param progress is called after each file
    public static void flush(List<Path> directories, Runnable progress)
            throws IOException, InterruptedException {
        TreeFlush flush = new TreeFlush(progress);
        try {
            for (Path directory : directories) {
                Path real = directory.toRealPath();
                flush.add(real);
                DurableFiles.sync(real.resolveSibling("."));
            }
            flush.awaitAtMost(0);
        } finally {
            flush.threads.shutdownNow();
        }
    }

    private void add(Path path) throws IOException, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
                for (Path entry : entries) {
                    add(entry);
                }
            } catch (AccessDeniedException | NoSuchFileException _) {
                // It belongs to another user, as lost+found does, or it was temporary.
                return;
            } catch (DirectoryIteratorException e) {
                throw new IOException("could not list " + path, e);
            }
        } else if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        awaitAtMost(PENDING_MAX - 1);
        pending.add(threads.submit(() -> sync(path)));
    }

    /// @return false if the file belongs to another user or is gone
    private static boolean sync(Path path) throws IOException {
        try {
            DurableFiles.sync(path);
            return true;
        } catch (AccessDeniedException | NoSuchFileException _) {
            return false;
        }
    }

    private void awaitAtMost(int left) throws IOException, InterruptedException {
        while (pending.size() > left) {
            try {
                var _ = pending.remove().get();
                progress.run();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException failure
                        ? failure
                        : new IOException(e.getCause());
            }
        }
    }
}
