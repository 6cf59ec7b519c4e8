package io.tamada.dist.cluster;

import io.tamada.node.TamadaNode;
import java.nio.file.Files;
import java.nio.file.Path;

/// An application with an embedded member. It closes the node when a file `close` appears beside
/// the configuration, and then keeps running.
public final class EmbeddedMember {

    private EmbeddedMember() {}

    public static void main(String[] arguments) throws Exception {
        Path file = Path.of(arguments[0]);
        try (TamadaNode _ = TamadaNode.fromConfig(file).start()) {
            while (!Files.deleteIfExists(file.resolveSibling("close"))) {
                Thread.sleep(100);
            }
        }
        System.out.println("closed");
        Thread.currentThread().join();
    }
}
