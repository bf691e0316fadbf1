// SPDX-License-Identifier: Apache-2.0
// Requests to the member: the JSON gateway, and the data of the console. The token of a login is in a header, so no
// other site can use it.

const TOKEN = 'kvorum-token';

export class Failure extends Error {
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

export const login = {
  get token() {
    return sessionStorage.getItem(TOKEN) ?? '';
  },
  set token(value) {
    sessionStorage.setItem(TOKEN, value);
  },
};

async function call(path, options) {
  const headers = new Headers(options.headers);
  if (login.token) {
    headers.set('Authorization', login.token);
  }
  let response;
  try {
    response = await fetch(path, {...options, headers});
  } catch (failure) {
    if (options.signal?.aborted) {
      throw failure;
    }
    throw new Failure('The member does not answer.', 0);
  }
  if (response.ok) {
    return response;
  }
  const text = await response.text();
  let reason = text.trim();
  try {
    const json = JSON.parse(text);
    reason = json.message ?? json.error?.message ?? reason;
  } catch {
    // plain text
  }
  // the gateway answers a request without a valid token with other codes
  if (response.status === 401 || /user name is empty|invalid auth token/.test(reason)) {
    window.dispatchEvent(new Event('login-needed'));
  }
  throw new Failure(reason, response.status);
}

/** Reads data of the console. */
export async function data(name, parameters = {}, signal = undefined) {
  return (await call(`data/${name}?${new URLSearchParams(parameters)}`, {signal})).json();
}

const post = (method, body, signal) =>
  call(`/v3/${method}`, {
    method: 'POST',
    headers: {'Content-Type': 'application/json'},
    body: JSON.stringify(body),
    signal,
  });

/** Calls a method of etcd, such as 'kv/range'. */
export async function member(method, body = {}, signal = undefined) {
  return (await post(method, body, signal)).json();
}

/** Calls a method of etcd with many answers, and yields each one. */
export async function* stream(method, body, signal) {
  const reader = (await post(method, body, signal)).body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const {done, value} = await reader.read();
    if (done) {
      return;
    }
    const lines = (rest + value).split('\n');
    rest = lines.pop();
    for (const line of lines.filter(line => line.trim())) {
      const answer = JSON.parse(line);
      if (answer.error) {
        throw new Failure(answer.error.message, answer.error.http_code);
      }
      yield answer.result;
    }
  }
}

// ------------------------------------------------------------ byte strings

const utf8 = new TextEncoder();

/** Decodes base64, also in the form for URLs. */
export function decode(text = '') {
  const binary = atob(text.replaceAll('-', '+').replaceAll('_', '/'));
  return Uint8Array.from(binary, character => character.charCodeAt(0));
}

/** Encodes bytes, or a text in UTF-8, as base64. */
export function encode(value) {
  const bytes = typeof value === 'string' ? utf8.encode(value) : value;
  let binary = '';
  for (let at = 0; at < bytes.length; at += 0x8000) {
    binary += String.fromCharCode(...bytes.subarray(at, at + 0x8000));
  }
  return btoa(binary);
}

/** Encodes for a URL. */
export const encodeForUrl = value =>
  encode(value).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');

/** Returns bytes as text; those that are not text as escape sequences. */
export function show(bytes) {
  try {
    const text = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes);
    if (!/[\u0000-\u001f\u007f]/.test(text)) {
      return text;
    }
  } catch {
    // not text
  }
  return [...bytes]
    .map(byte => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`))
    .join('');
}

/** Reads a key that a person has typed: text, and bytes as \\x00, in the form of `show`. */
export function read(text) {
  const parts = text.split(/(\\x[0-9a-f]{2})/i);
  return Uint8Array.from(parts.flatMap((part, index) => (index % 2 ? [parseInt(part.slice(2), 16)] : [...utf8.encode(part)])));
}

/** Returns the first key after all keys with a prefix. */
export function prefixEnd(prefix) {
  const end = [...prefix];
  while (end.length && end.at(-1) === 255) {
    end.pop();
  }
  if (!end.length) {
    return new Uint8Array(1);
  }
  end[end.length - 1]++;
  return Uint8Array.from(end);
}

/** Converts an id from hexadecimal, as people see it, to decimal, as the gateway needs it. */
export const decimal = hex => BigInt(`0x${hex}`).toString();
