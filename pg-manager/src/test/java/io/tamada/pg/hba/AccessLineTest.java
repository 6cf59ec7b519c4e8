package io.tamada.pg.hba;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class AccessLineTest {

    private static List<String> compact(boolean continued, String... lines) {
        return AccessLine.in(List.of(lines), continued).stream().map(AccessLine::compact).toList();
    }

    @Test
    void quoted_text_is_unchanged() {
        assertThat(
                        compact(
                                true,
                                " map\t a=\"b  #c\"   d # it's \"odd",
                                "",
                                " # only",
                                "x \"open  "))
                .containsExactly("map a=\"b  #c\" d # it's \"odd", "x \"open  ");
    }

    @Test
    void a_backslash_continues_even_a_comment_where_the_server_does_that() {
        String[] lines = {"# off \\", "a", "b \\", "  c", "d\\ ", "e"};

        assertThat(compact(true, lines)).containsExactly("b c", "d\\ #", "e");
        assertThat(compact(false, lines)).containsExactly("a", "b \\ #", "c", "d\\ #", "e");
    }
}
