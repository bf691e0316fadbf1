// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {address, refine} from './address.js';
import {MemberPage} from './memberpage.js';
import {badge, capital, choices, empty, panel, searchField} from './ui.js';

/** The settings with which a member runs. */
export default class Settings extends MemberPage {
  name = 'settings';
  renewal = 10_000;

  row(setting) {
    const value = text => (text === '' ? html`<span class="quiet">Not set</span>` : html`<code>${text}</code>`);
    return html`<div class="setting" data-setting=${setting.name}>
      <dt><code>--${setting.name}</code> ${setting.changed ? badge('info', 'Changed') : ''}
        <p class="quiet">${capital(setting.help)}</p></dt>
      <dd>${value(setting.value)}
        ${setting.changed ? html`<p class="quiet">Default: ${value(setting.default)}</p>` : ''}</dd>
    </div>`;
  }

  content({settings}) {
    const {search = '', only} = this.query;
    const matches = ({name, value, help}) => `--${name} ${value} ${help}`.toLowerCase().includes(search.toLowerCase());
    const groups = Map.groupBy(settings.filter(one => matches(one) && (one.changed || !only)), one => one.group);
    const link = (text, wanted) => [text, address('settings', {...this.query, only: wanted}), only === wanted];
    const changed = settings.filter(one => one.changed).length;
    return html`<div class="row">
        ${searchField('Search settings', search, text => refine('settings', {...this.query, search: text}))}
        ${choices('Which settings', [link(`All ${settings.length}`), link(`${changed} changed`, 'changed')])}
      </div>
      ${[...groups].map(([group, rows]) => panel(capital(group), html`<dl>${rows.map(row => this.row(row))}</dl>`))}
      ${groups.size ? '' : empty('search', 'No setting matches')}`;
  }

  render() {
    return this.page('Settings', 'The effective configuration of a member.');
  }
}
