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

/// Operations on one key or tree, of which all are done or none.
///
/// A repeatable transaction stores a random number in the key's `Flags`, which Consul and Patroni
/// do not interpret. It tells this write from another member's write of the same value.
final class Transaction {

    private static final SecureRandom RANDOM = new SecureRandom();

    /// Clients that read JSON numbers as doubles keep it exact.
    private static final long MARK_MAX = 1L << 53;

    private final String path;
    private final List<ImmutableOperation> operations = new ArrayList<>();
    private boolean repeatable;
    private final long mark = RANDOM.nextLong(1, MARK_MAX);

    /// @param path of the key, or the prefix of the tree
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

    /// Writes, and makes the key the session's own, if it isn't another's.
    Transaction lock(String value, String session) {
        return add(operation(Verb.LOCK).value(value).session(session));
    }

    /// Creates an absent key as the session's own.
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

    /// Goes on if the key exists at this index.
    Transaction requireIndex(long index) {
        repeatable = true;
        return add(operation(Verb.CHECK_INDEX).index(BigInteger.valueOf(index)));
    }

    /// Goes on if the key belongs to this session.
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

    /// Whether sending it twice does no harm. Otherwise the second copy could overwrite, delete or
    /// bring back what another member has changed since the first.
    boolean isRepeatable() {
        return repeatable;
    }

    List<Operation> operations() {
        return operations.stream()
                .<Operation>map(each ->
                        repeatable && each.value().isPresent() ? each.withFlags(mark) : each)
                .toList();
    }

    boolean isDeletion() {
        return operations.getLast().value().isEmpty();
    }

    /// Whether the key is as this repeatable transaction wrote it.
    boolean wrote(Value found) {
        Operation last = operations.getLast();
        return found.getFlags() == mark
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

    /// The index of what the transaction wrote last; null when the answer doesn't tell. Of a
    /// deletion it tells nothing, only of the conditions before it.
    @Nullable Long written(@Nullable TxResponse response) {
        List<Map<String, Value>> results = response == null ? List.of() : response.results();
        Value last = results.isEmpty() || isDeletion() ? null : results.getLast().get("KV");
        return last == null ? null : last.getModifyIndex();
    }

    /// Why it was rolled back, as Consul says it.
    static String objection(Answer.Answered<TxResponse> answer) {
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
