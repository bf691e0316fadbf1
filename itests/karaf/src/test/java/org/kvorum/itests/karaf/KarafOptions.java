// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.karaf;

import static org.ops4j.pax.exam.CoreOptions.systemProperty;
import static org.ops4j.pax.exam.CoreOptions.systemTimeout;
import static org.ops4j.pax.exam.CoreOptions.vmOptions;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.configureConsole;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.editConfigurationFilePut;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.karafDistributionConfiguration;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.keepRuntimeFolder;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.logLevel;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.replaceConfigurationFile;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.itests.support.FreePorts;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.karaf.options.LogLevelOption.LogLevel;

/** Karaf with the settings of the page. Its directory and its log stay in {@code target/karaf}. */
final class KarafOptions {
    private static final String MAVEN = "etc/org.ops4j.pax.url.mvn.cfg";

    private KarafOptions() {}

    static Option[] all() throws IOException {
        var version = System.getProperty("karaf.version");
        var options = new ArrayList<>(List.of(
                karafDistributionConfiguration()
                        .frameworkUrl(Path.of("target/karaf.zip").toUri().toString())
                        .karafVersion(version)
                        .name("Apache Karaf")
                        .unpackDirectory(new File("target/karaf"))
                        .useDeployFolder(false),
                keepRuntimeFolder(),
                logLevel(LogLevel.INFO),
                systemTimeout(FeaturesIT.TIMEOUT.toMillis()),
                configureConsole().ignoreLocalConsole().ignoreRemoteShell(),
                // The features of the minimal distribution. More would hide a missing dependency.
                editConfigurationFilePut(
                        "etc/org.apache.karaf.features.cfg",
                        "featuresBoot",
                        "framework,feature,shell,log,jaas,ssh,bundle,config"),
                // Kvorum comes from this build, and all else from the local repository or from Maven Central.
                editConfigurationFilePut(
                        MAVEN,
                        "org.ops4j.pax.url.mvn.defaultRepositories",
                        "${karaf.home.uri}system@id=system@snapshots,"
                                + Path.of("target/repository").toUri() + "@id=built@snapshots"),
                editConfigurationFilePut(
                        MAVEN, "org.ops4j.pax.url.mvn.localRepository", System.getProperty("repository.local")),
                editConfigurationFilePut(MAVEN, "org.ops4j.pax.url.mvn.timeout", "60000"),
                editConfigurationFilePut("etc/config.properties", "felix.fileinstall.enableConfigSave", "false"),
                vmOptions(
                        "-XX:TieredStopAtLevel=1",
                        // what Karaf needs of the options in its start script
                        "--enable-native-access=ALL-UNNAMED",
                        "--add-opens=java.base/java.security=ALL-UNNAMED",
                        "--add-opens=java.base/java.net=ALL-UNNAMED",
                        "--add-opens=java.base/java.lang=ALL-UNNAMED",
                        "--add-opens=java.base/java.util=ALL-UNNAMED",
                        "--add-reads=java.xml=java.logging",
                        "--add-exports=java.base/org.apache.karaf.specs.locator=java.xml,ALL-UNNAMED",
                        "--patch-module=java.base=lib/endorsed/org.apache.karaf.specs.locator-" + version + ".jar",
                        "--patch-module=java.xml=lib/endorsed/org.apache.karaf.specs.java.xml-" + version + ".jar",
                        "-classpath",
                        "lib/jdk9plus/*" + File.pathSeparator + "lib/boot/*")));
        try (var files = Files.newDirectoryStream(Path.of(System.getProperty("root"), "distro/karaf/java-25/etc"))) {
            files.forEach(file -> options.add(replaceConfigurationFile("etc/" + file.getFileName(), file.toFile())));
        }
        var ports = FreePorts.of(Page.PORTS.size());
        for (int i = 0; i < ports.length; i++) {
            System.setProperty(Page.PORTS.get(i), String.valueOf(ports[i]));
        }
        for (var names : List.of(Page.PORTS, List.of("root", "kvorum.version"))) {
            names.forEach(name -> options.add(systemProperty(name).value(System.getProperty(name))));
        }
        Page.blocks("properties").get(0).lines().forEach(line -> {
            var setting = line.split("=", 2);
            options.add(editConfigurationFilePut("etc/system.properties", setting[0], setting[1]));
        });
        return options.toArray(Option[]::new);
    }
}
