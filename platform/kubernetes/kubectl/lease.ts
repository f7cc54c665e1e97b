import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, type Cluster } from '../kubectl.ts';

const DURATION_S = 30;
const RENEW_MS = 3_000;
const POLL_MS = 1_000;

interface Lease {
  metadata: { name: string; resourceVersion?: string };
  spec: { holderIdentity: string; leaseDurationSeconds: number };
}

/** A Lease that this process renews until it is released. */
export interface HeldLease {
  /** Asks the cluster whether this process is still the holder. A process that slept for long may have been replaced. */
  isHeld(): Promise<boolean>;
  release(): Promise<void>;
}

interface LeaseOptions {
  signal: AbortSignal;
  /** Called once if the Lease has a holder that is not known to be alive yet. */
  onWait(seconds: number): void;
}

/**
 * Takes a Lease, which keeps commands on different machines apart. A holder counts as dead when its Lease has not
 * changed for the Lease's duration, so the machines' clocks need not agree.
 * @returns the Lease, or the name of its living holder.
 * @throws Error in one line
 */
export async function takeLease(
  cluster: Cluster,
  name: string,
  options: LeaseOptions,
): Promise<HeldLease | { holder: string }> {
  const holder = `${hostname()}, process ${process.pid}, run ${randomBytes(3).toString('hex')}`;
  for (;;) {
    const found = await read(cluster, name);
    const later = found && (await awaitChange(cluster, found, options));
    if (later && later.metadata.resourceVersion !== found.metadata.resourceVersion)
      return { holder: later.spec.holderIdentity };
    if (await write(cluster, later?.metadata ?? { name }, holder)) return hold(cluster, name, holder);
  }
}

/** Reads a Lease until it changes, is deleted or expires. @returns its last state */
async function awaitChange(
  cluster: Cluster,
  { metadata: { name, resourceVersion }, spec }: Lease,
  { signal, onWait }: LeaseOptions,
): Promise<Lease | undefined> {
  const begun = performance.now();
  for (let hasTold = false; ; await sleep(POLL_MS, undefined, { signal })) {
    const waitedMs = performance.now() - begun;
    const leftMs = spec.leaseDurationSeconds * 1_000 - waitedMs;
    const lease = await read(cluster, name);
    if (lease?.metadata.resourceVersion !== resourceVersion || leftMs <= 0) return lease;
    if (hasTold || waitedMs < 3 * RENEW_MS) continue;
    onWait(Math.ceil(leftMs / 1_000));
    hasTold = true;
  }
}

function hold(cluster: Cluster, name: string, holder: string): HeldLease {
  const released = new AbortController();
  const readOwn = async () => {
    const lease = await read(cluster, name);
    return lease?.spec.holderIdentity === holder ? lease : undefined;
  };
  const renewing = (async () => {
    while (await sleep(RENEW_MS, true, { signal: released.signal }).catch(() => false))
      await readOwn()
        .then((lease) => lease && write(cluster, lease.metadata, holder))
        .catch(() => undefined); // The next renewal may reach the API server.
  })();
  return {
    isHeld: async () => (await readOwn()) !== undefined,
    async release() {
      released.abort();
      await renewing;
      // A Lease that cannot be deleted expires.
      await readOwn()
        .then((lease) => lease && kubectl(cluster, ['delete', `lease/${name}`]))
        .catch(() => undefined);
    },
  };
}

async function read(cluster: Cluster, name: string): Promise<Lease | undefined> {
  const text = await kubectl(cluster, ['get', 'lease', name, '--ignore-not-found', '--output', 'json']);
  return text === '' ? undefined : (JSON.parse(text) as Lease);
}

/**
 * Creates a Lease, or replaces the version that `metadata` names.
 * @returns false if another process has written the Lease first.
 */
async function write(cluster: Cluster, metadata: Lease['metadata'], holderIdentity: string): Promise<boolean> {
  // Kubernetes wants microseconds.
  const renewTime = new Date().toISOString().replace('Z', '000Z');
  const spec = { holderIdentity, leaseDurationSeconds: DURATION_S, renewTime };
  const lease = JSON.stringify({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata, spec });
  try {
    await kubectl(cluster, [metadata.resourceVersion === undefined ? 'create' : 'replace', '--filename', '-'], lease);
    return true;
  } catch (error) {
    if (/\((AlreadyExists|Conflict)\)/.test(String(error))) return false;
    throw error;
  }
}
