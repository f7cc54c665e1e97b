import pg from 'pg';
import { sections } from './catalog.ts';

const HEADER = `-- What the files in migrations/ make of an empty database. \`make docs\` writes this file, and no process runs it.
-- To change the schema, add a migration. The migrations also have the comments on tables and functions.`;

/** Returns the schema of a database as SQL. */
export async function describeSchema(url: string): Promise<string> {
  const client = new pg.Client(url);
  await client.connect();
  try {
    const parts = [HEADER];
    for (const [title, text] of Object.entries(sections)) {
      const { rows } = await client.query<[string]>({ text, rowMode: 'array' });
      if (rows.length > 0) parts.push(`-- ${title}`, ...rows.map(([statement]) => withSemicolon(statement)));
    }
    return `${parts.join('\n\n')}\n`;
  } finally {
    await client.end();
  }
}

function withSemicolon(statement: string): string {
  return statement.trimEnd().replace(/;?$/, ';');
}
