// SPDX-License-Identifier: Apache-2.0
// The frame around the pages: the menu, the login, and the facts that all pages share.
import {html, nothing} from 'lit';
import {address, go, parse} from './address.js';
import {action, data, login, member} from './api.js';
import {jobNotice} from './jobs.js';
import {endLogin, forgetUser, may, publish, state} from './state.js';
import {Part, ask, count, empty, failed, fieldsOf, icon, iconButton, loading, notice, tell} from './ui.js';
import {isOutdated, verdictOf} from './verdict.js';

/** The module of a page has its name, and is not loaded before the first paint. It exports the class of the page. */
const PAGES = [
  {group: 'Cluster', name: 'overview', title: 'Overview', icon: 'heart-pulse'},
  {group: 'Cluster', name: 'members', title: 'Members', icon: 'server'},
  {group: 'Cluster', name: 'performance', title: 'Performance', icon: 'chart-line'},
  {group: 'Cluster', name: 'backups', title: 'Backups', icon: 'archive', root: true},
  {group: 'Data', name: 'keys', title: 'Keys', icon: 'key-round'},
  {group: 'Data', name: 'watch', title: 'Watch', icon: 'radio'},
  {group: 'Data', name: 'leases', title: 'Leases', icon: 'timer'},
  {group: 'Data', name: 'locks', title: 'Locks', icon: 'lock'},
  {group: 'Administration', name: 'users', title: 'Users', icon: 'users', root: true},
  {group: 'Administration', name: 'platform', title: 'Platform', icon: 'blocks', root: true},
  {group: 'Administration', name: 'settings', title: 'Settings', icon: 'sliders-horizontal', root: true},
];

const HEALTH_MILLIS = 2000;
const SESSION_MILLIS = 3000;
/** A member that takes longer to name the user counts as gone. */
const TIMEOUT_MILLIS = 8000;
const PREFETCH_MILLIS = 3000;
const REVISION = /^[1-9]\d{0,15}$/;
const THEME = 'kvorum-theme';

class Console extends Part {
  static properties = {route: {state: true}, menu: {state: true}, switching: {state: true}};
  static follows = ['session', 'cluster', 'health', 'lost', 'drafts', 'jobs', 'messages', 'theme'];

  /** The element of the page that is open. */
  #shown;
  /** The names of the pages whose module has failed to load. */
  #broken = new Set();
  /** The login form, while it is shown. */
  #form;

  start() {
    this.textContent = '';
    const dark = matchMedia('(prefers-color-scheme: dark)');
    const paint = () => this.paint(localStorage.getItem(THEME) ?? (dark.matches ? 'dark' : 'light'));
    dark.addEventListener('change', paint);
    paint();
    this.route = parse(location.hash);
    window.addEventListener('hashchange', () => {
      this.route = parse(location.hash);
      this.menu = false;
    });
    window.addEventListener('login-needed', () => this.run(() => this.identify(true)));
    window.addEventListener('keydown', event => this.shortcut(event));
    window.addEventListener('beforeunload', event => (state.drafts.size || state.jobs.size) && event.preventDefault());
    this.repeat(() => this.probe(), SESSION_MILLIS);
    // A browser does not try again to load a module, and the member may be gone when its page is opened.
    setTimeout(() => PAGES.forEach(page => this.load(page)), PREFETCH_MILLIS);
  }

  async probe() {
    try {
      await this.identify();
    } catch (failure) {
      publish('cluster', undefined);
      publish('health', undefined);
      this.follow();
      throw failure;
    }
  }

  /** An outdated JWT is kept until a request is `refused`, or each change of a user would need a login. */
  async identify(refused = false) {
    const {token} = login;
    let session = await data('session', {}, undefined, TIMEOUT_MILLIS);
    const outdated = refused && session.outdated;
    if (token !== login.token) {
      // The answer is for the user before a login.
      return;
    }
    if (outdated) {
      // It can still manage users. If this fails, it expires by itself.
      action('logout', {}, AbortSignal.timeout(TIMEOUT_MILLIS)).catch(() => {});
    }
    if ((!session.valid || outdated) && login.token) {
      // Without the old token, a certificate may name a user.
      login.token = '';
      session = await data('session');
    }
    delete session.outdated;
    if (JSON.stringify(session) !== JSON.stringify(state.session)) {
      publish('session', session);
      // If a login has expired, a certificate must not take over and discard its edits unasked.
      this.switching = session.byCertificate && this.isNewUser && state.drafts.size > 0;
      session.valid && !this.switching ? this.admit() : endLogin();
      this.#shown = undefined;
      this.follow();
    }
  }

