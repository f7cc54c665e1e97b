import { parseExactJson } from '@tradewind/messages/large-integers.ts';
import { readChunks, type Source } from '../../../spreadsheets/file/source.ts';
import { UserError } from '../../../terminal.ts';
import type { ReadingOptions } from '../options.ts';
import type { ImportRoute } from '../route/route.ts';
import { readConstants } from './constants.ts';
import { fillIn, toRow, UnreadableRow, type RowFile, type Values } from './row.ts';

/** Reads a file that has one JSON object on each line. Its values keep their types. @throws UserError */
export async function readJsonRows(source: Source, route: ImportRoute, options: ReadingOptions): Promise<RowFile> {
  if (options.column)
    throw new UserError('--column is for tables; in NDJSON, the fields must have the names of the route');
  const constants = readConstants(route.fields, options);
  const read = (text: string) => {
    const values = parseObject(text);
    for (const name of options.ignore ?? []) Reflect.deleteProperty(values, name);
    for (const [{ path }, value] of constants) fillIn(values, path, structuredClone(value));
    return values;
  };
  let count = 0;
  for await (const text of readLines(source)) if (text.trim() !== '') count += 1;
  return {
    count,
    async *read() {
      let line = 0;
      for await (const text of readLines(source)) {
        line += 1;
        if (text.trim() !== '') yield toRow(route, line, () => read(text.trim()));
      }
    },
  };
}

/** Splits a file into lines. `node:readline` would also split at U+2028, which a JSON string may contain. */
async function* readLines(source: Source): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of readChunks(source)) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split(/\r*\n|\r(?=[^\r])/);
    rest = lines.pop() ?? '';
    yield* lines;
  }
  yield rest;
}

function parseObject(text: string): Values {
  if (!text.startsWith('{')) throw new UnreadableRow('the line is not a JSON object');
  try {
    return parseExactJson(text) as Values;
  } catch (error) {
    throw new UnreadableRow(`the line is not JSON: ${(error as Error).message.replace(/ \(line .*\)$/, '')}`);
  }
}
