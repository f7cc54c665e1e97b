import { awaitQuiet, raiseFence, readFormat } from '@tradewind/chassis/postgres/fence.ts';
import { databaseOf } from '@tradewind/chassis/postgres/hosts.ts';
import { FORMAT } from '@tradewind/chassis/postgres/standard.ts';
import { startupErrors } from '../errors.ts';
import { retryUntilOpen, type StartupRetryWindow } from '../startup-retry.ts';
import { rethrowAsStartupError, withAnyConnection } from './with-connection.ts';

const SLOW_MS = 10_000;

/**
 * Raises the fence of each database that an earlier release may still write to. A process calls this before it opens the
 * adapters on which it serves, and these then run the migrations behind the fence.
 * @param rehearse opens and closes all that the process needs. If it fails, the fences stay down, and the earlier release
 *   goes on serving.
 * @throws CodedError `database-newer` · `server-refused` · `server-unreachable`, or what `rehearse` throws
 */
export async function passFence(
  urls: readonly string[],
  rehearse: () => Promise<void>,
  retryWindow: StartupRetryWindow,
): Promise<void> {
  const { clock, logger, signal } = retryWindow;
  const retry = <T>(work: () => Promise<T>) =>
    retryUntilOpen('PostgreSQL', () => work().catch(rethrowAsStartupError), retryWindow);
  const all = [...new Set(urls)];
  const formats = await Promise.all(all.map((url) => retry(() => checkFormat(url))));
  const earlier = all.filter((_, at) => formats[at] !== FORMAT);
  if (earlier.length === 0) return;
  await rehearse();
  const cancel = clock.after(SLOW_MS, () =>
    logger.warn('the upgrade waits for a long transaction, such as a dump; the earlier release serves meanwhile'),
  );
  try {
    for (const url of earlier) await retry(() => awaitQuiet(url, signal));
  } finally {
    cancel();
  }
  if (signal.aborted) throw new Error('stopped before the fence went up');
  for (const url of earlier) await retry(() => raiseFence(url));
  logger.info({ format: FORMAT }, 'the fence is up: earlier releases of Tradewind can no longer write');
}

/**
 * Reads a database's format.
 * @throws CodedError `database-newer` if a later release has raised its fence
 */
export async function checkFormat(url: string): Promise<number> {
  const format = await withAnyConnection(url, readFormat);
  if (format <= FORMAT) return format;
  throw startupErrors.error(
    'database-newer',
    `the database ${databaseOf(url)} has the format ${format}, and this release of Tradewind writes ${FORMAT}: run the later release, or restore a backup from before it`,
  );
}
