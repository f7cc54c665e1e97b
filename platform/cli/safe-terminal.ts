import { CLEAR_LINE } from '@tradewind/client/progress.ts';
import { escapeControlsInLines } from '@tradewind/run/loader/escape-controls.ts';
import type { Terminal } from './terminal.ts';

/** Matches text in one of the six basic ANSI colours, if the colour is reset on the same line. */
// eslint-disable-next-line no-control-regex -- a colour is an escape sequence
const COLOURED = /(\u001b\[3[1-6]m)([^\u001b\n]*)(\u001b\[39m)/;

/**
 * Wraps a terminal so that all output is escaped, since names, reasons and keys are untrusted input. Only colours, on a
 * terminal that shows them, and the rewriting of a progress line pass through.
 */
export function toSafeTerminal(terminal: Terminal): Terminal {
  const { screen, colour } = terminal;
  const escape = colour ? escapeBetweenColours : escapeControlsInLines;
  return {
    ...terminal,
    out: (text) => terminal.out(escape(text)),
    err: (text) => terminal.err(escape(text)),
    screen: {
      isTTY: screen.isTTY,
      get columns() {
        return screen.columns;
      },
      write(text) {
        const clear = text.startsWith(CLEAR_LINE) ? CLEAR_LINE : '';
        return screen.write(clear + escape(text.slice(clear.length)));
      },
    },
  };
}

/**
 * Escapes text but keeps its colour codes. `split` yields plain text, a colour's start, coloured text and its end in
 * turn.
 */
function escapeBetweenColours(text: string): string {
  return text
    .split(COLOURED)
    .map((piece, at) => (at % 2 === 0 ? escapeControlsInLines(piece) : piece))
    .join('');
}
