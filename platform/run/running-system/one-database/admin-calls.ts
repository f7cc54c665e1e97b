import { setTimeout as sleep } from 'node:timers/promises';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { selectPresent } from './locks.ts';
import type { OneDatabase } from './open.ts';

// The processes behind a load balancer have no address that the command line knows. So a request to one of them is a row,
// which that process answers.

type Database = Pick<OneDatabase, 'session' | 'schema'>;

interface Call {
  method: string;
  path: string;
  body: string;
}

/** A process that serves, and a `fetch` for its admin routes. */
export interface ServingProcess {
  name: string;
  ask(path: string, init?: { method?: string; body?: string; signal?: AbortSignal }): Promise<Response>;
}

const POLL_MS = 50;

const SEND = `
  with forgotten as (delete from admin_calls where at < now() - interval '1 minute')
  insert into admin_calls (backend, request) values ($1, $2) returning id`;
const TAKE_RESPONSE = 'delete from admin_calls where id = $1 and response is not null returning response';
const OPEN_CALLS = `
  select id, request from admin_calls where backend = pg_backend_pid() and response is null and at > now() - interval '10 s'`;

/** Lists the processes that serve on a database. */
export async function findProcesses({ session, schema }: Database): Promise<ServingProcess[]> {
  const rows = await session.query<{ pid: number; name: string }>(`
    select pid, substr(application_name, length('tradewind ') + 1) as name
    from (${selectPresent(schema)}) as present join pg_stat_activity using (pid) order by 2`);
  return rows.map(({ pid, name }) => ({
    name,
    async ask(path, { method = 'GET', body = '', signal } = {}) {
      const [call] = await session.query<{ id: string }>(SEND, [pid, { method, path, body } satisfies Call]);
      await session.announce('admin');
      for (; ; await sleep(POLL_MS)) {
        signal?.throwIfAborted();
        const [row] = await session.query<{ response: { status: number; body: string } }>(TAKE_RESPONSE, [call?.id]);
        if (row) return new Response(row.response.body, { status: row.response.status });
      }
    },
  }));
}

/** Answers the calls that are addressed to this process. */
export function answerAdminCalls({ session }: Database, handler: Handler): void {
  const answer = async () => {
    for (const { id, request } of await session.query<{ id: string; request: Call }>(OPEN_CALLS)) {
      // Whoever may write to the table is trusted as a caller on this machine is.
      const raw = { ...request, headers: {}, body: Buffer.from(request.body), remote: '127.0.0.1' };
      const { status, body } = await handler(raw);
      await session.query('update admin_calls set response = $2 where id = $1', [id, { status, body: String(body) }]);
    }
  };
  // The command reports a call that is not answered.
  session.on('admin', () => void answer().catch(() => undefined));
}
