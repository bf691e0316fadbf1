// SPDX-License-Identifier: Apache-2.0

// Records what Go makes of the inputs of GoDurationTest. In this directory: go run durations.go
package main

import (
	"fmt"
	"math"
	"math/rand"
	"os"
	"runtime"
	"strings"
	"time"
)

func texts() []string {
	all := []string{"", "0", "+0", "-0", "00", "0.0", "+", "47", "8m47", "ms", ".h", "6h.m", "--6h", "+-6h", "6h-7m",
		"6..7h", "6.7.8h", " 6h", "6h ", "6 h", "6H", "6w", "6sec", "6e2s", "0x6s", "6_0s", "6,7s", "P6D", "٦s", "6č",
		"6\th", "6\"h", "6\\h", "6🕑", "6\uFFFDh", strings.Repeat("0", 30) + "6h", strings.Repeat("7", 30) + "ns"}
	units := []string{"ns", "us", "\u00b5s", "\u03bcs", "ms", "s", "m", "h"}
	for _, unit := range units {
		// Both ends of the range: overflow in the product, and in the sum.
		size, _ := time.ParseDuration("1" + unit)
		whole := uint64(math.MaxInt64/size) - 7
		rest := math.MaxInt64 - whole*uint64(size)
		all = append(all, fmt.Sprint("+0", whole+7, unit), fmt.Sprint("+0", whole+8, unit),
			fmt.Sprint("-0", whole+8, unit),
			fmt.Sprint(whole, unit, rest, "ns"), fmt.Sprint(whole, unit, rest+1, "ns"),
			fmt.Sprint("-", whole, unit, rest+1, "ns"), fmt.Sprint("-", whole, unit, rest+2, "ns"))
	}
	for last := 7; last <= 9; last++ { // overflow in the fraction
		all = append(all, fmt.Sprint("9223372036.85477580", last, "s"), fmt.Sprint("-9223372036.85477580", last, "s"))
	}
	for _, digits := range []int{9, 16, 18, 19, 20, 40} { // rounding
		all = append(all, "0.1"+strings.Repeat("6", digits-1)+"m", "2."+strings.Repeat("9", digits)+"h")
	}
	random := rand.New(rand.NewSource(1))
	oneOf := func(choices ...string) string { return choices[random.Intn(len(choices))] }
	for range 40 {
		text := oneOf("", "", "+", "-")
		for range 1 + random.Intn(3) {
			a, b := fmt.Sprint(random.Intn(900)), fmt.Sprint(random.Intn(90000))
			text += oneOf(a, a+".", "."+b, a+"."+b, a+".00"+b+"0") + oneOf(units...)
		}
		all = append(all, text)
	}
	return all
}

func durations() []time.Duration {
	all := []time.Duration{0, 1, -7, math.MaxInt64, math.MinInt64}
	for _, unit := range []time.Duration{time.Microsecond, time.Millisecond, time.Second, time.Minute, time.Hour} {
		all = append(all, unit-1, unit, unit+1, 70*unit, 29*unit/4, 307*unit/100, -38*unit/7)
	}
	return all
}

func write(name, content string) {
	if err := os.WriteFile("../resources/org/kvorum/text/"+name, []byte(content), 0o644); err != nil {
		panic(err)
	}
}

func main() {
	origin := "; written by src/test/go/durations.go with " + runtime.Version() + "\n"
	parsed, printed := "# text, nanoseconds or error"+origin, "# nanoseconds, text"+origin
	for _, text := range texts() {
		if duration, err := time.ParseDuration(text); err != nil {
			parsed += fmt.Sprintf("'%s', '%s'\n", text, err)
		} else {
			parsed += fmt.Sprintf("'%s', %d\n", text, duration)
		}
	}
	for _, duration := range durations() {
		printed += fmt.Sprintf("%d, %s\n", duration, duration)
	}
	write("parsed.csv", parsed)
	write("printed.csv", printed)
}
