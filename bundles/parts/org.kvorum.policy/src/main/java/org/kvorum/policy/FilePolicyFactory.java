// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthView;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.Environment;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.lease.LeaseView;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.StartException;
import org.kvorum.api.member.Usage;
import org.kvorum.api.policy.PolicyFactory;
import org.kvorum.api.policy.RequestPolicy;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.FileFailure;
import org.osgi.service.component.annotations.Component;

/** Opens policies that are read from the files in the settings. */
@Component
public final class FilePolicyFactory implements PolicyFactory {
    /** Called by the framework and by the service loader. */
    public FilePolicyFactory() {}

    @Override
    public RequestPolicy open(
            KvStore store,
            LeaseView lessor,
            AuthView auth,
            MemberSettings settings,
            Environment environment,
            Metrics metrics) {
        var accounts = new UsageAccounts(
                auth, lessor, store, environment.ticker(), metrics, settings.get(Setting.METRICS_WITH_NAMES));
        var limits = new LimitsFile(accounts::limit, environment);
        var file = settings.get(Setting.AUDIT_LOG);
        AuditPolicy rules;
        try {
            limits.open(settings.get(Setting.LIMITS_FILE));
            if (file.isEmpty()) {
                return new FilePolicy(accounts, limits, null);
            }
            rules = AuditPolicy.parse(settings.get(Setting.AUDIT_POLICY));
        } catch (IOException | UncheckedIOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
        try {
            return new FilePolicy(accounts, limits, new AuditLog(file, rules, auth, lessor, metrics, environment));
        } catch (IOException e) {
            throw new StartException("cannot write the audit log " + file + ": " + FileFailure.reason(e), e);
        }
    }

    private record FilePolicy(
            UsageAccounts accounts,
            LimitsFile limits,
            @Nullable AuditLog log) implements RequestPolicy {
        @Override
        public @Nullable Completion audit(AdmissionRequest request, Caller caller) {
            return log == null ? null : log.begin(request, caller);
        }

        @Override
        public @Nullable Completion charge(AdmissionRequest request, Caller caller) {
            return accounts.charge(request, caller);
        }

        @Override
        public boolean blocks() {
            return log != null && log.blocks();
        }

        @Override
        public WatchCount watchesOf(Caller caller) {
            return accounts.of(caller);
        }

        @Override
        public List<Usage> usage() {
            return accounts.usage();
        }

        @Override
        public void reconfigure(MemberSettings settings) {
            limits.change(settings.get(Setting.LIMITS_FILE));
        }

        @Override
        public void close() {
            limits.close();
            if (log != null) {
                log.close();
            }
        }
    }
}
