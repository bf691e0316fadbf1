// SPDX-License-Identifier: Apache-2.0
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/**
 * Relocates Bouncy Castle in a jar. Maven's Shade plugin cannot do that for a module, because it drops the module
 * descriptor, which lists the packages.
 */
final class Relocate extends Remapper {
    private static final String FROM = "org/bouncycastle/";
    private static final String TO = "org/kvorum/tls/shaded/bouncycastle/";

    private Relocate() {
        super(Opcodes.ASM9);
    }

    public static void main(String[] arguments) throws IOException {
        var jar = Path.of(arguments[0]);
        var relocated = Path.of(jar + ".new");
        try (var in = new ZipFile(jar.toFile())) {
            if (in.getEntry(FROM) == null) {
                return;
            }
            try (var out = new ZipOutputStream(Files.newOutputStream(relocated))) {
                new Relocate().copy(in, out);
            }
        }
        Files.move(relocated, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    private void copy(ZipFile in, ZipOutputStream out) throws IOException {
        for (var entry : Collections.list(in.entries())) {
            var content = in.getInputStream(entry).readAllBytes();
            if (entry.getName().endsWith(".class")) {
                var writer = new ClassWriter(0);
                new ClassReader(content).accept(new ClassRemapper(writer, this), 0);
                content = writer.toByteArray();
            }
            var renamed = new ZipEntry(map(entry.getName()));
            renamed.setTimeLocal(entry.getTimeLocal());
            out.putNextEntry(renamed);
            out.write(content);
        }
    }

    @Override
    public String map(String name) {
        return name.replace(FROM, TO);
    }

    @Override
    public String mapPackageName(String name) {
        return map(name);
    }

    /** Also renames the library's system properties, so that those of an application do not change our checks. */
    @Override
    public Object mapValue(Object value) {
        return value instanceof String text
                ? text.replace(FROM.replace('/', '.'), TO.replace('/', '.'))
                : super.mapValue(value);
    }
}
