// SPDX-License-Identifier: Apache-2.0
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.gaul.s3proxy.BlobStores;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.blobstore.BlobStore;

/**
 * Starts S3Proxy with the given properties file, and runs one operation at a time on its file system. Otherwise a
 * listing includes the temporary file of a running upload, which S3 never does.
 */
public final class AtomicS3Proxy {
    public static void main(String[] arguments) throws Exception {
        var properties = new Properties();
        try (var reader = Files.newBufferedReader(Path.of(arguments[0]))) {
            properties.load(reader);
        }
        var files = BlobStores.create("filesystem", properties);
        InvocationHandler serialized = (proxy, method, values) -> {
            synchronized (files) {
                try {
                    return method.invoke(files, values);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            }
        };
        var store = (BlobStore)
                Proxy.newProxyInstance(BlobStore.class.getClassLoader(), new Class<?>[] {BlobStore.class}, serialized);
        S3Proxy.Builder.fromProperties(properties).blobStore(store).build().start();
    }
}