  get isNewUser() {
    return Boolean(state.session.user && state.owner) && state.session.user !== state.owner;
  }

  /** Shows the pages to the user of the session. */
  admit() {
    if (this.isNewUser) {
      forgetUser();
      this.follow();
    }
    state.owner = state.session.user || state.owner;
    this.switching = false;
  }

  /** Reads the shared facts for the current user. Facts that cannot be renewed are not shown as if they were true. */
  follow() {
    const signal = this.again();
    const renew = (name, parameters) => async request => {
      try {
        publish(name, await data(name, parameters(), request));
        if (isOutdated(state)) {
          publish('health', undefined);
        }
      } catch (failure) {
        if (!request.aborted) {
          publish(name, undefined);
        }
        throw failure;
      }
    };
    if (state.session?.valid) {
      this.repeat(renew('cluster', () => ({seen: state.cluster?.tag})), 0, signal);
      this.repeat(renew('health', () => ({})), HEALTH_MILLIS, signal);
    }
  }

  /** The built-in pages, and those of other bundles. */
  get pages() {
    const more = (state.session?.pages ?? []).map(({title, path}) => ({
      group: 'More',
      name: `more-${path.split('/').at(-1).toLowerCase()}`,
      title,
      icon: 'blocks',
      module: `${path}/page.js`,
    }));
    return [...PAGES, ...more];
  }

  get page() {
    return this.pages.find(({name}) => name === (this.route.page || 'overview'));
  }

  /** The key / leads to the search for keys, unless it is typed into a field. */
  shortcut(event) {
    if (event.key === '/' && !event.target.closest('input, select, dialog, kvorum-editor')) {
      event.preventDefault();
      const search = this.querySelector('[type=search]');
      search ? search.focus() : go('keys');
    }
  }

  logIn(event) {
    const given = fieldsOf(event);
    this.run(async () => {
      login.token = '';
      login.token = (await member('auth/authenticate', given)).token;
      await this.identify();
    });
  }

  async logOut() {
    const edits = count(state.drafts.size, 'unsaved edit');
    const content = html`<p>Discards ${edits}: ${[...state.drafts.keys()].join(', ')}</p>`;
    if (state.drafts.size && !(await ask({title: 'Log out', content, action: 'Log out', danger: true}))) {
      return;
    }
    const ending = action('logout', {}, AbortSignal.timeout(TIMEOUT_MILLIS));
    // The tab is cleared at once, whatever the member does.
    login.token = '';
    forgetUser();
    publish('session', {...state.session, valid: false, user: '', certificate: ''});
    this.follow();
    const valid = where =>
      tell(`Your token may stay valid on ${where} until it expires or your password changes.`, true);
    try {
      const {remained} = await ending;
      remained.length && valid(remained.join(', '));
    } catch (failure) {
      failure.status === 401 || valid('the members');
    }
    this.run(() => this.identify());
  }

  paint(theme) {
    document.documentElement.dataset.theme = theme;
    publish('theme', theme);
  }

  switchTheme() {
    this.paint(state.theme === 'dark' ? 'light' : 'dark');
    localStorage.setItem(THEME, state.theme);
  }

  loginForm() {
    const {member, certificate, valid} = state.session;
    return html`<main class="login">
      <form class="panel" @submit=${this.logIn}>
        <img src="icon.svg" alt="">
        <h1>Log in to Kvorum</h1>
        <p class="quiet">
          ${certificate && !valid
            ? `Your certificate names ${certificate}, which is not a user of this cluster.`
            : `This is the console of ${member.name}. Your permissions determine what it shows.`}
          ${state.drafts.size ? `Unsaved edits are kept${state.owner ? ` if ${state.owner} logs in again` : ''}.` : ''}
        </p>
        <label>User <input name="name" autocomplete="username" required autofocus></label>
        <label>Password <input name="password" type="password" autocomplete="current-password"></label>
        ${this.failure || this.lost ? notice('bad', this.failure || this.lost) : ''}
        <button class="main" ?disabled=${this.busy}>Log in</button>
        ${valid ? html`<button type="button" @click=${this.admit}>Cancel</button>` : ''}
      </form>
    </main>`;
  }

