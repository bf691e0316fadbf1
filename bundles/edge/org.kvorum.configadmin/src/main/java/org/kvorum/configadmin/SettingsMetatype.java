// SPDX-License-Identifier: Apache-2.0
package org.kvorum.configadmin;

import org.jspecify.annotations.Nullable;
import org.kvorum.config.FlagSyntax;
import org.kvorum.settings.Setting;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.metatype.AttributeDefinition;
import org.osgi.service.metatype.MetaTypeProvider;
import org.osgi.service.metatype.ObjectClassDefinition;

/** Describes the settings of a member for tools, generated from the list of all flags. */
@Component(
        service = MetaTypeProvider.class,
        property = MetaTypeProvider.METATYPE_FACTORY_PID + "=" + MemberConfigurations.FACTORY_PID)
public final class SettingsMetatype implements MetaTypeProvider {
    @Override
    public ObjectClassDefinition getObjectClassDefinition(String id, @Nullable String locale) {
        if (!id.equals(MemberConfigurations.FACTORY_PID)) {
            throw new IllegalArgumentException("no description of " + id);
        }
        return new MemberObjectClass();
    }

    @Override
    @SuppressWarnings("NullAway") // the specification requires null for a description in one language
    public String[] getLocales() {
        return null;
    }

    private record MemberObjectClass() implements ObjectClassDefinition {
        @Override
        public String getName() {
            return "Kvorum member";
        }

        @Override
        public String getID() {
            return MemberConfigurations.FACTORY_PID;
        }

        @Override
        public String getDescription() {
            return "A cluster member in this OSGi framework. The settings are etcd's flags.";
        }

        /** All attributes are optional: a member keeps its start value for a setting without a value. */
        @Override
        public AttributeDefinition[] getAttributeDefinitions(int filter) {
            if (filter == REQUIRED) {
                return new AttributeDefinition[0];
            }
            return Setting.configurable().stream().map(SettingDefinition::new).toArray(AttributeDefinition[]::new);
        }

        @Override
        @SuppressWarnings("NullAway") // the specification requires null for no icon
        public java.io.InputStream getIcon(int size) {
            return null;
        }
    }

    private record SettingDefinition(Setting<?> setting) implements AttributeDefinition {
        @Override
        public String getName() {
            return setting.flag();
        }

        @Override
        public String getID() {
            return setting.flag();
        }

        @Override
        public String getDescription() {
            return setting.help() + (setting.isLive() ? " Can be changed at runtime." : "");
        }

        @Override
        public int getCardinality() {
            return 0;
        }

        /** Numbers and durations are strings, because they may be written in Go's syntax. */
        @Override
        public int getType() {
            return setting.type() == Setting.Type.BOOL ? BOOLEAN : STRING;
        }

        @Override
        @SuppressWarnings("NullAway") // the specification requires null if any value is allowed
        public String[] getOptionValues() {
            return setting.choices().isEmpty() ? null : setting.choices().toArray(String[]::new);
        }

        @Override
        @SuppressWarnings("NullAway") // the specification requires null if any value is allowed
        public String[] getOptionLabels() {
            return getOptionValues();
        }

        /** Returns "", which accepts any value; values are validated when they are applied. */
        @Override
        public String validate(String value) {
            return "";
        }

        @Override
        public String[] getDefaultValue() {
            return new String[] {FlagSyntax.defaultOf(setting)};
        }
    }
}
