package io.tamada.dcs.consul;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.model.kv.ImmutableOperation;
import org.kiwiproject.consul.model.kv.Operation;
import org.kiwiproject.consul.model.kv.TxResponse;
import org.kiwiproject.consul.model.kv.Value;
import org.kiwiproject.consul.model.kv.Verb;
import org.kiwiproject.consul.util.Jackson;

/// An atomic group of operations on one key or tree.
///
/// A repeatable transaction stores a random number in the key's `Flags`, which Consul and Patroni
/// do not interpret. It distinguishes this write from another member's write of the same value.
final class Transaction {

    private static final SecureRandom RANDOM = new SecureRandom();

    /// The upper bound of the random number. Up to this value it stays exact in clients that read
    /// JSON numbers as doubles.
    private static final long WRITE_ID_MAX = 1L << 53;

    private final String path;
    private final List<ImmutableOperation> operations = new ArrayList<>();
    private boolean repeatable;
    private final long writeId = RANDOM.nextLong(1, WRITE_ID_MAX);

    /// @param path the path of the key, or the prefix of the tree
    Transaction(String path) {
        this.path = path;
    }

    String path() {
        return path;
    }

    /// Writes if the key is at this index; 0 for a key that is absent.
    Transaction compareAndSet(String value, long index) {
        repeatable |= index > 0;
        return add(operation(Verb.CHECK_AND_SET).value(value).index(BigInteger.valueOf(index)));
    }

    Transaction set(String value) {
        return add(operation(Verb.SET).value(value));
    }

    /// Writes the key and locks it for the session, unless another session holds it.
    Transaction lock(String value, String session) {
        return add(operation(Verb.LOCK).value(value).session(session));
    }

    /// Creates a missing key, locked by the session.
    Transaction createLocked(String value, String session) {
        repeatable = true;
        return compareAndSet(value, 0).lock(value, session);
    }

    Transaction delete() {
        return add(operation(Verb.DELETE));
    }

    Transaction deleteTree() {
        return add(operation(Verb.DELETE_TREE));
    }

    /// Requires the key to exist at this index.
    Transaction requireIndex(long index) {
        repeatable = true;
        return add(operation(Verb.CHECK_INDEX).index(BigInteger.valueOf(index)));
    }

    /// Requires this session to hold the key.
    Transaction requireSession(String session) {
        repeatable = true;
        return add(operation(Verb.CHECK_SESSION).session(session));
    }

    private ImmutableOperation.Builder operation(Verb verb) {
        return Operation.builder(verb).key(path);
    }

    private Transaction add(ImmutableOperation.Builder operation) {
        operations.add(operation.build());
        return this;
    }

    /// Whether the transaction can safely be sent twice. Otherwise the second copy could overwrite,
    /// delete or restore what another member has changed since the first.
    boolean isRepeatable() {
        return repeatable;
    }

    List<Operation> operations() {
        return operations.stream()
                .<Operation>map(each ->
                        repeatable && each.value().isPresent() ? each.withFlags(writeId) : each)
                .toList();
    }

    boolean isDeletion() {
        return operations.getLast().value().isEmpty();
    }

    /// Whether the key holds the value, session and flags that this repeatable transaction writes.
    boolean matchesWrite(Value found) {
        Operation last = operations.getLast();
        return found.getFlags() == writeId
                && last.value()
                        .filter(found.getValueAsString(StandardCharsets.UTF_8).orElse("")::equals)
                        .isPresent()
                && (last.session().isEmpty() || last.session().equals(found.getSession()));
    }

    /// Whether the key still has the index that this transaction requires, so no copy was applied.
    boolean leftUntouched(Value found) {
        return operations
                .getFirst()
                .index()
                .equals(Optional.of(BigInteger.valueOf(found.getModifyIndex())));
    }

    /// Returns the index of the transaction's last write, or null if the response lacks it. For a
    /// deletion, the response contains only the results of the preceding conditions.
    @Nullable Long writeIndex(@Nullable TxResponse response) {
        List<Map<String, Value>> results = response == null ? List.of() : response.results();
        Value last = results.isEmpty() || isDeletion() ? null : results.getLast().get("KV");
        return last == null ? null : last.getModifyIndex();
    }

    /// Returns Consul's reason for the rollback.
    static String rollbackReason(ConsulReply.Answered<TxResponse> answer) {
        try {
            TxResponse response = Jackson.MAPPER.readValue(answer.error(), TxResponse.class);
            return response == null || response.errors().isEmpty()
                    ? answer.problem()
                    : response.errors().getFirst().what().orElseGet(answer::problem);
        } catch (JsonProcessingException _) {
            return answer.problem();
        }
    }
}
