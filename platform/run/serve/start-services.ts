import { withDeferredStarts } from '@tradewind/core/sagas/deferred/deferred-starts.ts';
import type { StartupRetryWindow } from '@tradewind/host/startup-retry.ts';
import type { AmongOthers } from '../assembly/among-others.ts';
import { assemble, type Assembly, type AssemblyOptions } from '../assembly/assemble.ts';
import { settleIn } from '../running-system/one-database/home.ts';
import type { OneDatabase } from '../running-system/one-database/open.ts';
import { pauseCopy } from '../running-system/pause-copy.ts';
import type { Watch } from './watch.ts';

export interface ServicesOptions extends Pick<
  AssemblyOptions,
  'system' | 'env' | 'tokens' | 'logger' | 'metrics' | 'collect' | 'adapters' | 'beforeFence' | 'replaceProcess'
> {
  database: OneDatabase;
  watch: Watch;
  retryWindow: StartupRetryWindow;
  /** Lets the routes that start sagas prepare starts for an application's transaction: see `withDeferredStarts`. */
  deferralSecret?: string | undefined;
}

/** An assembly, with the run of the database on which it has started. */
export type Services = Assembly & { run: string };

/** Starts the assembly of a system as one of several processes on one database. */
export async function startServices({ database, watch, retryWindow, ...options }: ServicesOptions): Promise<Services> {
  const { reach } = database;
  const [{ run, replicas }, sameRun] = [watch, watch.pinRun()];
  const warn = (line: string) => options.logger.warn({ code: 'restored-copy' }, line);
  await settleIn(database.url, () => pauseCopy(options.system, () => reach, warn));
  const amongOthers: AmongOthers = { replicas, retryWindow, sameRun, findWork: (question) => watch.poll(question) };
  const env = { ...options.env, PERSONAL_KEYS_URL: reach.personalKeys };
  const services = options.system.services.map((each) => withDeferredStarts(each, options.deferralSecret));
  return { ...(await assemble({ ...options, services, env, databases: reach.databases, amongOthers })), run };
}
