// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AddressCheckTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "*.ns.svc.test, e0.headless.ns.svc.test., true",
        "*.ns.svc.test, e0.ns.svc.test, true",
        "*.ns.svc.test, ns.svc.test, false",
        "*.ns.svc.test, e0.otherns.svc.test, false",
        "*.NS.svc.test, e0.ns.svc.test, false",
        "e0.svc.test, e0.svc.test., true",
        "e0.svc.test, e1.svc.test., false"
    })
    void everyNameOfTheAddressCounts(String certified, String reverse, boolean accepted) {
        var certificate = TestCertificates.authority(directory, "ca")
                .issue("peer", certified)
                .certificate();
        var check = new AddressCheck(host -> List.of(), address -> Stream.of("another.test", reverse));
        assertThat(catchThrowable(() -> check.check(certificate, "10.0.0.1")) == null)
                .isEqualTo(accepted);
    }
}
