import { randomUUID } from 'node:crypto';
import { pathToFileURL } from 'node:url';
import { listen, type ListenOptions } from '@tradewind/chassis/http/express/listen.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { runProgram } from '@tradewind/cli/program.ts';
import type { Terminal } from '@tradewind/cli/terminal.ts';
import { openDatabaseIssuer } from '@tradewind/run/running-system/one-database/issuer.ts';
import type { RunningSystem } from '@tradewind/run/serve/run-system.ts';
import { Bed } from '../../../../test/bed/bed.ts';
import { sql, withClient } from '../../../../test/harness/database.ts';
import { OneDatabaseBed } from '../../../../test/harness/one-database.ts';

export const TABLES = `select schemaname || '.' || tablename as name from pg_tables where schemaname ^@ 'tradewind_'`;

/** A system with tenants on one database, with its command line, both in this process. */
export abstract class ServedBed extends Bed {
  database!: OneDatabaseBed;
  running!: RunningSystem;
  env: Record<string, string> = {};
  /** The system that the command line loads. */
  abstract checkout: { name: string; file: string };

  protected async openDatabase(env: Record<string, string>): Promise<void> {
    this.database = await OneDatabaseBed.open();
    this.defer(() => this.database.close());
    const keys: object = env['PERSONAL_KEYS_IN_DATABASE']
      ? {}
      : { PERSONAL_KEYS_URL: pathToFileURL(`${this.folder}/keys`).href };
    this.env = { ...env, ...keys, DATABASE_URL: this.database.url, TOPOLOGY: 'database', TRADEWIND_OPERATOR: 'olga' };
  }

  async run(line: string, more: Partial<Terminal> = {}) {
    const lines: string[] = [];
    const say = (text: string) => void lines.push(text);
    const quiet = {
      screen: { write: () => undefined },
      colour: false,
      interrupted: () => new AbortController().signal,
    };
    const code = await runProgram({ system: this.checkout, commands: [] }, line.split(' '), {
      env: this.env,
      out: say,
      err: say,
      ...quiet,
      ...more,
    });
    return { code, text: lines.join('\n') };
  }

  /** Sends a request as the operator of a tenant, or of the platform. @returns its problem's code, or else its body */
  async send(tenant: string | undefined, line: string, body?: object) {
    const [method = '', target = ''] = line.split(' ');
    const token = await (await openDatabaseIssuer(this.running.database.url)).issue({ operator: 'olga', tenant });
    const headers = {
      authorization: `Bearer ${token}`,
      'idempotency-key': randomUUID(),
      'content-type': 'application/json',
    };
    const response = await this.running.handler({
      method,
      path: target,
      headers,
      body: Buffer.from(JSON.stringify(body) ?? ''),
    });
    const answer = JSON.parse(String(response.body) || '{}');
    return answer.code ?? answer;
  }

  sql(statement: string) {
    return sql(this.database.url, statement);
  }

  /** Lists the rows of all tables that match a pattern, each after the name of its table. */
  dump(pattern: string): Promise<string[]> {
    return withClient(this.database.url, async (client) => {
      const all = (await client.query(TABLES)).rows.map(
        ({ name }) => `select '${name} ' || t::text as line from ${name} t`,
      );
      return (
        await client.query(`select line from (${all.join(' union all ')}) rows where line ~ $1 order by 1`, [pattern])
      ).rows.map(({ line }) => line);
    });
  }

  /** Gives the process a port on loopback, for the commands that ask the gateway. */
  async listen(more: Pick<ListenOptions, 'mounts'> = {}): Promise<void> {
    const server = await listen((request) => this.running.handler(request), { port: 0, clock: systemClock, ...more });
    this.defer(() => server.stop());
    this.env['GATEWAY_URL'] = server.url;
  }
}
