package io.tamada.dist.cluster.library;

import io.tamada.node.TamadaNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;

/// An application with an embedded member. It closes the node when a file `close` appears beside
/// the configuration, and then keeps running.
public final class EmbeddedMember {

    private EmbeddedMember() {}

    public static void main(String[] arguments) throws Exception {
        Path file = Path.of(arguments[0]);
        try (WatchService changes = file.getFileSystem().newWatchService()) {
            file.toAbsolutePath()
                    .resolveSibling("")
                    .register(changes, StandardWatchEventKinds.ENTRY_CREATE);
            try (TamadaNode _ = TamadaNode.fromConfig(file).start()) {
                while (!Files.deleteIfExists(file.resolveSibling("close"))) {
                    WatchKey key = changes.take();
                    key.pollEvents();
                    key.reset();
                }
            }
        }
        System.out.println("closed");
        Thread.currentThread().join();
    }
}
