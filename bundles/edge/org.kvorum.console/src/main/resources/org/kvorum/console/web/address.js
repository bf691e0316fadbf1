// SPDX-License-Identifier: Apache-2.0
// Everything has an address of the form #/page?name=value, so that links and the browser's history work.

/** Returns the address of a page. Leaves out empty parameters. */
export function address(page, parameters = {}) {
  const query = Object.entries(parameters)
    .filter(([, value]) => value !== undefined && value !== '')
    .map(([name, value]) => `${name}=${encodeURIComponent(value).replaceAll('%2F', '/').replaceAll('%3A', ':')}`);
  return `#/${page}${query.length ? '?' : ''}${query.join('&')}`;
}

/** People type keys into addresses: so + is no space, and a single % is itself. */
function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Returns the page and the parameters of an address. */
export function parse(hash) {
  const [, page, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(hash);
  const pairs = query.split('&').filter(Boolean).map(pair => /^([^=]*)=?(.*)$/s.exec(pair));
  return {page, query: Object.fromEntries(pairs.map(([, name, value]) => [name, decoded(value)]))};
}

/** Opens a page. */
export function go(page, parameters) {
  location.hash = address(page, parameters);
}

/**
 * The same without an entry in the history, for fields that change while one types. The page gets the address at once,
 * because it would otherwise overwrite the characters that are typed meanwhile.
 */
export function refine(page, parameters) {
  history.replaceState(null, '', address(page, parameters));
  window.dispatchEvent(new Event('hashchange'));
}
