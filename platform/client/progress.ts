import type { Share } from '@tradewind/chassis/share.ts';
import { createTimeLeft } from './time-left.ts';

/** The output for progress: a terminal, or any stream that takes text. */
export interface Screen {
  write(text: string): unknown;
  isTTY?: boolean | undefined;
  columns?: number | undefined;
}

/**
 * A progress display. On a terminal it rewrites one line, at most ten times a second; elsewhere it prints a line every
 * few seconds, and the last.
 */
export interface Progress {
  /** @param share adds the time left to the line, once the step has run for a second. */
  show(text: string, share?: Share): void;
  /** Prints a permanent line above the progress line. */
  say(text: string): void;
  end(): void;
}

const REWRITTEN_EVERY_MS = 100;
const EVERY_MS = 3_000;
/** The escape sequence that clears the current line before it is rewritten. */
export const CLEAR_LINE = '\r\u001b[K';

/** @param options with `keepsLast: false`, the last line does not stay, so short work leaves no output. */
export function createProgress(out: Screen, { keepsLast = true } = {}): Progress {
  const timeLeft = createTimeLeft();
  let shown = out.isTTY ? 0 : Date.now();
  let last = '';
  let written = '';
  return {
    show(text, share) {
      const left = timeLeft(share);
      last = out.columns
        ? (text.slice(0, out.columns - 1 - left.length) + left).slice(0, out.columns - 1)
        : text + left;
      if (last === written || Date.now() - shown < (out.isTTY ? REWRITTEN_EVERY_MS : EVERY_MS)) return;
      shown = Date.now();
      written = last;
      out.write(out.isTTY ? `${CLEAR_LINE}${last}` : `${last}\n`);
    },
    say(text) {
      out.write(out.isTTY ? `${CLEAR_LINE}${text}\n${last}` : `${text}\n`);
    },
    end() {
      if (out.isTTY && last) out.write(keepsLast ? `${CLEAR_LINE}${last}\n` : CLEAR_LINE);
      else if (keepsLast && last !== written) out.write(`${last}\n`);
      last = written = '';
    },
  };
}

/** Returns a function that shows a step of some work with its bar, and the time left. */
export function showSteps(progress: Progress): (doing: string, share?: Share) => void {
  return (doing, share) => progress.show(share ? `${doing} ${progressBar(share.done, share.of)}` : doing, share);
}

/** Formats a progress bar with counts, such as `[████····] 1,000/2,000`. */
export function progressBar(done: number, of: number): string {
  return `${progressBlocks(done, of)} ${done.toLocaleString('en')}/${of.toLocaleString('en')}`;
}

/** Formats a progress bar such as `[████····]`. It is full only when all is done. */
export function progressBlocks(done: number, of: number, width = 24): string {
  const filled = Math.min(width, Math.floor((done / Math.max(of, 1)) * width));
  return `[${'█'.repeat(filled)}${'·'.repeat(width - filled)}]`;
}
