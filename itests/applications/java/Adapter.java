// SPDX-License-Identifier: Apache-2.0
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** The adapter for jetcd. libraries.py describes the commands. */
public final class Adapter {
    private static Client client;
    private static long lease;
    private static ByteSequence lock;

    public static void main(String[] endpoints) throws Exception {
        var builder = Client.builder().endpoints(endpoints);
        var password = System.getenv("PASSWORD");
        if (password != null) {
            builder.user(ByteSequence.from("root", UTF_8)).password(ByteSequence.from(password, UTF_8));
        }
        var name = System.getenv("CERTIFICATE");
        if (name != null) {
            builder.authority("localhost").sslContext(tls -> tls.trustManager(new File(System.getenv("CA")))
                    .keyManager(new File(name + ".crt"), new File(name + ".key")));
        }
        client = builder.build();
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line; (line = input.readLine()) != null; ) {
            try {
                System.out.println("ok " + run(line.split(" ", -1)));
            } catch (ExecutionException e) {
                System.out.println("error " + e.getCause().toString().replace('\n', ' '));
            }
        }
    }

    private static String run(String[] words) throws ExecutionException, InterruptedException {
        var key = ByteSequence.from(words[1], UTF_8);
        var kv = client.getKVClient();
        switch (words[0]) {
            case "put" -> kv.put(key, ByteSequence.from(words[2], UTF_8)).get();
            case "get" -> {
                return kv.get(key, GetOption.builder().isPrefix(true).build()).get().getKvs().stream()
                        .map(pair -> pair.getValue().toString())
                        .collect(joining(" "));
            }
            case "delete" -> kv.delete(key, DeleteOption.builder().isPrefix(true).build()).get();
            case "watch" -> watch(key, Long.parseLong(words[2]), words[3].equals("1"));
            case "lease" -> {
                lease = keptLease(Long.parseLong(words[2]));
                kv.put(key, key, PutOption.builder().withLeaseId(lease).build()).get();
            }
            case "revoke" -> client.getLeaseClient().revoke(lease).get();
            case "lock" -> lock = client.getLockClient().lock(key, keptLease(60)).get().getKey();
            case "unlock" -> client.getLockClient().unlock(lock).get();
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        }
        return "";
    }

    private static long keptLease(long ttl) throws ExecutionException, InterruptedException {
        long id = client.getLeaseClient().grant(ttl).get().getID();
        client.getLeaseClient().keepAlive(id, Observers.observer(response -> {}));
        return id;
    }

    private static void watch(ByteSequence prefix, long revision, boolean previous) throws InterruptedException {
        var created = new CountDownLatch(1);
        Consumer<WatchResponse> print = response -> {
            created.countDown();
            for (var event : response.getEvents()) {
                var pair = event.getKeyValue();
                System.out.println("event " + pair.getModRevision() + " " + event.getEventType() + " " + pair.getKey()
                        + " " + pair.getValue() + " " + event.getPrevKV().getValue());
            }
        };
        var option = WatchOption.builder().isPrefix(true).withRevision(revision).withPrevKV(previous);
        Consumer<Throwable> report = e -> System.out.println("interrupted " + e.toString().replace('\n', ' '));
        client.getWatchClient().watch(prefix, option.withCreateNotify(true).build(), print, report);
        created.await();
    }
}