  content() {
    const {page} = this;
    if (!page || (page.root && !may.administer)) {
      return html`<h1>${page?.title ?? 'Not found'}</h1>
        ${page
          ? empty('lock', 'Only for administrators', 'This page needs the role root.')
          : empty('circle-help', 'Page not found', 'Choose one from the menu.')}`;
    }
    const {revision, from, until} = this.route.query;
    const wrong = [revision, from, until].find(text => text && !REVISION.test(text));
    if (wrong) {
      return html`<h1>${page.title}</h1>${failed(`Invalid revision ${wrong} in the URL. Use a positive integer.`)}`;
    }
    const tag = `kvorum-${page.name}`;
    if (!customElements.get(tag)) {
      if (this.#broken.has(page.name)) {
        return failed('The page could not be loaded. Reload it when the member is running.');
      }
      this.load(page);
      return loading();
    }
    // A page that has left the document has ended its requests.
    if (this.#shown?.localName !== tag || this.#shown.signal?.aborted) {
      this.#shown = document.createElement(tag);
      window.scrollTo(0, 0);
    }
    this.#shown.query = this.route.query;
    return this.#shown;
  }

  async load({name, module = `./${name}.js`}) {
    try {
      const page = (await import(module)).default;
      if (!customElements.get(`kvorum-${name}`)) {
        customElements.define(`kvorum-${name}`, page);
      }
    } catch (failure) {
      console.error(failure);
      this.#broken.add(name);
    }
    this.requestUpdate();
  }

  links() {
    const groups = Map.groupBy(this.pages.filter(page => !page.root || may.administer), page => page.group);
    const link = page =>
      html`<a href=${address(page.name)} aria-current=${page.name === this.page?.name ? 'page' : nothing}>
        ${icon(page.icon)}${page.title}
      </a>`;
    return [...groups].map(([group, pages]) => html`<p>${group}</p>${pages.map(link)}`);
  }

  account() {
    const {user, byCertificate, member} = state.session;
    return html`<div class="account">
      <span><strong>${user || member.name}</strong>${user ? `on ${member.name}` : 'this member'}</span>
      ${iconButton(state.theme === 'dark' ? 'sun' : 'moon', 'Switch between light and dark', this.switchTheme)}
      ${user && byCertificate ? iconButton('log-in', 'Log in as another user', () => (this.switching = true)) : ''}
      ${user && !byCertificate ? iconButton('log-out', 'Log out', this.logOut) : ''}
    </div>`;
  }

  /** Says when this member cannot show the present state. */
  limits() {
    const {leader, members, self} = state.cluster ?? {};
    if (members && !leader) {
      return notice('bad', 'This member has no leader, so the keys, leases and locks that it shows may be stale.');
    }
    return members?.find(one => one.id === self)?.learner
      ? notice('warn', 'This member is a learner. For values, users and actions, open the console of a voter.')
      : '';
  }

  /** Leads back to the edits that are not on this page. */
  drafts() {
    const open = this.route.page === 'keys' && !this.route.query.revision && this.route.query.key;
    const back = key => html`<a class="button" href=${address('keys', {key})}>Continue editing</a>`;
    return [...state.drafts.keys()]
      .filter(key => key !== open)
      .map(key => notice('warn', html`Your edit of <code>${key}</code> is not saved yet.`, back(key)));
  }

  updated(changed) {
    if (changed.has('lost')) {
      publish('lost', Boolean(this.lost));
    }
    const form = this.querySelector('.login');
    if (form && form !== this.#form) {
      form.querySelector('input').focus();
    }
    this.#form = form;
    document.title = [!form && this.route.query.key, this.page?.title, 'Kvorum'].filter(Boolean).join(' · ');
  }

  render() {
    const {session} = state;
    const toast = ({text, failed, dismiss}) => html`<p>${text}${failed ? iconButton('x', 'Dismiss', dismiss) : ''}</p>`;
    return html`${session && (!session.valid || this.switching) ? this.loginForm() : this.frame()}
      <div class="toasts" role="status">${state.messages.map(toast)}</div>
      <!-- loads the icons of errors while the member is still reachable -->
      <span class="unseen">${icon('circle-alert')}${icon('x')}</span>`;
  }

  frame() {
    const {session} = state;
    const verdict = verdictOf(state);
    return html`<header class="side ${this.menu ? 'open' : ''}">
        <a class="brand" href="#/"><img src="icon.svg" alt="">Kvorum</a>
        <a class="verdict ${verdict.tone}" href="#/"><span class="dot"></span>${verdict.word}</a>
        <button class="plain menu" aria-label="Menu" aria-expanded=${Boolean(this.menu)}
          @click=${() => (this.menu = !this.menu)}>${icon(this.menu ? 'x' : 'menu')}</button>
        ${session ? html`<nav aria-label="Pages">${this.links()}</nav>${this.account()}` : ''}
      </header>
      <main>${this.when(session, () =>
        html`${this.limits()}${this.drafts()}${[...state.jobs].map(jobNotice)}${this.content()}`)}</main>`;
  }
}

customElements.define('kvorum-console', Console);
