import { SharedWakeup } from '@tradewind/chassis/hints/shared-wakeup.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { withDeferredStarts } from '@tradewind/core/sagas/deferred/deferred-starts.ts';
import type { StartupRetryWindow } from '@tradewind/host/startup-retry.ts';
import type { AmongOthers } from '../assembly/among-others.ts';
import { assemble, type Assembly, type AssemblyOptions } from '../assembly/assemble.ts';
import { settleIn } from '../running-system/one-database/home.ts';
import type { OneDatabase } from '../running-system/one-database/open.ts';
import { pauseCopy } from '../running-system/pause-copy.ts';
import type { Watch } from './watch.ts';

/** After waking the other processes, a start waits this long until they have renewed their leases and their roster entries. */
const PEERS_WAKE_WITHIN_MS = 750;

export interface ServicesOptions extends Pick<
  AssemblyOptions,
  'system' | 'env' | 'tokens' | 'logger' | 'metrics' | 'collect' | 'adapters' | 'beforeFence'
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
  const { session, reach } = database;
  const [{ run, rest, holder }, sameRun] = [watch, watch.pinRun()];
  const warn = (line: string) => options.logger.warn({ code: 'restored-copy' }, line);
  await settleIn(database.url, () => pauseCopy(options.system, () => reach, warn));
  await session.announce('awake');
  const peersAwakeAt = clock.elapsed() + PEERS_WAKE_WITHIN_MS;
  const amongOthers: AmongOthers = {
    holder,
    retryWindow,
    sameRun,
    sharesCommits: database.sharesCommits,
    stir: (service) => watch.stir(service),
    findWork: (question) => watch.findWork(question),
    untilAwake: async () => (session.hasPeers ? clock.sleep(peersAwakeAt - clock.elapsed()) : undefined),
    share(local, closing) {
      const channel = session.channel('hints', (message) => shared.receive(message));
      const peers = { self: holder, present: () => watch.peers, send: (message: string) => channel.send([message]) };
      const shared: SharedWakeup = new SharedWakeup(local, clock, peers);
      const reset = () => shared.reset();
      closing.push(() => channel.close(), session.on('lost', reset), watch.onPeersChanged(reset));
      return shared;
    },
  };
  const env = { ...options.env, PERSONAL_KEYS_URL: reach.personalKeys };
  const services = options.system.services.map((each) => withDeferredStarts(each, options.deferralSecret));
  const assembly = await assemble({ ...options, services, env, databases: reach.databases, rest, amongOthers });
  watch.takeOver = (gone) => releaseLeases(assembly, gone);
  return { ...assembly, run, stop: () => ((watch.takeOver = undefined), assembly.stop()) };
}

/** Frees the partitions and relays of a process whose session has ended. */
async function releaseLeases({ services, brokers }: Assembly, holder: string): Promise<void> {
  const stores = services.flatMap(({ store }) => store ?? []);
  const releases = stores.flatMap((store) => [store.releaseLease('log', holder), store.releaseLease('tasks', holder)]);
  await Promise.all([brokers.log.evict(holder), ...releases]);
}
