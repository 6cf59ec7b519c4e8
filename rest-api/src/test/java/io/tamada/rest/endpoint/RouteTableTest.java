package io.tamada.rest.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tamada.rest.auth.Authorization.AccessLevel;
import io.tamada.rest.http.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RouteTableTest {
    private final RouteTable table = new RouteTable();
    private final Routes.Route route = new Routes.Route(AccessLevel.OPEN, _ -> Response.busy());

    @ParameterizedTest
    @ValueSource(strings = {"/a/{x}/c", "/a/{y}/c", "/a/b/c", "/a/b/{z}", "/a"})
    void a_route_that_would_hide_another_is_rejected(String path) {
        table.add("GET", "/a/{x}/c", route);
        assertThatIllegalArgumentException().isThrownBy(() -> table.add("GET", path, route));
    }

    @Test
    void only_a_template_of_one_segment_matches_the_paths_below_it() {
        table.add("GET", "/a/{x}/c", route);
        table.add("POST", "/a/{x}/d", route);
        table.add("GET", "/b", route);

        assertThat(table.at("/a/1/c")).containsOnlyKeys("GET");
        assertThat(table.at("/a/1/d")).containsOnlyKeys("POST");
        assertThat(table.at("/a/1/c/more")).isEmpty();
        assertThat(table.at("/a/1/{x}")).isEmpty();
        assertThat(table.at("/b/more")).containsOnlyKeys("GET");
    }
}
