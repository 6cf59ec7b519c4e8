package io.tamada.pg;

import java.io.File;

/// For tests that start a JVM of their own.
public final class ClassPaths {

    private ClassPaths() {}

    /// All that this test runs with, whether as modules or not.
    public static String ofTests() {
        return System.getProperty("java.class.path")
                + File.pathSeparator
                + System.getProperty("jdk.module.path", "")
                + File.pathSeparator
                + "target/test-classes";
    }
}
