import { setTimeout as sleep } from 'node:timers/promises';
import type { ComposeContainer } from '@tradewind/run/compose/servers/containers.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import type { SupervisedProcess } from '../../test/bed/topologies/compose.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

export const faultModes = ['killed', 'stopped', 'restarted'] as const;
/** The kind of fault: `kill -9`; SIGSTOP, which keeps connections open; or a graceful restart. */
export type FaultMode = (typeof faultModes)[number];

/** The target of a fault: a server, a service, or all of them. */
export interface FaultTarget {
  name: string;
  /**
   * Injects the fault, and resolves when it is over: the target runs again, but may not answer yet.
   * @param ms duration of `stopped`
   */
  inject(how: FaultMode, ms: number): Promise<void>;
  /** Kills a server, and starts it again only after `ms`. A service has a supervisor, which does not wait. */
  killFor?(ms: number): Promise<void>;
  /** Resolves when the target answers again. */
  waitUntilHealthy(withinMs: number): Promise<void>;
  /** Returns how often the target's supervisor restarted it. */
  deaths(): number;
}

/** Returns every server and every service, by name. */
export function faultTargetsOf({
  services,
  containers,
}: {
  services: SupervisedProcess[];
  containers: ComposeContainer[];
}): FaultTarget[] {
  return [...containers.map(containerTarget), ...services.map(processTarget)];
}

/** Creates one target that stands for several, all hit at the same time. */
export function combineTargets(victims: FaultTarget[]): FaultTarget {
  return {
    name: 'all',
    inject: async (how, ms) => void (await Promise.all(victims.map((each) => each.inject(how, ms)))),
    waitUntilHealthy: async (withinMs) =>
      void (await Promise.all(victims.map((each) => each.waitUntilHealthy(withinMs)))),
    deaths: () => victims.reduce((sum, each) => sum + each.deaths(), 0),
  };
}

function containerTarget(container: ComposeContainer): FaultTarget {
  const killFor = async (ms: number) => {
    await container.kill();
    await sleep(ms);
    await container.start();
  };
  const strikes: Record<FaultMode, (ms: number) => Promise<void>> = {
    killed: () => killFor(0),
    async stopped(ms) {
      await container.pause();
      await sleep(ms).finally(() => container.unpause());
    },
    restarted: async () => void (await docker('restart', '--time', '20', container.id)),
  };
  return {
    name: container.name,
    inject: (how, ms) => strikes[how](ms),
    killFor,
    waitUntilHealthy: (withinMs) => untilHealthy(container, withinMs),
    deaths: () => 0,
  };
}

/** Makes a service's process a fault target. If it is killed, its supervisor restarts it. */
function processTarget(child: SupervisedProcess): FaultTarget {
  const strikes: Record<FaultMode, (ms: number) => Promise<void>> = {
    async killed() {
      const { pid } = child;
      child.kill('SIGKILL');
      while (pid !== undefined && child.pid === pid) await sleep(10);
    },
    async stopped(ms) {
      child.kill('SIGSTOP');
      await sleep(ms).finally(() => child.kill('SIGCONT'));
    },
    restarted: () => child.restart(),
  };
  return {
    name: child.name,
    inject: (how, ms) => strikes[how](ms),
    waitUntilHealthy: async (withinMs) => void (await child.waitUntilReady(withinMs)),
    deaths: () => child.restarts,
  };
}

function untilHealthy({ id, name }: ComposeContainer, withinMs: number): Promise<void> {
  const isHealthy = async () => (await docker('inspect', '--format', '{{.State.Health.Status}}', id)) === 'healthy';
  return waitUntil(`${name} is healthy after the fault`, isHealthy, { withinMs, everyMs: 200 });
}
