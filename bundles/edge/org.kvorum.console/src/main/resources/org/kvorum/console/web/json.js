// SPDX-License-Identifier: Apache-2.0
// Reads JSON without rounding its numbers.

/** The indentation grows with the square of the depth. */
const DEPTH_MAX = 100;
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}:,]|[^\s[\]{}:,"]+/g;

/** Returns the object or the array in a text, or null. Long numbers are rounded. */
export function structure(text) {
  try {
    return /^\s*[[{]/.test(text) ? JSON.parse(text) : null;
  } catch {
    return null;
  }
}

/** Writes each element of valid JSON in a line, and changes no token. Returns null if it is nested too deeply. */
export function indented(text) {
  const tokens = text.match(TOKEN);
  let depth = 0;
  let written = '';
  const line = () => `\n${'  '.repeat(depth)}`;
  for (const [at, token] of tokens.entries()) {
    if (token === '{' || token === '[') {
      if (++depth > DEPTH_MAX) {
        return null;
      }
      written += tokens[at + 1] === '}' || tokens[at + 1] === ']' ? token : token + line();
    } else if (token === '}' || token === ']') {
      depth--;
      written += tokens[at - 1] === '{' || tokens[at - 1] === '[' ? token : line() + token;
    } else {
      written += token === ',' ? token + line() : token === ':' ? ': ' : token;
    }
  }
  return written;
}

/**
 * Returns the object or the array in a text, with long integers as BigInt. Returns null if there is none, if it is
 * nested too deeply, or if it has a number that cannot be kept.
 */
export function exactly(text) {
  if (!structure(text) || indented(text) === null) {
    return null;
  }
  let exact = true;
  const parsed = JSON.parse(text, (name, value, context) => {
    if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) {
      return value;
    }
    // older browsers give no context
    exact &&= context !== undefined && Number.isFinite(value);
    return exact && /^-?\d+$/.test(context.source) ? BigInt(context.source) : value;
  });
  return exact ? parsed : null;
}
