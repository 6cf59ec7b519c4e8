package io.tamada.tools.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class TestReportTest {

    private static final String PASSED = "<testcase classname='a.OneTest' name='one'/>";
    private static final String SKIPPED =
            "<testcase classname='a.TwoTest' name='two'><skipped message='no browser'/></testcase>";
    private static final String FAILED =
            "<testcase classname='a.OneTest' name='three'><failure message='lost'/></testcase>";

    @TempDir private Path folder;

    private TestReport report(String cases) throws Exception {
        String suite = "<testsuite name='a.OneTest(unit)' time='61.7'>" + cases + "</testsuite>";
        return TestReport.of(List.of(Files.writeString(folder.resolve("report.xml"), suite)));
    }

    @Test
    void a_part_fails_if_all_its_tests_were_skipped() throws Exception {
        TestReport report = report(SKIPPED);
        assertThat(report.passed()).isFalse();
        assertThat(report.notes())
                .map(String::strip)
                .containsExactly("not tested on this host: no browser (TwoTest)", "no test ran");
    }

    @Test
    void each_class_has_its_time() throws Exception {
        assertThat(report(PASSED).times()).containsExactly("62 OneTest");
    }

    @Test
    void a_part_passes_if_only_some_tests_were_skipped() throws Exception {
        assertThat(report(PASSED + SKIPPED).passed()).isTrue();
    }

    @Test
    void a_part_fails_if_a_test_failed_or_there_was_none() throws Exception {
        assertThat(report(PASSED + FAILED).passed()).isFalse();
        assertThat(TestReport.of(List.of()).passed()).isFalse();
    }
}
