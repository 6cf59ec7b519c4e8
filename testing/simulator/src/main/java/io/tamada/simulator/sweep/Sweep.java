package io.tamada.simulator.sweep;

import io.tamada.simulator.Simulation;
import io.tamada.simulator.Variant;
import io.tamada.simulator.world.Story;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.logging.Logger;
import java.util.regex.Pattern;

/// Selects and runs trials.
///
/// @param only the trials whose name it matches in part
/// @param every 1 for all steps, or else one of this many
record Sweep(Variant variant, Pattern only, int every, long seed) {

    @SuppressWarnings("unused") // held, so that it stays disabled
    private static final Logger ENGINE_LOG = Simulation.silenced();

    private static final List<Loss> KINDS = List.of(Loss.values());

    /// Returns the courses that may have a selected trial.
    List<Course> courses() {
        List<Course> all = new ArrayList<>();
        for (Cluster cluster : Cluster.all()) {
            for (Event event : Event.values()) {
                all.add(new Course(cluster, event, null, seed));
                // Any other member is like the third one.
                for (String frozen : cluster.layout().hosts().stream().limit(3).toList()) {
                    if (cluster.protectsCommits() && cluster.layout() == Layout.THREE_MEMBERS) {
                        all.add(new Course(cluster, event, frozen, seed));
                    }
                }
            }
        }
        String ofCourse = only.pattern().split("/step-", 2)[0];
        Pattern wanted = Pattern.compile(ofCourse);
        return all.stream().filter(course -> wanted.matcher(course.name()).find()).toList();
    }

    /// Each host is lost at each step. The kinds of loss take turns, and the seed shifts them.
    List<Trial> trials(Course course) {
        List<Step> steps = Step.allOf(new Stage(course, variant, Story.untold()));
        List<Trial> trials = new ArrayList<>();
        long turn = Math.floorMod(course.name().hashCode() + seed, 1000);
        for (int number = 0; number < steps.size(); number++) {
            if ((turn + number) % every != 0) {
                continue;
            }
            List<List<String>> losses = course.cluster().layout().losses();
            for (int i = 0; i < losses.size(); i++) {
                Loss loss = KINDS.get((int) ((turn + number + i) % KINDS.size()));
                Trial trial = new Trial(course, number, steps.get(number), losses.get(i), loss);
                if (!trial.lost().contains(String.valueOf(course.frozen()))
                        && only.matcher(trial.name()).find()) {
                    trials.add(trial);
                }
            }
        }
        return trials;
    }

    void run(Course course, Story story, Consumer<Trial.Result> results) {
        trials(course).forEach(trial -> results.accept(trial.run(variant, story)));
    }
}
