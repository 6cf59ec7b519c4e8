package io.tamada.dcs.consul;

import io.tamada.dcs.call.ServerCalls.RetryPolicy;
import io.tamada.ha.time.Deadline;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.model.ConsulResponse;
import org.kiwiproject.consul.model.agent.Registration;
import org.kiwiproject.consul.model.health.Service;
import org.kiwiproject.consul.model.kv.Operation;
import org.kiwiproject.consul.model.kv.TxResponse;
import org.kiwiproject.consul.model.kv.Value;
import org.kiwiproject.consul.model.session.Session;
import org.kiwiproject.consul.model.session.SessionInfo;
import org.kiwiproject.consul.option.ConsistencyMode;
import org.kiwiproject.consul.option.ImmutableQueryOptions;
import org.kiwiproject.consul.option.ImmutableTransactionOptions;
import org.kiwiproject.consul.option.QueryOptions;
import org.kiwiproject.consul.option.TransactionOptions;

/// The calls of consul-client that this backend uses, each bounded by a deadline.
///
/// Reads and renewals are retried until the deadline. Any other call is retried here only if it
/// certainly had no effect.
final class ConsulAgent implements AutoCloseable {

    private final Optional<String> datacenter;
    private final ConsulTransport transport;

    ConsulAgent(ConsulSettings settings) {
        this.datacenter = Optional.ofNullable(settings.datacenter());
        this.transport = new ConsulTransport(settings);
    }

    void useToken(@Nullable String token) {
        transport.useToken(token);
    }

    URI address() {
        return transport.address();
    }

    void moveTo(URI address) {
        transport.moveTo(address);
    }

    // ---- keys

    /// Reads one key. The status is 404 if it does not exist.
    ConsulReply<List<Value>> readKey(String path, ConsistencyMode mode, Deadline by)
            throws InterruptedException {
        QueryOptions options = query().consistencyMode(mode).build();
        return idempotent(
                ConsulCall.of(consul ->
                        consul.keyValueClient().getValue(path, options).stream().toList()),
                by);
    }

    /// Reads the cluster's keys below a prefix. The status is 404 if there are none.
    ConsulReply<List<Value>> readTree(String prefix, ConsistencyMode mode, Deadline by)
            throws InterruptedException {
        QueryOptions options = query().consistencyMode(mode).build();
        return idempotent(
                ConsulCall.listing(
                        prefix, consul -> consul.keyValueClient().getValues(prefix, options)),
                by);
    }

    /// Lists the names of all keys below a prefix. The status is 404 if there are none.
    ConsulReply<List<String>> keys(String prefix, ConsistencyMode mode, Deadline by)
            throws InterruptedException {
        QueryOptions options = query().consistencyMode(mode).build();
        return idempotent(
                ConsulCall.of(consul -> consul.keyValueClient().getKeys(prefix, options)), by);
    }

    /// Makes one blocking query, which returns after a change beyond `index` or after `wait`.
    ConsulReply<ConsulResponse<List<Value>>> awaitTree(
            String prefix, long index, Duration wait, Deadline by) throws InterruptedException {
        QueryOptions options =
                query().index(BigInteger.valueOf(index)).wait(wait.toSeconds() + "s").build();
        return transport.sendOnce(
                ConsulCall.listing(
                        prefix,
                        consul ->
                                consul.keyValueClient()
                                        .getConsulResponseWithValues(prefix, options)),
                by);
    }

    private ImmutableQueryOptions.Builder query() {
        return ImmutableQueryOptions.builder().datacenter(datacenter);
    }

    ConsulReply<TxResponse> commit(Transaction transaction, Deadline by)
            throws InterruptedException {
        TransactionOptions options =
                ImmutableTransactionOptions.builder().datacenter(datacenter).build();
        Operation[] operations = transaction.operations().toArray(Operation[]::new);
        ConsulCall<TxResponse> call =
                ConsulCall.of(consul ->
                        consul.keyValueClient()
                                .performTransaction(options, operations)
                                .getResponse());
        return write(transaction.isRepeatable() ? call : call.atMostOnce(), by);
    }

    // ---- sessions

    /// Returns the session ID. An extra session created by a resend owns nothing and expires.
    ConsulReply<String> createSession(Session session, Deadline by) throws InterruptedException {
        ConsulCall<String> call =
                ConsulCall.of(consul ->
                        consul.sessionClient()
                                .createSession(session, datacenter.orElse(null))
                                .getId());
        // The client omits an empty list, and Consul would then tie the session to serfHealth.
        return write(call.withBody(body -> body.withArrayProperty("Checks")), by);
    }

    ConsulReply<Optional<SessionInfo>> renewSession(String id, Deadline by)
            throws InterruptedException {
        return idempotent(
                ConsulCall.of(
                        consul -> consul.sessionClient().renewSession(datacenter.orElse(null), id)),
                by);
    }

    /// Looks up a session with a consistent read.
    ConsulReply<Optional<SessionInfo>> readSession(String id, Deadline by)
            throws InterruptedException {
        ConsulCall<Optional<SessionInfo>> call =
                ConsulCall.of(consul ->
                        consul.sessionClient().getSessionInfo(id, datacenter.orElse(null)));
        return idempotent(call.withFlag("consistent"), by);
    }

    // ---- services

    /// Registers a service with the local Consul agent.
    ///
    /// @param tlsServerName the server name for the service's health check. It is passed separately
    ///   because consul-client's model has no such field
    ConsulReply<String> register(Registration service, @Nullable String tlsServerName, Deadline by)
            throws InterruptedException {
        ConsulCall<String> call =
                ConsulCall.of(consul -> {
                    consul.agentClient().register(service);
                    return service.getId();
                });
        return write(
                tlsServerName == null
                        ? call
                        : call.withBody(body ->
                                body.withObjectProperty("Check")
                                        .put("TLSServerName", tlsServerName)),
                by);
    }

    /// The services of the local agent that the token may read, by ID.
    ConsulReply<Map<String, Service>> services(Deadline by) throws InterruptedException {
        return idempotent(ConsulCall.of(consul -> consul.agentClient().getServices()), by);
    }

    ConsulReply<String> deregister(String id, Deadline by) throws InterruptedException {
        return write(
                ConsulCall.of(consul -> {
                    consul.agentClient().deregister(id);
                    return id;
                }),
                by);
    }

    /// Returns the version of the local agent; none if the token may not read it.
    List<String> versions(Deadline by) throws InterruptedException {
        return transport.sendOnce(
                                ConsulCall.of(consul ->
                                        consul.agentClient().getAgent().getConfig().getVersion()),
                                by)
                        instanceof ConsulReply.Answered<String> answered
                ? Optional.ofNullable(answered.value()).stream().toList()
                : List.of();
    }

    // ---- retries

    private <T> ConsulReply<T> idempotent(ConsulCall<T> call, Deadline by)
            throws InterruptedException {
        return transport.send(call, RetryPolicy.HARMLESS, by);
    }

    private <T> ConsulReply<T> write(ConsulCall<T> call, Deadline by) throws InterruptedException {
        return transport.send(call, RetryPolicy.NEVER, by);
    }

    @Override
    public void close() {
        transport.close();
    }
}
