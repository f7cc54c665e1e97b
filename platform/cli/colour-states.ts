import { styleText } from 'node:util';
import type { Terminal } from './terminal.ts';

const COLOURS = {
  confirmed: 'green',
  ended: 'green',
  ready: 'green',
  done: 'green',
  cancelled: 'red',
  failed: 'red',
  'compensation-failed': 'red',
  unready: 'red',
  unreachable: 'red',
  hangs: 'red',
  'store-unavailable': 'red',
  'store-behind-log': 'red',
  'log-behind-store': 'red',
  'store-unchecked': 'red',
  'log-unavailable': 'red',
  'tasks-unavailable': 'red',
  placed: 'yellow',
  running: 'yellow',
  compensating: 'yellow',
} as const;

/** Colours the names of states in a text, if the terminal shows colours. */
export function colourStates({ colour }: Pick<Terminal, 'colour'>, text: string): string {
  if (!colour) return text;
  return text.replace(STATES, (state) =>
    styleText(COLOURS[state as keyof typeof COLOURS], state, { validateStream: false }),
  );
}

/** Matches state names as whole words only, so `order-confirmed` does not match. */
const STATES = new RegExp(`(?<![\\w-])(${Object.keys(COLOURS).join('|')})(?![\\w-])`, 'g');
