import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { createProgress, UserError, type CommandContext, type OperatorApi } from '@tradewind/cli/index.ts';
import { ErrorLog } from '@tradewind/importer/error-log.ts';
import type { Note } from '@tradewind/importer/read-history.ts';
import { Replay } from '@tradewind/importer/replay.ts';
import { formatNote, progressLine, readingLine, type ImportReport } from '@tradewind/importer/report.ts';
import { limitIn, type ImportOptions } from './import-options.ts';
import { openOrders } from './open-orders.ts';

const SHOW_EVERY_MS = 250;

/**
 * Imports the orders of a file.
 * @throws UserError if the file is invalid, or the platform has gone
 */
export async function importFile(
  name: string,
  options: ImportOptions,
  api: OperatorApi,
  context: CommandContext,
): Promise<ImportReport> {
  const creditLimit = limitIn(options);
  const file = await openOrders(name, options, (line) => context.err(line));
  const begun = Date.now();
  const stop = context.interrupted();
  stop.addEventListener('abort', () => api.stopRetrying());
  const shown = createProgress(context.screen);
  const log = new ErrorLog((text) => shown.say(text));
  const replay = new Replay({ ...options, creditLimit, api, stop, failed: (error) => log.add(error) });
  const line = progressLine(file.bytes, () => Date.now());
  const notes: Note[] = [];
  const noted = (note: Note) => {
    notes.push(note);
    shown.say(formatNote(note));
  };
  let complete = false;
  let surveyed = 0;
  const ticking = setInterval(
    () => shown.show(replay.done.rows > 0 ? line(replay.done) : readingLine(surveyed, file.bytes)),
    SHOW_EVERY_MS,
  );
  try {
    const orders = await file.read({ stop, noted, surveyed: (bytes) => (surveyed = bytes) });
    await replay.run(orders).catch((error: unknown) => {
      // After an interrupt during an outage there is no error to report: the next import repeats the last request.
      if (!stop.aborted) throw new UserError(`${errorMessage(error)}; run it again to go on`);
    });
    complete = !stop.aborted;
  } finally {
    await file.close();
    clearInterval(ticking);
    log.end();
    // The last progress line uses the file's size, since the byte count omits Windows line ends and empty lines.
    if (complete || replay.done.rows > 0) shown.show(line({ ...replay.done, ...(complete && { bytes: file.bytes }) }));
    shown.end();
  }
  const seconds = (Date.now() - begun) / 1_000;
  return { file: name, ...replay.done, seconds, resent: api.resent, errors: log.errors, notes, complete };
}
