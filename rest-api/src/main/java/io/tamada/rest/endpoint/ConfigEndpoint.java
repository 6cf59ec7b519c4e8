package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.limits.ReplicationChoice;
import io.tamada.ha.limits.UnreadConfig;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.Versioned;
import io.tamada.operations.config.ConfigPlan;
import io.tamada.operations.config.ConfigRefusalText;
import io.tamada.operations.config.EmptyConfig;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads, patches and replaces the dynamic configuration. A change that introduces an invalid value
/// is rejected. An existing invalid value does not block other changes.
public final class ConfigEndpoint {

    /// The query parameter that validates a change without applying it.
    public static final String DRY_RUN = "dry_run";

    private static final Duration VISIBILITY_TIMEOUT = Duration.ofSeconds(1);

    /// Each conflict means that another change has been stored.
    private static final int PATCHES_MAX = RequestLimiter.COMMANDS_MAX;

    record DryRun(ConfigDocument config, List<String> notes) {}

    private final HaNode node;
    private final DcsCommands store;

    /// A change holds several copies of the configuration, which can have megabytes.
    private final ReentrantLock changing = new ReentrantLock(true);

    ConfigEndpoint(HaNode node, DcsCommands store) {
        this.node = node;
        this.store = store;
    }

    Response get(Request request) {
        HaStatus status = node.status();
        ClusterView view = status.view();
        return view == null || view.config() == null
                ? Response.text(502, whyMissing(view))
                : Response.json(200, view.config().value().root());
    }

    static Response noConfig(ClusterView view) {
        return Response.error(503, ErrorCode.NOT_READY, whyMissing(view));
    }

    private static String whyMissing(@Nullable ClusterView view) {
        return view != null && view.unreadConfig() != null
                ? UnreadConfig.REFUSAL
                : "There is no valid configuration in the DCS";
    }

    /// Applies a deep merge in which null deletes a key. After a concurrent change, it is applied
    /// to the new configuration.
    Response patch(Request request) throws InterruptedException {
        return RequestBodies.required(
                request,
                patch -> underLock(request, _ -> patch(request, ConfigDocument.of(patch))));
    }

