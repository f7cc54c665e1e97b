import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { findSource, type SourceMap } from './source-map.ts';

const FRAME = /(file:\/\/[^\s()]+\.mjs):(\d+):(\d+)/g;
/** amqplib takes a trace by this function whenever a channel closes, as in each start. Mapping it would take 0.1 s. */
const UNREPORTED = 'stackCapture';

/**
 * Prepares a process for the bundle in a folder.
 * @param folder the folder's URL
 * @param shared for the URL of each source file that other code may import, the URL of its bundled form
 */
export function prepareProcess(folder: string, shared: Record<string, string>): void {
  nameSourcesInStacks(folder);
  if (Object.keys(shared).length === 0) return;
  // A second copy of a module would have its own classes, and `instanceof Refusal` would fail.
  registerHooks({
    resolve(specifier, context, nextResolve) {
      const resolved = nextResolve(specifier, context);
      const url = shared[resolved.url];
      return url === undefined ? resolved : { url, format: 'module', shortCircuit: true };
    },
  });
}

/** Makes stack traces name source lines. Unlike `--enable-source-maps`, it reads a map only when a trace needs it. */
function nameSourcesInStacks(folder: string): void {
  const frames = new Map<string, string>();
  const toSource = (frame: string, file: string, line: string, column: string): string => {
    if (!file.startsWith(folder)) return frame;
    const known = frames.get(frame) ?? locate(file, Number(line), Number(column)) ?? frame;
    frames.set(frame, known);
    return known;
  };
  const format = Error.prepareStackTrace.bind(Error);
  Error.prepareStackTrace = (error, sites) => {
    const trace = String(format(error, sites));
    return sites[0]?.getFunctionName() === UNREPORTED ? trace : trace.replaceAll(FRAME, toSource);
  };
}

function locate(file: string, line: number, column: number): string | undefined {
  try {
    const map = JSON.parse(readFileSync(new URL(`${file}.map`), 'utf8')) as SourceMap;
    const found = findSource(map, { line, column });
    return found && `${new URL(found.source, file).href}:${found.line}:${found.column}`;
  } catch {
    // An exception here would replace the error that is being reported.
    return undefined;
  }
}
