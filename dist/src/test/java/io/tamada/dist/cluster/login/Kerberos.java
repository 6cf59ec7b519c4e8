package io.tamada.dist.cluster.login;

import io.tamada.dist.Programs;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A Kerberos realm on loopback, with a ticket for `agent@TEST` and a keytab for PostgreSQL.
record Kerberos(Process kdc, Path keytab, Map<String, String> environment)
        implements AutoCloseable {
    static Kerberos start(Path folder) throws IOException, InterruptedException {
        Path programs = Programs.unpacked("kerberos", "krb5/sbin/krb5kdc").resolveSibling("");
        Path configuration =
                Files.writeString(
                        folder.resolve("krb5.conf"),
                        """
                        [libdefaults]
                        default_realm = TEST
                        dns_lookup_kdc = false
                        dns_canonicalize_hostname = false
                        qualify_shortname = ""
                        [realms]
                        TEST = {
                          kdc = 127.0.0.1:%1$d
                          kdc_listen = 127.0.0.1:%1$d
                          kdc_tcp_listen = 127.0.0.1:%1$d
                          database_name = %2$s/kdb
                          key_stash_file = %2$s/stash
                        }
                        """
                                .formatted(FreePorts.next(), folder));
        Map<String, String> environment =
                Map.of(
                        "KRB5_CONFIG",
                        configuration.toString(),
                        "KRB5_KDC_PROFILE",
                        configuration.toString(),
                        "KRB5CCNAME",
                        "FILE:" + folder.resolve("ticket"),
                        "KRB5RCACHEDIR",
                        folder.toString());
        Shell shell = new Shell(folder, environment);
        Path keytab = folder.resolve("keytab");
        shell.answering("master\nmaster\n", programs.resolve("kdb5_util"), "create", "-s");
        for (String principal : List.of("agent", "postgres/127.0.0.1", "postgres/localhost")) {
            shell.run(programs.resolve("kadmin.local"), "addprinc", "-randkey", principal);
            shell.run(programs.resolve("kadmin.local"), "ktadd", "-k", keytab, principal);
        }
        Kerberos realm =
                new Kerberos(shell.begin(programs.resolve("krb5kdc"), "-n"), keytab, environment);
        try {
            Eventually.await(
                    "a ticket",
                    () ->
                            shell.attempt(
                                                    "",
                                                    programs.resolve("../bin/kinit"),
                                                    "-kt",
                                                    keytab,
                                                    "agent")
                                            .code()
                                    == 0);
            return realm;
        } catch (AssertionError e) {
            realm.close();
            throw e;
        }
    }

    @Override
    public void close() {
        kdc.destroyForcibly();
    }
}
