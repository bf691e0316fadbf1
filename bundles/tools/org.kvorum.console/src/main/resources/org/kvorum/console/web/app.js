// SPDX-License-Identifier: Apache-2.0
import {html, nothing} from 'lit';
import {data, login, member} from './api.js';
import {Part, ask, tell} from './ui.js';

/** The pages, by the first part of the address after #. Each one is loaded when it is opened for the first time. */
const PAGES = {
  cluster: 'Cluster',
  keys: 'Keys',
  watch: 'Watch',
  performance: 'Performance',
  locks: 'Locks',
  users: 'Users',
  settings: 'Settings',
};

/** The modules of pages that other bundles bring. */
const MODULES = {};

class Console extends Part {
  static properties = {page: {state: true}, session: {state: true}};

  async start() {
    this.textContent = '';
    const theme = localStorage.getItem('kvorum-theme');
    if (theme) {
      document.documentElement.dataset.theme = theme;
    }
    this.page = this.current();
    const {signal} = this;
    window.addEventListener('hashchange', () => (this.page = this.current()), {signal});
    window.addEventListener('login-needed', () => this.declined || this.logIn(), {signal});
    window.addEventListener('keydown', event => this.shortcut(event), {signal});
    await this.identify();
  }

  async identify() {
    await this.run(async () => (this.session = await data('session')));
    this.extend();
    if (this.session?.authentication && !this.session.valid) {
      await this.logIn();
    }
  }

  /** Adds the pages of other bundles. */
  extend() {
    for (const {title, path} of this.session?.pages ?? []) {
      const name = `more-${path.split('/').at(-1)}`;
      PAGES[name] = title;
      MODULES[name] = `${path}/page.js`;
    }
    this.page = this.current();
  }

  current() {
    const name = location.hash.slice(1).split('/')[0];
    return name in PAGES ? name : 'cluster';
  }

  /** A digit opens a page, unless it is typed into a field, or a value is being edited. */
  shortcut(event) {
    const page = Object.keys(PAGES)[Number(event.key) - 1];
    const editing = document.querySelector('textarea');
    if (page && !editing && !event.ctrlKey && !event.metaKey && !event.altKey && !event.target.closest('input, textarea, select, dialog')) {
      location.hash = page;
    }
  }

  /**
   * Asks for a user until the login succeeds or is cancelled. The page stays as it is, with everything that was typed
   * into it.
   */
  async logIn() {
    if (this.asking) {
      return;
    }
    this.asking = true;
    for (let problem = ''; ; ) {
      const given = await ask(
        'Log in',
        html`<p>This cluster has users. Their permissions decide what you see here.</p>
          ${problem ? html`<p class="bad" role="alert">${problem}</p>` : ''}
          <label>User <input name="name" autocomplete="username" required autofocus></label>
          <label>Password <input name="password" type="password" autocomplete="current-password"></label>`,
        'Log in',
      );
      this.declined = !given;
      if (!given) {
        break;
      }
      try {
        login.token = '';
        login.token = (await member('auth/authenticate', given)).token;
        tell(`Logged in as ${given.name}`);
        const before = this.session?.valid;
        this.session = await data('session');
        if (!before) {
          // the page has shown nothing yet
          this.shown = undefined;
        }
        break;
      } catch (failure) {
        problem = failure.message;
      }
    }
    this.asking = false;
    this.requestUpdate();
  }

  logOut() {
    login.token = '';
    location.reload();
  }

  /** Switches between light and dark, for this browser. */
  theme() {
    const root = document.documentElement;
    const dark = matchMedia('(prefers-color-scheme: dark)').matches;
    const now = root.dataset.theme ?? (dark ? 'dark' : 'light');
    root.dataset.theme = now === 'dark' ? 'light' : 'dark';
    localStorage.setItem('kvorum-theme', root.dataset.theme);
    window.dispatchEvent(new Event('theme'));
  }

  view() {
    const name = `kvorum-${this.page}`;
    if (!customElements.get(name)) {
      import(MODULES[this.page] ?? `./${this.page}.js`).then(
        module => {
          if (module.default && !customElements.get(name)) {
            customElements.define(name, module.default);
          }
          this.failure = '';
          this.requestUpdate();
        },
        () => (this.failure = 'This page cannot be loaded: the member does not answer.'),
      );
      return html`<p class="quiet">Loading…</p>`;
    }
    if (this.shown?.localName !== name) {
      this.shown = document.createElement(name);
    }
    return this.shown;
  }

  render() {
    const user = this.session?.user;
    return html`<header class="bar">
        <strong class="brand">Kvorum</strong>
        <nav aria-label="Pages">
          ${Object.entries(PAGES).map(
            ([page, title], index) =>
              html`<a href="#${page}" title="Key ${index + 1}" aria-current=${this.page === page ? 'page' : nothing}>${title}</a>`,
          )}
        </nav>
        <button @click=${this.theme} aria-label="Switch between light and dark">◐</button>
        ${user
          ? html`<button @click=${this.logOut}>Log out ${user}</button>`
          : this.session?.authentication
            ? html`<button @click=${this.logIn}>Log in</button>`
            : ''}
      </header>
      <main>
        ${this.notice()}
        ${this.session?.gateway === false
          ? html`<p class="notice">The JSON gateway is off (--enable-grpc-gateway=false), so most pages do not work.</p>`
          : ''}
        ${this.view()}
      </main>`;
  }
}

customElements.define('kvorum-console', Console);
