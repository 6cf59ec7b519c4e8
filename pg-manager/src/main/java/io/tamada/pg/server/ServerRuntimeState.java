package io.tamada.pg.server;

import io.tamada.pg.data.DataCreation;

/// What the manager remembers between calls, by concern. Each part holds an immutable value and
/// changes it only through its own transitions. A reader may see an inconsistent combination of two
/// parts, which the next probe corrects.
public final class ServerRuntimeState {

    public final OrderedSettings ordered = new OrderedSettings();
    public final FileState files = new FileState();
    public final ServerRole role = new ServerRole();

    public final ServerRun run = new ServerRun();
    public final DataCreation creation = new DataCreation();
    public final TaskProblems taskProblems = new TaskProblems();
    public final Fences fences = new Fences();
    public final HostFaults hostFaults = new HostFaults();
}
