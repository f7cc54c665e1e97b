import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { parentPort, workerData } from 'node:worker_threads';
import { describeFault } from '@tradewind/run/loader/faults/describe-fault.ts';
import { acceptUserModules } from '@tradewind/run/loader/user-modules.ts';
import { readAccepted } from '@tradewind/simulation/rehearsal/accepted.ts';
import { rehearse, type RehearsalOptions } from '@tradewind/simulation/rehearsal/rehearse.ts';
import { loadVersions } from '../threads/load-scenario.ts';
import { RealWorld } from '../threads/real-world.ts';
import { openRealStore } from './postgres-data.ts';
import type { RehearsalMessage, RehearsalSetup } from './run-rehearsal.ts';

const { file, old, stores, sagas, sample, acceptedFile } = workerData as RehearsalSetup;
const post = (message: RehearsalMessage): void => parentPort?.postMessage(message);

try {
  const opened = Object.entries(stores ?? {}).map(
    async ([service, url]) => [service, await openRealStore(service, url)] as const,
  );
  const [data, now] = [new Map(await Promise.all(opened)), Date.now()];
  // From here on this thread refuses every further connection, so the user's code calls nobody.
  const world = new RealWorld();
  acceptUserModules();
  const versions = await loadVersions(file, old, { withStandIns: false });
  const accepted = acceptedFile === undefined ? [] : await loadAccepted(acceptedFile);
  world.isLoading = false;
  // The saga that such an error belongs to does not end, and is reported for that.
  process.on('unhandledRejection', () => undefined);
  const onProgress: RehearsalOptions['onProgress'] = (doing, share) => post({ type: 'progress', doing, share });
  const result = stores
    ? await rehearse({ versions, data, sagas, now, accepted, sample, onProgress })
    : versions.old.targets.stores;
  await Promise.all([...data.values()].map((store) => store.close()));
  post({ type: 'done', result });
} catch (error) {
  post({ type: 'refused', message: describeFault(error) });
}

async function loadAccepted(accepted: string) {
  const loaded = (await import(pathToFileURL(accepted).href)) as { default?: unknown };
  return readAccepted(loaded.default, path.basename(accepted));
}
