// SPDX-License-Identifier: Apache-2.0
// The console's libraries come in Maven artifacts, where tsc does not see their types.
declare module '@codemirror/*';
declare module '@lezer/*';
declare module 'diff';
declare module 'lit';
declare module 'lit/*';
declare module 'uplot';
declare module 'yaml';
