# SPDX-License-Identifier: Apache-2.0
"""Compares two transcripts of one group."""

import difflib


def show(group, case, expected, actual, context, names):
    print(f"--- {group.name}/{case}")
    for line in difflib.unified_diff(expected, actual, *names, lineterm="", n=context):
        if not line.startswith(("---", "+++")):
            print("    " + line)


def report(group, theirs, ours, exceptions, args, names):
    """Prints the differences. Returns the names of the cases with differences."""
    different = set()
    lines = 0
    for (case, expected), (_, actual) in zip(theirs, ours):
        for exception in exceptions:
            expected, actual = exception.apply(expected), exception.apply(actual)
        lines += len(expected)
        if expected != actual:
            different.add(case)
            show(group, case, expected, actual, args.context, names)
        elif args.verbose:
            print(f"=== {group.name}/{case}")
            print("\n".join("    " + line for line in expected))
    print(f"{group.name}: {len(theirs)} cases, {lines} lines, {len(different)} cases differ", flush=True)
    return different
