// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.backup.format.ImageName;
import org.kvorum.backup.format.StoredImage;
import org.kvorum.backup.format.TimelineName;

final class RetentionPolicyTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final TimelineName TIMELINE = new TimelineName(START, 1, Timeline.Origin.NEW, "", 1);
    private static final BackupOptions DEFAULTS = BackupOptions.of(MemberSettings.DEFAULTS);
    private static final BackupOptions PROVING =
            BackupOptions.of(MemberSettings.DEFAULTS.with(Setting.BACKUP_VERIFY_INTERVAL, Duration.ofDays(1)));

    private static Instant at(long minute) {
        return START.plus(Duration.ofMinutes(minute));
    }

    private static StoredImage image(long minute, String... marks) {
        var name =
                new ImageName(new Position(minute, minute, at(minute)), at(minute), OptionalInt.empty(), 1, 1, false);
        return new StoredImage(TIMELINE, name, 1, List.of(marks));
    }

    private static List<Long> obsolete(List<StoredImage> images, long minute, BackupOptions options, boolean linked) {
        return new RetentionPolicy(images, at(minute), options)
                .obsolete((from, to) -> linked).stream()
                        .map(image -> image.at().index())
                        .toList();
    }

    @Test
    void keepsHoursForADayThenDaysForAWeekThenWeeksForAMonth() {
        var images = new ArrayList<StoredImage>();
        long end = Duration.ofDays(60).toMinutes();
        for (long minute = 0; minute <= end; minute += 60) {
            images.add(image(minute));
            images.removeAll(
                    new RetentionPolicy(List.copyOf(images), at(minute), DEFAULTS).obsolete((from, to) -> true));
        }
        var hours =
                images.stream().map(image -> (end - image.at().index()) / 60).toList();
        assertThat(hours)
                .startsWith(600L, 432L, 264L, 168L, 144L, 120L, 96L, 72L, 48L, 25L, 24L, 23L)
                .hasSize(9 + 26);
    }

    @Test
    void neverDeletesTheLastImagesOfAClusterThatWasOffForYears() {
        var images = List.of(image(0), image(60), image(120), image(180), image(240, StoredImage.EXCLUDED));
        assertThat(obsolete(images, 2_000_000, DEFAULTS, true)).containsExactly(0L);
    }

    @Test
    void deletesNothingThatARunningRestoreMayHaveChosen() {
        var images = LongStream.range(0, 12).mapToObj(i -> image(5 * i)).toList();
        assertThat(obsolete(images, 60, DEFAULTS, true)).isEmpty();
        assertThat(obsolete(images, 85, DEFAULTS, true)).containsExactly(5L, 10L);
    }

    private static StoredImage madeAt(long index, long minute) {
        var name = new ImageName(new Position(index, index, at(minute)), at(minute), OptionalInt.empty(), 1, 1, false);
        return new StoredImage(TIMELINE, name, 1, List.of());
    }

    @Test
    void imageFromAWrongClockIsAsYoungAsTheNextOne() {
        var ahead = List.of(image(0), madeAt(60, 1_000_000), image(120), image(9_990));
        assertThat(new RetentionPolicy(ahead, at(10_000), DEFAULTS).base()).contains(image(120));
        var behind = List.of(image(0), madeAt(9_900, -1_000_000), image(9_990));
        assertThat(new RetentionPolicy(behind, at(10_000), DEFAULTS).base()).contains(image(0));
    }

    @Test
    void keepsTheImageAfterAGap() {
        var images = LongStream.range(0, 12).mapToObj(i -> image(5 * i)).toList();
        assertThat(obsolete(images, 300, DEFAULTS, false)).isEmpty();
    }

    @Test
    void keepsTheLogSinceTheLastProof() {
        var proven = image(60, StoredImage.verifiedAt(at(61)));
        var images = List.of(image(0), proven, image(120), image(180));
        assertThat(new RetentionPolicy(images, at(10_000), DEFAULTS).base()).contains(image(180));
        assertThat(new RetentionPolicy(images, at(10_000), PROVING).base()).contains(proven);
        assertThat(new RetentionPolicy(List.of(image(0), image(60)), at(10_000), PROVING).base())
                .isEmpty();
    }
}
