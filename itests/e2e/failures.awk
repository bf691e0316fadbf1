# SPDX-License-Identifier: Apache-2.0
# Prints the failures in the log of the Go test function "top", one in each line: the test or subtest, and the message.
# Go does not mark errors. So these are its failed assertions, its last message after them, and the stack of a panic.
# A test skips itself only if its own process has leaked a goroutine, so that is a failure too.

function endMessage() {
    if (message ~ /Error Trace:/) {
        print test, message
        explained[test]
        delete last[test]
    } else if (message != "" && message !~ /^logger\.go:/) {
        last[test] = message
    }
    message = ""
}

# Returns the line with single spaces, and without the directories of sources.
function compact() {
    $1 = $1
    gsub(/\/[^ ]*@v[^ ]*\//, "")
    return $0
}

BEGIN { bad[top] }
/^        / { if (message != "") message = message " " compact(); next }
{ endMessage() }
/^    [^ ]+\.go:[0-9]+: / { message = compact(); next }
/^=== (RUN|NAME|CONT) / { test = $3 == "" ? top : $3 }
/^=== RUN / { bad[$3] }
/^ *--- PASS: / { delete bad[$3] }
/^ *--- FAIL: / { ended[$3] }
/^panic: / { panic = $0 }
panic != "" && /^\t.*_test\.go:/ { $0 = $1; panic = panic " " compact() }

END {
    endMessage()
    for (name in bad) for (outer = name; sub("/[^/]*$", "", outer);) parent[outer]
    for (name in bad) {
        if (name in parent) continue
        if (panic != "" && !(name in ended)) {
            print name, panic
            panic = ""
        } else if (name in last || !(name in explained)) print name, last[name]
    }
    if (panic != "") print top, panic
}
