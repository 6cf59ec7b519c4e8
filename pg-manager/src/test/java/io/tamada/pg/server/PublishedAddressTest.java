package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.sql.ServerAddress;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishedAddressTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    nothing pending           | *:5432          | db:5432       | *:5432           | db:5432       | db:5432
                    only connect_address      | *:5432          | vip:6432      | *:5432           | db:5432       | vip:6432
                    port                      | *:5433          | db:5433       | *:5432           | db:5432       | db:5432
                    port, agent restarted     | *:5433          | db:5433       | *:5432           |               | db:5432
                    forwarded port            | *:5433          | db:15433      | *:5432           | db:15432      | db:15432
                    forwarded, restarted      | *:5433          | db:15432      | *:5432           |               | db:15432
                    host                      | 10.0.0.2:5432   | new:5432      | 10.0.0.1:5432    | old:5432      | old:5432
                    host, agent restarted     | 10.0.0.2:5432   | 10.0.0.2:5432 | 10.0.0.1:5432    |               | 10.0.0.1:5432
                    host is added             | a,b:5432        | b:5432        | a:5432           | a:5432        | a:5432
                    host is served already    | b,c:5432        | b:5432        | a,b:5432         | a:5432        | b:5432
                    all hosts are served      | b:5433          | b:5433        | 0.0.0.0:5432     | a:5432        | b:5432
                    never loopback for others | 10.0.0.2:5432   | 10.0.0.2:5432 | localhost:5432   |               | 10.0.0.2:5432
                    """)
    void only_an_address_that_the_server_listens_on_is_published(
            String change,
            String listen,
            String connect,
            String listening,
            @Nullable String before,
            String published) {
        assertThat(
                        PublishedAddress.select(
                                address(listen),
                                address(connect),
                                address(listening),
                                before == null ? null : address(before)))
                .as(change)
                .isEqualTo(address(published));
    }

    private static ServerAddress address(String text) {
        return ServerAddress.parse("test", text);
    }
}
