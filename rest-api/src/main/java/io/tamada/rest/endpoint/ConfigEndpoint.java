package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.Versioned;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The dynamic configuration: read, patch, replace. A change that brings in a value which nobody
/// could use is refused; one that is there already hinders no other change.
public final class ConfigEndpoint {

    /// The query parameter of somebody who only wants to know what would come of it.
    public static final String DRY_RUN = "dry_run";

    private static final Duration SHOWN_WITHIN = Duration.ofSeconds(1);

    private final HaNode node;
    private final StoreCommands store;
    private final int bytesMax;

    ConfigEndpoint(HaNode node, StoreCommands store, int bytesMax) {
        this.node = node;
        this.store = store;
        this.bytesMax = bytesMax;
    }

    Response get(Request request) {
        HaStatus status = node.status();
        ClusterView view = status.view();
        return view == null || view.config() == null
                ? Response.text(502, "There is no valid configuration in the store")
                : Response.json(200, view.config().value().root());
    }

    /// Deep merge; null deletes. Written only if nobody else has written meanwhile.
    Response patch(Request request) throws InterruptedException {
        return switch (Bodies.required(request, bytesMax)) {
            case Bodies.Body.Bad(Response answer) -> answer;
            case Bodies.Body.Given(var patch) ->
                    switch (store.read()) {
                        case ReadResult.Unknown(String problem) ->
                                StoreCommands.unreachable(problem);
                        case ReadResult.Seen(ClusterView view) ->
                                patch(request, view.config(), ConfigDocument.of(patch));
                    };
        };
    }

    private Response patch(
            Request request, @Nullable Versioned<ConfigDocument> current, ConfigDocument patch)
            throws InterruptedException {
        if (current == null) {
            return Response.text(503, "There is no valid configuration in the store");
        }
        ConfigDocument patched = current.value().patched(patch);
        Response beforehand = beforehand(request, current.value(), patched);
        if (beforehand != null) {
            return beforehand;
        }
        if (patched.equals(current.value())) {
            return Response.json(200, patched.root());
        }
        return switch (store.write(
                new DcsEntry.Config(patched), Precondition.at(current.revision()))) {
            case WriteResult.Applied(Revision revision) -> shown(patched, revision);
            case WriteResult.Refused _ ->
                    Response.text(409, "The configuration was changed by someone else meanwhile");
            case WriteResult.Unknown(String problem) -> StoreCommands.uncertain(problem);
        };
    }

    /// Replaces all of it, whatever is there.
    Response put(Request request) throws InterruptedException {
        return switch (Bodies.required(request, bytesMax)) {
            case Bodies.Body.Bad(Response answer) -> answer;
            case Bodies.Body.Given(var body) ->
                    switch (store.read()) {
                        case ReadResult.Unknown(String problem) ->
                                StoreCommands.unreachable(problem);
                        case ReadResult.Seen(ClusterView view) ->
                                replace(request, view, ConfigDocument.of(body));
                    };
        };
    }

    /// What can be said without writing: the refusal, or what would come of it for somebody who
    /// only asks; null when it is to be written.
    private static @Nullable Response beforehand(
            Request request, ConfigDocument before, ConfigDocument after) {
        List<String> mistakes =
                added(ClusterSettings.mistakes(before), ClusterSettings.mistakes(after));
        if (!mistakes.isEmpty()) {
            return Response.text(
                    400,
                    "Nothing was changed: members could not use it as written. "
                            + String.join("; ", mistakes));
        }
        if (!request.isAsked(DRY_RUN)) {
            return null;
        }
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("config", after.root());
        result.put(
                "notes",
                added(ClusterSettings.of(before).problems(), ClusterSettings.of(after).problems()));
        return Response.json(200, result);
    }

    private static List<String> added(List<String> before, List<String> after) {
        return after.stream().filter(line -> !before.contains(line)).toList();
    }

    private Response replace(Request request, ClusterView view, ConfigDocument wanted)
            throws InterruptedException {
        Response beforehand =
                beforehand(
                        request,
                        view.config() == null ? ConfigDocument.EMPTY : view.config().value(),
                        wanted);
        if (beforehand != null) {
            return beforehand;
        }
        if (view.config() != null
                && Json.compact(view.config().value().root()).equals(Json.compact(wanted.root()))) {
            return Response.json(200, wanted.root());
        }
        return switch (store.write(new DcsEntry.Config(wanted), Precondition.whatever())) {
            case WriteResult.Applied(Revision revision) -> shown(wanted, revision);
            case WriteResult.Refused(String reason) ->
                    Response.text(502, "The store refused the configuration: " + reason);
            case WriteResult.Unknown(String problem) -> StoreCommands.uncertain(problem);
        };
    }

    private Response shown(ConfigDocument written, Revision revision) {
        store.awaitSeen(
                view -> view.config() != null && view.config().revision().equals(revision),
                SHOWN_WITHIN);
        return Response.json(200, written.root());
    }
}
