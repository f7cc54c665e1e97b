import { withConnection } from '@tradewind/host/postgres/with-connection.ts';
import {
  parseAcknowledgements,
  stringifyAcknowledgements,
  type Acknowledgement,
} from '@tradewind/upkeep/ledger/acknowledgements/list.ts';

const READ = 'select acknowledgements as text from platform';

/**
 * Reads the acknowledged breaches of a system on one database.
 * @param url stands for the platform's schema
 */
export function readAcknowledgementsAt(url: string): Promise<Acknowledgement[]> {
  return withConnection(url, async (connection) => parse(await connection.query(READ)));
}

/** Replaces the acknowledged breaches with the result of `change`. A concurrent change waits. */
export async function changeAcknowledgementsAt(
  url: string,
  change: (list: Acknowledgement[]) => Acknowledgement[],
): Promise<Acknowledgement[]> {
  const outcome = await withConnection(url, async (connection) => {
    await connection.query('begin isolation level read committed');
    const before = parse(await connection.query(`${READ} for update`));
    // An error of `change` is the user's, and must not be reported as one of the server.
    const [changed] = await Promise.allSettled([(async () => change(before))()]);
    if (changed.status === 'rejected') return changed;
    const values = [stringifyAcknowledgements(changed.value)];
    await connection.query({ text: 'update platform set acknowledgements = $1', values });
    await connection.query('commit');
    return changed;
  });
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
}

function parse({ rows: [row] }: { rows: { text?: string | null }[] }): Acknowledgement[] {
  return row?.text ? parseAcknowledgements(row.text, 'the table platform') : [];
}
