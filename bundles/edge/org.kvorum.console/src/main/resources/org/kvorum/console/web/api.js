// SPDX-License-Identifier: Apache-2.0
// Requests to the member: etcd's methods, and the data and actions of the console.
export * from './bytes.js';

const TOKEN = 'kvorum-token';
const UNAUTHORIZED = 401;
const NOT_FOUND = 404;
/** A member that hangs keeps its connections, so each request gives up after some time. */
const TIMEOUT_MILLIS = 60_000;
const UNREACHABLE = 'The member is unreachable.';

/** The errors of etcd that people meet, each with what to do. */
const ADVICE = [
  [/authentication failed/, 'Invalid user name or password.'],
  [/permission denied/, 'Permission denied. An administrator can grant your user a role that allows this.'],
  [/no leader/, 'The cluster has no leader. See the overview for the cause.'],
  [
    /timed out|deadline exceeded/,
    'The request timed out. If it was a change, check whether it took effect.',
  ],
  [/lease not found/, 'This lease has expired or was revoked.'],
  [/has been compacted/, 'This revision is compacted, so its values are no longer available.'],
  [/future revision/, 'This revision does not exist yet.'],
  [/space exceeded/, 'The database is full. Compact and defragment it, and then disarm the alarm.'],
  [/request is too large|larger than max/, 'The value is larger than the cluster allows (--max-request-bytes).'],
  [/in sync with leader/, 'The learner has not caught up yet. Try again shortly.'],
  [/unhealthy cluster|not enough started/, 'This change could cause quorum loss. Start the missing members first.'],
  [/root user does not/, 'First add the user root, and grant it the role root.'],
  [/invalid auth management/, 'The user root and its role cannot be removed while authentication is enabled.'],
  [/not supported for learner/, 'This member is a learner, and cannot do this. Open the console of a voter.'],
];

/** Returns the text of an error as a sentence, without the names of the protocol. */
export function sentence(error) {
  const technical = /^(rpc error: code = \w+ desc = |etcdserver: |mvcc: |auth: |context (?=deadline))+/;
  const advice = technical.test(error) && ADVICE.find(([pattern]) => pattern.test(error))?.[1];
  const text = advice || error.replace(technical, '').trim() || 'The member rejected the request';
  return text[0].toUpperCase() + text.slice(1) + (/[.?]$/.test(text) ? '' : '.');
}

/** A request has failed. The status is that of HTTP; 0 if there was no answer. */
export class Failure extends Error {
  constructor(message, status) {
    super(sentence(message));
    this.status = status;
  }

  /** Whether a change may have taken effect, and the same request may succeed later. */
  get transient() {
    return [0, 502, 503, 504].includes(this.status) || this.message.includes('timed out');
  }
}

/** The token of a login stays in this tab, and is sent in a header, so that no other site can use it. */
export const login = {
  get token() {
    return sessionStorage.getItem(TOKEN) ?? '';
  },
  set token(value) {
    sessionStorage.setItem(TOKEN, value);
  },
};

/** Waits for a step of a request, and names a lost connection as such. */
async function connected(step, signal) {
  try {
    return await step;
  } catch (failure) {
    const given = signal?.aborted && signal.reason.name !== 'TimeoutError';
    throw given ? failure : new Failure(UNREACHABLE, 0);
  }
}

/** Returns the failure for a reason that the member has given. Asks for a login if that would help. */
export function refusal(reason, status) {
  if (/user name is empty|invalid auth token|revision of auth store is old/.test(reason) || status === UNAUTHORIZED) {
    window.dispatchEvent(new Event('login-needed'));
    return new Failure('Your session has expired. Log in again.', UNAUTHORIZED);
  }
  return new Failure(reason, status);
}

async function call(path, options) {
  // Other sites cannot add a header without the consent of the member.
  const headers = {'Kvorum-Console': '1', ...(login.token && {Authorization: login.token}), ...options.headers};
  if (options.method === 'POST') {
    // Lets the member notice if the browser sends the request again.
    headers['Kvorum-Request'] = crypto.getRandomValues(new Uint32Array(3)).join('-');
  }
  const response = await connected(fetch(`/console/${path}`, {...options, headers}), options.signal);
  if (response.ok) {
    return response;
  }
  const text = (await connected(response.text(), options.signal)).trim();
  if (response.status === NOT_FOUND && text === '404 page not found') {
    throw new Failure('The console of this member has not started yet.', 503);
  }
  const json = response.headers.get('Content-Type')?.includes('json') ? JSON.parse(text) : {};
  throw refusal(json.message ?? json.error?.message ?? text, response.status);
}

const query = parameters => new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== undefined));

const within = (millis, signal) =>
  AbortSignal.any([Number.isFinite(millis) && AbortSignal.timeout(millis), signal].filter(Boolean));

/**
 * Reads data of the console. With the parameter `linearizable`, they include all acknowledged changes.
 * @param {string} name
 * @param {object} [parameters]
 * @param {AbortSignal} [given]
 * @param {number} [timeout]
 */
export async function data(name, parameters = {}, given = undefined, timeout = TIMEOUT_MILLIS) {
  const signal = within(timeout, given);
  return connected((await call(`data/${name}?${query(parameters)}`, {signal})).json(), signal);
}

/** Carries out an action of the console. Some take hours. */
export async function action(name, parameters = {}, signal = undefined) {
  return connected((await call(`action/${name}?${query(parameters)}`, {method: 'POST', signal})).json(), signal);
}

const post = (method, body, signal, headers = {}) =>
  call(`v3/${method}`, {
    method: 'POST',
    headers: {'Content-Type': 'application/json', ...headers},
    body: JSON.stringify(body),
    signal,
  });

/**
 * Calls a method of etcd, such as 'kv/range'.
 * @param {string} method
 * @param {object} [body]
 * @param {AbortSignal} [given]
 * @param {number} [timeout]
 */
export async function member(method, body = {}, given = undefined, timeout = TIMEOUT_MILLIS) {
  const signal = within(timeout, given);
  return connected((await post(method, body, signal)).json(), signal);
}

/** Calls a method of etcd with many answers, and yields each one. Gives up after `silence()` milliseconds. */
export async function* stream(method, body, given, {headers = {}, silence = () => Infinity} = {}) {
  const end = new AbortController();
  const signal = AbortSignal.any([end.signal, given].filter(Boolean));
  const inTime = step => {
    const giveUp = () => end.abort(new DOMException(UNREACHABLE, 'TimeoutError'));
    const timer = Number.isFinite(silence()) ? setTimeout(giveUp, silence()) : undefined;
    return step.finally(() => clearTimeout(timer));
  };
  try {
    const response = await inTime(post(method, body, signal, headers));
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = '', part; !(part = await inTime(connected(reader.read(), signal))).done; ) {
      const lines = (rest + part.value).split('\n');
      rest = lines.pop();
      for (const answer of lines.filter(line => line.trim()).map(line => JSON.parse(line))) {
        if (answer.error) {
          throw refusal(answer.error.message, answer.error.http_code);
        }
        yield answer.result;
      }
    }
  } finally {
    end.abort();
  }
}