    private Response patch(Request request, ConfigDocument patch) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            Response answer = store.withView(view -> patch(request, view, patch));
            if (attempt == PATCHES_MAX || !ErrorCode.CONFLICT.text().equals(answer.code())) {
                return answer;
            }
        }
    }

    private Response patch(Request request, ClusterView view, ConfigDocument patch)
            throws InterruptedException {
        Versioned<ConfigDocument> current = view.config();
        if (current == null) {
            return patchOwnCopy(request, view, patch);
        }
        ConfigDocument patched = current.value().patched(patch);
        Response precheck = precheck(request, view, current.value(), patched);
        // A concurrent change may be stored before this member sees its own, so accept any later
        // configuration that includes the patch.
        return precheck != null
                ? precheck
                : store(current, patched, later -> later.patched(patch).equals(later));
    }

    /// The leader restores a configuration that the DCS has lost, but a paused cluster elects none.
    /// A paused member therefore applies the patch to its own copy, so that the pause can be ended.
    private Response patchOwnCopy(Request request, ClusterView view, ConfigDocument patch)
            throws InterruptedException {
        ClusterSettings own = node.status().settings();
        if (!own.paused() || view.unreadConfig() != null) {
            return noConfig(view);
        }
        ConfigDocument patched = own.document().patched(patch);
        Response precheck = precheck(request, view, own.document(), patched);
        return precheck != null ? precheck : overwrite(patched);
    }

    /// Replaces the configuration unless it has changed meanwhile, and waits until this member sees
    /// the result.
    ///
    /// @param includes whether a later configuration also includes the change
    Response store(
            Versioned<ConfigDocument> current,
            ConfigDocument patched,
            Predicate<ConfigDocument> includes)
            throws InterruptedException {
        if (patched.equals(current.value())) {
            return Response.json(200, patched.root());
        }
        return switch (store.write(
                new DcsEntry.Config(patched), Precondition.at(current.revision()))) {
            case WriteResult.Applied(Revision revision) ->
                    awaitVisible(patched, revision, includes);
            case WriteResult.Refused(String reason) ->
                    store.refused("configuration", current, ClusterView::config, reason);
            case WriteResult.Unknown(String problem) -> DcsCommands.uncertain(problem);
        };
    }

    /// Replaces the whole configuration unconditionally.
    Response put(Request request) throws InterruptedException {
        return RequestBodies.required(
                request, body -> underLock(request, _ -> put(request, ConfigDocument.of(body))));
    }

    private Response put(Request request, ConfigDocument given) throws InterruptedException {
        return store.withView(view -> replace(request, view, given));
    }

    private Response underLock(Request request, Endpoint change) throws InterruptedException {
        Duration wait = node.status().settings().timings().retryTimeout();
        if (!changing.tryLock(wait.toNanos(), TimeUnit.NANOSECONDS)) {
            return Response.busy();
        }
        try {
            return change.handle(request);
        } finally {
            changing.unlock();
        }
    }

    /// Returns the response that needs no write: a validation error or the result of a dry run.
    /// Returns null if the change must be written.
    private static @Nullable Response precheck(
            Request request, ClusterView view, ConfigDocument before, ConfigDocument after) {
        Response refusal = refusal(view, before, after);
        if (refusal != null || !request.hasFlag(DRY_RUN)) {
            return refusal;
        }
        List<String> notes = new ArrayList<>(ClusterSettings.of(after).problems());
        notes.removeAll(ClusterSettings.of(before).problems());
        return Response.json(200, new DryRun(after, notes));
    }

    /// Returns why the configuration cannot be stored; null if it can.
    private static @Nullable Response refusal(
            ClusterView view, ConfigDocument before, ConfigDocument after) {
        Plan.Refused obstacle = ConfigPlan.obstacle(view, before, after);
        if (obstacle != null) {
            int status = obstacle.code() == ErrorCode.NOT_READY ? 409 : 413;
            return Response.error(status, obstacle.code(), obstacle.message());
        }
        List<String> mistakes = ConfigPlan.newMistakes(before, after);
        return mistakes.isEmpty()
                ? null
                : Response.error(
                        400,
                        ErrorCode.INVALID_CONFIG,
                        "Invalid configuration; nothing was changed. "
                                + ConfigRefusalText.of(mistakes));
    }

    private Response replace(Request request, ClusterView view, ConfigDocument given)
            throws InterruptedException {
        ConfigDocument before =
                view.config() == null ? ConfigDocument.EMPTY : view.config().value();
        String objection = EmptyConfig.objection(before, given);
        if (objection != null) {
            return Response.error(400, ErrorCode.INVALID_CONFIG, objection);
        }
        ConfigDocument wanted = ReplicationChoice.withCurrentMode(before, given);
        Response precheck = precheck(request, view, before, wanted);
        if (precheck != null) {
            return precheck;
        }
        if (view.config() != null
                && Json.compact(view.config().value().root()).equals(Json.compact(wanted.root()))) {
            return Response.json(200, wanted.root());
        }
        return overwrite(wanted);
    }

    private Response overwrite(ConfigDocument wanted) throws InterruptedException {
        return switch (store.write(new DcsEntry.Config(wanted), Precondition.whatever())) {
            case WriteResult.Applied(Revision revision) ->
                    awaitVisible(wanted, revision, _ -> false);
            case WriteResult.Refused(String reason) ->
                    Response.error(
                            502,
                            ErrorCode.DCS_REJECTED,
                            "The DCS rejected the configuration: " + reason);
            case WriteResult.Unknown(String problem) -> DcsCommands.uncertain(problem);
        };
    }

    private Response awaitVisible(
            ConfigDocument written, Revision revision, Predicate<ConfigDocument> includes) {
        store.awaitSeen(
                view ->
                        view.config() != null
                                && (view.config().revision().equals(revision)
                                        || includes.test(view.config().value())),
                VISIBILITY_TIMEOUT);
        return Response.json(200, written.root());
    }
}
