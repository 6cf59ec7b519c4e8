package io.tamada.tools.chaos.cluster;

import io.tamada.harness.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/// The members' hook scripts, which fail on demand.
@NullMarked
public final class Hooks {

    private Hooks() {}

    public static void configure(Member member) throws IOException {
        member.edit(
                "postgresql: {pre_promote: '%s', before_stop: '%s', callbacks: {on_role_change: '%s'}}"
                        .formatted(
                                script(member, "pre_promote", "true"),
                                script(member, "before_stop", "true"),
                                script(member, "on_role_change", "true")));
    }

    /// Returns the command for a hook that does this work.
    static String script(Member member, String name, String work) throws IOException {
        return "sh "
                + Files.writeString(
                        member.folder().resolve(name),
                        "test ! -e '%s' && %s\n".formatted(breaker(member), work));
    }

    /// The member's hooks fail while this file exists.
    public static Path breaker(Member member) {
        return member.folder().resolve("hooks-fail");
    }
}
