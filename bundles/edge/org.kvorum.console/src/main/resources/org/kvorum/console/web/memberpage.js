// SPDX-License-Identifier: Apache-2.0
import {html, nothing} from 'lit';
import {address} from './address.js';
import {data} from './api.js';
import {state} from './state.js';
import {Part, choices, empty, heading} from './ui.js';

/**
 * A page about the `member` in its address, or else about this one. A subclass has the `name` of its address and its
 * data, the milliseconds of their `renewal`, and a method `content` that shows them.
 */
export class MemberPage extends Part {
  static properties = {answer: {state: true}};
  static follows = ['cluster'];

  /** The id of the member that is shown. */
  get member() {
    return this.query.member ?? state.session.member.id;
  }

  willUpdate(changed) {
    if (!this.hasUpdated || (changed.has('query') && changed.get('query').member !== this.query.member)) {
      this.follow();
    }
  }

  follow() {
    const {member} = this.query;
    this.answer = undefined;
    this.repeat(async signal => (this.answer = await data(this.name, {member}, signal)), this.renewal, this.again());
  }

  /** Shows the content below a heading, which has a link for each member. */
  page(title, text) {
    const members = state.cluster?.members.filter(one => one.name) ?? [];
    const link = ({id, name}) => [name, address(this.name, {...this.query, member: id}), id === this.member];
    const silent = empty('server', 'This member is unreachable', 'It is not running, has just started, or runs etcd.');
    return html`${heading(title, text, members.length > 1 ? choices('Member', members.map(link)) : nothing)}
      ${this.when(this.answer, answer => (answer.reachable ? this.content(answer) : silent))}`;
  }
}
