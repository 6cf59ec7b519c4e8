package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.Outcome;
import io.tamada.client.ServerAddress;
import io.tamada.ctl.CtlError;
import picocli.CommandLine.Command;

@Command(
        name = "dsn",
        description = "Prints the connection string of a member's PostgreSQL server.",
        footer = {
            "  psql \"$(tamadactl dsn batman) dbname=app\"",
            "  tamadactl dsn batman -r replica"
        })
final class DsnCommand extends OneMemberCommand {

    @Override
    protected Outcome execute() {
        ClusterClient target = ctl.open(cluster, group);
        checkRoleOrMember();
        ServerAddress address = address(target.snapshots());
        if (address == null) {
            throw new CtlError("Can not find a suitable member");
        }
        console().line("host=%s port=%d".formatted(address.host(), address.port()));
        return Outcome.DONE;
    }
}
