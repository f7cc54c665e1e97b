import { createInterface } from 'node:readline';
import { PostgresClient } from '@tradewind/chassis/postgres/client.ts';
import { formatCount } from '../../number-format.ts';
import { formatTable } from '../../table.ts';
import { firstLine, writeResult, type Terminal } from '../../terminal.ts';

const TABLES = `select table_schema || '.' || table_name as name from information_schema.tables
  where table_schema not in ('pg_catalog', 'information_schema') order by 1;`;
/** A table shows each value as PostgreSQL writes it. */
const AS_TEXT = { getTypeParser: () => String };

interface Session {
  url: string;
  service: string;
  /** Without it, statements are read from the standard input. */
  statement: string | undefined;
  json: true | undefined;
}

/** Runs statements, and prints their results. @throws the error of a statement, unless a person types them */
export async function runSql({ url, service, statement, json }: Session, terminal: Terminal): Promise<void> {
  const client = new PostgresClient({ url, queryTimeoutMs: 0, ...(!json && { types: AS_TEXT }) });
  // A broken connection also fails the next statement.
  client.on('error', () => undefined);
  const run = async (given: string) => {
    const text = given.trim() === '\\d' ? TABLES : given;
    // The driver gives a list of results for several statements.
    for (const { command, rowCount, fields, rows } of [
      await client.query<unknown[]>({ text, rowMode: 'array' }),
    ].flat()) {
      const names = fields.map(({ name }) => name);
      const objects = rows.map((row) => Object.fromEntries(names.map((name, at) => [name, row[at]])));
      writeResult(terminal, json, objects, () =>
        names.length === 0
          ? `${command ?? ''} ${rowCount ?? ''}`.trim()
          : `${formatTable(
              names,
              rows.map((row) => row.map(String)),
            )}\n(${formatCount(rows.length, 'row')})`,
      );
    }
  };
  await client.connect();
  try {
    if (statement !== undefined) return await run(statement);
    for await (const each of readStatements(service))
      await run(each).catch((error: unknown) =>
        process.stdin.isTTY ? terminal.err(firstLine(error)) : Promise.reject(error),
      );
  } finally {
    await client.end();
  }
}

async function* readStatements(service: string): AsyncGenerator<string> {
  const lines = createInterface({ input: process.stdin, ...(process.stdin.isTTY && { output: process.stderr }) });
  let [text, isOpen] = ['', true];
  lines.once('close', () => (isOpen = false));
  const prompt = () => {
    lines.setPrompt(`${service}${text ? '…' : '>'} `);
    if (isOpen) lines.prompt();
  };
  try {
    prompt();
    for await (const line of lines) {
      if (line.trim() === '\\q') return;
      text = `${text}${line}\n`.trimStart();
      if (isComplete(text)) {
        yield text;
        text = '';
      }
      prompt();
    }
    if (text) yield text;
  } finally {
    lines.close();
  }
}

/** Matches comments and quoted texts, in which a semicolon ends nothing. One that is not closed reaches to the end. */
const QUOTED = /--.*|\/\*[^]*?(?:\*\/|$)|'[^']*(?:'|$)|"[^"]*(?:"|$)|(\$(?:[a-z_]\w*)?\$)[^]*?(?:\1|$)/gi;

function isComplete(text: string): boolean {
  const bare = text.replaceAll(QUOTED, (found) => (/^(--|\/\*[^]*\*\/$)/.test(found) ? '' : '?'));
  return /^\\d\s*$|;\s*$/.test(bare);
}
