package io.tamada.dcs.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.dcs.call.ServerCalls.RetryPolicy;
import io.tamada.dcs.etcd.Etcd3Client.Reply;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.time.Deadline;
import java.util.ArrayList;
import java.util.List;

/// Serves all clusters of a namespace over one gRPC connection.
record Etcd3Connection(Etcd3Client client, Context context) implements DcsConnection {

    private static final int KEYS_PER_PAGE = 2_000;

    @Override
    public DistributedConfigStore open(ClusterId cluster) {
        return new KeyValueDcs(
                new Etcd3Store(client, KeyPaths.of(context.namespace(), cluster), () -> {}),
                null,
                context.timings().ttl());
    }

    @Override
    public Listing clusters(Deadline by) throws InterruptedException {
        String prefix = KeyPaths.prefixOf(context.namespace());
        RangeRequest.Builder request =
                RangeRequest.newBuilder()
                        .setKey(Bytes.of(prefix))
                        .setRangeEnd(Bytes.prefixEnd(prefix))
                        .setKeysOnly(true)
                        .setLimit(KEYS_PER_PAGE);
        List<ClusterId> found = new ArrayList<>();
        while (true) {
            switch (client.call(
                    KVGrpc.getRangeMethod(), request.build(), RetryPolicy.HARMLESS, by)) {
                case Reply.Answered<RangeResponse>(RangeResponse page) -> {
                    for (KeyValue each : page.getKvsList()) {
                        KeyPaths.clusterOf(context.namespace(), each.getKey().toStringUtf8())
                                .ifPresent(found::add);
                    }
                    if (!page.getMore()) {
                        return new Listing.Seen(found);
                    }
                    ByteString last = page.getKvsList().getLast().getKey();
                    request.setKey(last.concat(ByteString.copyFrom(new byte[1])));
                }
                case Reply.Denied<RangeResponse>(var status, String problem) -> {
                    return EtcdAuthentication.isDenial(status)
                            ? new Listing.Denied(problem)
                            : new Listing.Unknown(problem);
                }
                case Reply.NoResponse<RangeResponse>(String problem) -> {
                    return new Listing.Unknown(problem);
                }
            }
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
