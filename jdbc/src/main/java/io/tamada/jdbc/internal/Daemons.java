package io.tamada.jdbc.internal;

/// Starts threads that do not keep the application's JVM running.
final class Daemons {

    private Daemons() {}

    static void start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }
}
