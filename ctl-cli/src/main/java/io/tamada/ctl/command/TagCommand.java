package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.CtlError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "tag",
        description = {
            "Sets or removes tags of a member in the dynamic configuration, where they override those in its file.",
            "If the member is running, the command waits until it has applied the tags."
        },
        footer = {
            "  tamadactl tag batman pg1 noloadbalance=true",
            "  tamadactl tag batman pg1 --unset noloadbalance"
        })
final class TagCommand extends TagsCommand {

    @Parameters(
            paramLabel = "[CLUSTER] MEMBER [TAG=VALUE...]",
            arity = "1..*",
            hideParamSyntax = true,
            description = MEMBER)
    private List<String> words = List.of();

    @Option(
            names = "--unset",
            paramLabel = "TAG",
            description = "Remove a tag, so that the member's file applies again. Can be repeated.")
    private List<String> unset = List.of();

    @Override
    protected Outcome execute() {
        List<String> names = words.stream().filter(word -> !word.contains("=")).toList();
        Map<String, @Nullable Object> changes = new LinkedHashMap<>();
        unset.forEach(tag -> changes.put(tag, null));
        for (String word : words) {
            String[] tag = word.split("=", 2);
            if (tag.length == 2) {
                if (changes.containsKey(tag[0])) {
                    throw new CtlError("The tag " + tag[0] + " is given twice");
                }
                changes.put(tag[0], value(tag[1]));
            }
        }
        if (names.isEmpty() || names.size() > 2 || changes.isEmpty()) {
            throw new CtlError("Give one member, and each tag as TAG=VALUE or with --unset TAG");
        }
        return run(names, (operations, member) -> operations.tag(member, changes));
    }

    /// Booleans and integers get the types that they would have in the member's file.
    private static Object value(String text) {
        if (text.matches("(?i)true|on|yes|false|off|no")) {
            return text.matches("(?i)true|on|yes");
        }
        return text.matches("0|-?[1-9]\\d{0,17}") ? (Object) Long.valueOf(text) : text;
    }
}
